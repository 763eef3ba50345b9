/**
 * How long each fault interrupts writes. That needs neither a status request nor protocol events.
 */

import type { History } from '../history/operation.ts';
import { faultWindowsOf } from './fault-windows.ts';
import type { FaultWindow } from './faults.ts';
import { isReadOnly } from './read-only.ts';

export interface WriteDowntime extends FaultWindow {
  readonly downtimeMs: number;
  /** Whether any write had succeeded before the fault. */
  readonly hadWritten: boolean;
}

/**
 * For each fault, the time until a write that was sent after it succeeded; infinite if none did
 * before the heal.
 */
export function writeDowntimes(history: History): WriteDowntime[] {
  const sentNs = new Map<unknown, number>();
  const writes = history.flatMap((op) => {
    if (op.process === 'nemesis' || isReadOnly(op)) return [];
    if (op.type === 'invoke') sentNs.set(op.process, op.time);
    return op.type === 'ok' ? [{ fromNs: sentNs.get(op.process) ?? 0, untilNs: op.time }] : [];
  });
  return faultWindowsOf(history)
    .filter(({ outcome }) => outcome.kind === 'installed')
    .map((window) => {
      const { startNs, endNs } = window;
      const first = writes.find(({ fromNs, untilNs }) => fromNs > startNs && untilNs < endNs);
      const hadWritten = writes.some(({ untilNs }) => untilNs < startNs);
      return { ...window, hadWritten, downtimeMs: ((first?.untilNs ?? Infinity) - startNs) / 1e6 };
    });
}
