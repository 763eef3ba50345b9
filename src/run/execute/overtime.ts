/**
 * Extends a short workload on real processes. A busy host completes so few operations that one kind
 * may never succeed, which would make the run inconclusive by chance.
 */

import { barrenFunctions, summarize } from '#checkers/stats';
import type { RunningTest } from './running-test.ts';

/** Counting a longer history would delay the requests in flight. */
const shortHistory = 2000;

/** Returns a test of whether the workload continues, to be called once its time is over. */
export function overtime(run: RunningTest): () => boolean {
  let deadlineNs: number | undefined;
  return () => {
    const { spec, stage, recorder } = run;
    const history = recorder.operations;
    if (spec.world !== 'real' || history.length > shortHistory) return false;
    const { counts, byFunction } = summarize(history);
    // The final phase waits for a system that has served nothing.
    if (counts.ok === 0) return false;
    const undersampled = barrenFunctions(byFunction, history).filter(({ isRare }) => isRare);
    if (undersampled.length === 0) return false;
    const nowNs = stage.timeline.nowNs();
    if (deadlineNs === undefined)
      run.log?.(
        `extending the workload: no ${undersampled.map(({ f }) => f).join(' or ')} has succeeded yet`,
      );
    deadlineNs ??= nowNs + spec.recoveryTimeoutMs * 1e6;
    return nowNs < deadlineNs;
  };
}
