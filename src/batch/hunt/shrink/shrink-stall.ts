/**
 * Shrinks a simulated stall. Every failing candidate waits for the whole recovery limit, which
 * costs more than its test. So candidates get a short limit, and only the result gets the real one.
 */

import { symptomsIn } from '../../../run/analyze/verdict.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { stallLimitMs } from '../../../run/rules/calm-majority.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { Stopwatch } from '../../run-batch.ts';
import { showing } from '../known/match.ts';
import type { Repro } from '../repro/repro.ts';
import type { Run } from '../runner.ts';
import { type Candidates, type ShrinkLimits, shrinkFailure } from './shrink-failure.ts';

/** The smallest test was only slow. */
class Recovered extends Error {}

export async function shrinkStall(
  failed: Run<SimulatedOutcome>,
  candidates: Candidates<SimulatedOutcome>,
  limits: ShrinkLimits,
): Promise<Repro> {
  const { record } = candidates;
  const recoveryTimeoutMs = stallLimitMs(failed.spec);
  if (record === undefined || 2 * recoveryTimeoutMs > failed.spec.recoveryTimeoutMs)
    return shrinkFailure(failed, candidates, limits);
  const signature = symptomsIn(failed.outcome.verdict)[0]?.signature;
  const brief = (spec: TestSpec): TestSpec => ({ ...spec, recoveryTimeoutMs });
  const impatient: Candidates<SimulatedOutcome> = {
    ...candidates,
    run: (spec, signal, upcoming) => candidates.run(brief(spec), signal, upcoming?.map(brief)),
    async record(spec) {
      if (spec === failed.spec) return record(spec, failed.outcome.traceHash);
      const outcome = await record(spec, undefined);
      if (showing(signature, outcome) === undefined) throw new Recovered();
      return outcome;
    },
  };
  // An intermediate result is not confirmed, so it is not saved.
  const { onSmaller: _, ...unsaved } = limits;
  const watch = new Stopwatch();
  try {
    return await shrinkFailure(failed, impatient, unsaved);
  } catch (error) {
    if (!(error instanceof Recovered)) throw error;
    const budgetMs = Math.max(0, limits.budgetMs - 1000 * watch.seconds);
    return shrinkFailure(failed, candidates, { ...limits, budgetMs });
  }
}
