/**
 * The start of each phase, as a record of the history, so that a run folder can be analyzed by
 * itself.
 */

import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import type { Recorder } from '../interpreter/recorder.ts';

/**
 * `main`: the workload under faults. `heal`: the faults end. `final`: every client must be served
 * again, followed by `sweep` and `settled` (sweep-keys.ts). `end`: the clients are done.
 */
export type Phase = 'main' | 'heal' | 'final' | 'sweep' | 'settled' | 'end';

/** Records the start of a phase in the history. */
export function markPhase(recorder: Recorder, timeNs: number, phase: Phase): void {
  recorder.record({ time: timeNs, type: 'info', process: 'nemesis', f: 'phase', value: phase });
}

/** Undefined if the run did not reach the phase. */
export const phaseStartNs = (history: History, phase: Phase): number | undefined =>
  remarksIn(history).find((op) => op.f === 'phase' && op.value === phase)?.time;
