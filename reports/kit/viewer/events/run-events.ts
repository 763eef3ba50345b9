/** Merges the operations, faults and leaderships of a report with the events of its nodes. */

import {
  type OperationColumns,
  outcomeNames,
  type ReportData,
  type RunEvent,
} from '../../../run/types.ts';
import { onsetMs } from '../../fault-name.ts';
import { leadershipText } from '../../leaders.ts';
import { duration } from '../../text.ts';
import { isUnconfirmed, type NumberedFault, tookEffect } from '../fault-words.ts';

/** Builds its text on demand: a page may hold a million operations. */
class OperationEvent implements RunEvent {
  readonly kind = 'operation';
  readonly timeMs: number;
  readonly #columns: OperationColumns;
  readonly #at: number;

  constructor(columns: OperationColumns, at: number) {
    this.#columns = columns;
    this.#at = at;
    this.timeMs = (columns.invokeNs[at] ?? 0) / 1e6;
  }

  get node(): string {
    return this.#columns.nodeNames[this.#columns.node[this.#at] ?? 0] ?? '';
  }

  get operation(): number {
    return this.#columns.index[this.#at] ?? -1;
  }

  get endMs(): number | undefined {
    const latencyNs = this.#columns.latencyNs[this.#at] ?? -1;
    return latencyNs < 0 ? undefined : this.timeMs + latencyNs / 1e6;
  }

  get outcome(): RunEvent['outcome'] {
    return outcomeNames[this.#columns.outcome[this.#at] ?? 0];
  }

  get label(): string {
    const [{ fNames, f, texts, text }, at] = [this.#columns, this.#at];
    return `${fNames[f[at] ?? 0]} ${texts[text[at] ?? 0]}`;
  }

  get text(): string {
    const [{ process }, at, endMs] = [this.#columns, this.#at, this.endMs];
    const end =
      endMs === undefined
        ? 'no response'
        : `${this.outcome} after ${duration(endMs - this.timeMs)}`;
    return `${this.label} (process ${process[at]}, ${end})`;
  }
}

export function runEvents(
  { operations, leaderships, era, events, durationMs }: ReportData,
  faults: readonly NumberedFault[],
): RunEvent[] {
  const event = (timeMs: number | undefined, text: string): RunEvent[] =>
    timeMs === undefined ? [] : [{ timeMs, node: '', kind: 'fault', text }];
  const attempted = faults
    .filter(isUnconfirmed)
    .flatMap(({ fault, title }) => event(onsetMs(fault), `fault ${title} (unconfirmed)`));
  const injected = faults.filter(tookEffect).flatMap(({ fault, title, number }): RunEvent[] => {
    // A violation ends a run before its faults are healed.
    const healedMs = fault.endMs < durationMs ? fault.endMs : undefined;
    return [
      ...event(fault.begunMs, `fault ${number} is being injected`).map((one) => ({
        ...one,
        isPreliminary: true,
      })),
      ...event(fault.startMs, `fault ${title}`),
      ...event(healedMs, `fault ${number} is healed`),
    ];
  });
  const led = leaderships.map(
    (one): RunEvent => ({
      timeMs: one.startMs,
      node: one.node,
      kind: 'leader',
      text: leadershipText(one, era),
    }),
  );
  const invoked = Array.from(
    { length: operations.count },
    (_, at) => new OperationEvent(operations, at),
  );
  return injected
    .concat(attempted, led, invoked, events?.list ?? [])
    .sort((a, b) => a.timeMs - b.timeMs);
}
