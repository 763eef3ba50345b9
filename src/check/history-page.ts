/** The porcupine-ts visualization of a checked history, annotated with the nemesis events. */

import { type Annotation, visualize } from 'porcupine-ts';
import type { Anomaly } from '#checkers/checker';
import type { LinearizableEvidence } from '#checkers/linearizable/linearizable';
import { fieldOf } from '#packages/core/fields';
import type { History, Operation } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { firingInWords } from '#reports/kit/fault-sentence';

const healing = 'heal-';

const suffix = (value: unknown): string =>
  value === undefined || value === null ? '' : ` ${JSON.stringify(value)}`;

/** An interval from the injection to the healing, or a point if the fault did not take effect. */
function fault(window: FaultWindow, start: number, end = Infinity): Annotation {
  const [text, { kind }] = [firingInWords(window), window.outcome];
  return kind === 'installed'
    ? { row: 'faults', start, text, end }
    : { row: 'faults', start, text: `${kind}: ${text}` };
}

/** Scheduled faults as intervals, other nemesis events as points. Times are history indices. */
export function annotationsOf(history: History): readonly Annotation[] {
  const events = history.filter((op) => op.process === 'nemesis' && op.type !== 'invoke');
  const scheduleIndex = (op: Operation): unknown => fieldOf(op.value, 'index');
  const isHealing = (op: Operation): boolean => op.f.startsWith(healing);
  const healedAt = new Map(events.filter(isHealing).map((op) => [scheduleIndex(op), op.index]));
  const windows = new Map<unknown, FaultWindow>(
    faultWindowsOf(history).map((one) => [one.index, one]),
  );
  return events
    .filter((op) => scheduleIndex(op) === undefined || !isHealing(op))
    .map((op) => {
      // Another tool's event may also have an index, but it is no failed injection.
      const isInjection =
        scheduleIndex(op) !== undefined && fieldOf(op.value, 'outcome') !== undefined;
      const window = isInjection ? windows.get(scheduleIndex(op)) : undefined;
      return window === undefined
        ? { row: 'nemesis', text: `${op.f}${suffix(op.value)}`, start: op.index }
        : fault(window, op.index, healedAt.get(window.index));
    });
}

/** One self-contained HTML file. It explains the `anomalies` in the words of the terminal. */
export function historyPage(
  title: string,
  history: History,
  { model, intervals, result }: LinearizableEvidence,
  anomalies: readonly Anomaly[] = [],
): string {
  // Formats without times use the index instead.
  const hasTimes = history.some(({ time, index }) => time !== index);
  const last = history.length - 1;
  const of = (index: number): number =>
    (history[Math.min(last, Math.max(0, Math.round(index)))]?.time ?? 0) / 1e6;
  return visualize(model, intervals, result, {
    title,
    annotations: annotationsOf(history),
    conflicts: anomalies.map(({ operations, explanation }) => {
      const invoked = new Set<unknown>(operations.map(({ index }) => index));
      return {
        explanation,
        operations: intervals.flatMap(({ id }, at) => (invoked.has(id) ? at : [])),
      };
    }),
    ...(hasTimes ? { clock: { unit: 'ms', of } } : {}),
  });
}
