/**
 * How long each fault interrupts writes. That needs neither a status request nor protocol events.
 */

import type { History } from '../history/operation.ts';
import { faultWindowsOf, healingNsOf, injectionsIn } from './fault-windows.ts';
import type { FaultWindow } from './faults.ts';
import { isReadOnly } from './read-only.ts';

export interface WriteDowntime extends FaultWindow {
  readonly downtimeMs: number;
  readonly healingNs: number;
  /** Whether any write had succeeded before the fault. */
  readonly hadWritten: boolean;
}

/**
 * For each fault, the time until a write that was sent after it succeeded; infinite if none did
 * before the healing began.
 */
export function writeDowntimes(history: History): WriteDowntime[] {
  const sentNs = new Map<unknown, number>();
  const writes = history.flatMap((op) => {
    if (op.process === 'nemesis' || isReadOnly(op)) return [];
    if (op.type === 'invoke') sentNs.set(op.process, op.time);
    return op.type === 'ok' ? [{ fromNs: sentNs.get(op.process) ?? 0, untilNs: op.time }] : [];
  });
  const injections = injectionsIn(history);
  return faultWindowsOf(history)
    .filter(({ outcome }) => outcome.kind === 'installed')
    .map((window) => {
      const { startNs } = window;
      const healingNs = healingNsOf(window, injections);
      const first = writes.find(({ fromNs, untilNs }) => fromNs > startNs && untilNs < healingNs);
      const hadWritten = writes.some(({ untilNs }) => untilNs < startNs);
      return {
        ...window,
        healingNs,
        hadWritten,
        downtimeMs: ((first?.untilNs ?? Infinity) - startNs) / 1e6,
      };
    });
}
