/**
 * Shrinks a simulated liveness failure (a stall). Every failing candidate waits for the whole
 * recovery limit, which costs more than its test. So candidates get a short limit, and only the
 * result gets the real one.
 *
 * A candidate is a smaller test that the shrinker tries, and `record` runs its result once more.
 */

import { symptomsIn } from '../../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { stallLimitMs } from '../../../run/rules/calm-majority.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { budgetClock } from '../../budget-clock.ts';
import { showing } from '../known/match.ts';
import type { Repro } from '../repro/repro.ts';
import type { Run } from '../runner.ts';
import { type Candidates, type ShrinkLimits, shrinkFailure } from './shrink-failure.ts';

/** Thrown if the smallest test recovers within the real limit, and so was only slow. */
class Recovered extends Error {}

/** Cheaper ways to run the tests of a stall than those of its candidates. */
export interface StallRuns {
  /** Runs a candidate, and does not confirm its stall. */
  readonly run: Candidates<SimulatedOutcome>['run'];
  /** Runs the result once, with every check and a trace hash. */
  readonly confirm: (spec: TestSpec) => Promise<SimulatedOutcome>;
}

export async function shrinkStall(
  failed: Run<SimulatedOutcome>,
  candidates: Candidates<SimulatedOutcome>,
  { run, confirm }: StallRuns,
  limits: ShrinkLimits,
): Promise<Repro> {
  const { record } = candidates;
  const recoveryTimeoutMs = stallLimitMs(failed.spec);
  if (record === undefined || 2 * recoveryTimeoutMs > failed.spec.recoveryTimeoutMs)
    return shrinkFailure(failed, candidates, limits);
  const signature = symptomsIn(failed.outcome.verdict)[0]?.signature;
  const withShortLimit = (spec: TestSpec): TestSpec => ({ ...spec, recoveryTimeoutMs });
  const shortLimitCandidates: Candidates<SimulatedOutcome> = {
    ...candidates,
    run: (spec, signal, upcoming) =>
      run(withShortLimit(spec), signal, upcoming?.map(withShortLimit)),
    async record(spec) {
      if (spec === failed.spec) return record(spec, failed.outcome.traceHash);
      const outcome = await confirm(spec);
      if (showing(signature, outcome) === undefined) throw new Recovered();
      return outcome;
    },
  };
  // An intermediate result is not confirmed, so it is not saved.
  const { onSmaller: _, ...limitsWithoutSaving } = limits;
  const { clock = budgetClock() } = limits;
  const endMs = clock.nowMs() + limits.budgetMs;
  try {
    return await shrinkFailure(failed, shortLimitCandidates, limitsWithoutSaving);
  } catch (error) {
    if (!(error instanceof Recovered)) throw error;
    const budgetMs = Math.max(0, endMs - clock.nowMs());
    return shrinkFailure(failed, candidates, { ...limits, budgetMs });
  }
}
