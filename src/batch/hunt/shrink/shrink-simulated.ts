/** How the candidates of a simulated failure are run. */

import { BadInput } from '#packages/core/errors';
import type { FoundBy } from '../../../run/analyze/verdict.ts';
import { phaseStartNs } from '../../../run/execute/phase-marks.ts';
import { notDeterministic } from '../../../run/programs/run-program.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Repro } from '../repro/repro.ts';
import {
  checksUpTo,
  recordSimulated,
  runSimulated,
  type SimulatedOutcome,
} from '../run-simulated.ts';
import { drawTest, strategyOf } from '../strategies.ts';
import type { HuntSubject } from '../subject.ts';
import { type Candidates, shrinkFailure } from './shrink-failure.ts';

/** A shrunk failure. */
export interface ShrunkSeed {
  readonly repro: Repro;
  /** The time that shrinking took. */
  readonly seconds: number;
}

/** Seeds per candidate in each pass: other delays may show in a smaller test what the original ones do not. */
const seedsPerPass = [2, 4, 8, 16, 32];

/** A smaller test that takes longer to check is not a simpler one. */
const candidateCheckMs = 5_000;

const hasFinalPhase = ({ history }: SimulatedOutcome): boolean =>
  phaseStartNs(history, 'final') !== undefined;

function candidatesOf(
  system: string,
  failed: SimulatedOutcome,
  by: FoundBy,
): Candidates<SimulatedOutcome> {
  const { isCostly } = strategyOf(system, 'sim');
  const endsTheRun = by === 'invariant' || by === 'crash';
  // A crash must not drift into the final phase, whose operations cannot be removed.
  const staysEarly = isCostly && endsTheRun && !hasFinalPhase(failed);
  // The messages of a program have no protocol labels, so a reader can follow fewer of them.
  const readable = isCostly ? { faults: 2, operations: 10 } : { faults: 5, operations: 20 };
  return {
    runsPerCandidate: 1,
    async run(spec) {
      const checkTimeoutMs = Math.min(spec.checkTimeoutMs, candidateCheckMs);
      const outcome = await runSimulated({ ...spec, checkTimeoutMs }, { by: checksUpTo(by) });
      const hasDrifted = staysEarly && hasFinalPhase(outcome);
      return hasDrifted ? { ...outcome, verdict: { kind: 'passed' } } : outcome;
    },
    passes: ({ endNs }) =>
      (isCostly ? [1, ...seedsPerPass] : seedsPerPass).map((seeds) => ({
        seeds,
        isCostly,
        ...(endsTheRun && { shownMs: endNs / 1e6 }),
      })),
    isReadable: ({ schedule, operations = [] }) =>
      schedule.length <= readable.faults && operations.length <= readable.operations,
    record: recordSimulated,
  };
}

/**
 * Shrinks the failure of a seed, in about `budgetMs` plus a few runs of the test.
 *
 * Throws BadInput for a seed that does not fail.
 */
export async function shrinkSeed(
  subject: HuntSubject,
  seed: number,
  budgetMs: number,
): Promise<ShrunkSeed> {
  const passes = () => new BadInput(`seed ${seed} of ${subject.system} does not fail`);
  return shrinkTest(drawTest(subject, seed), seed, budgetMs, passes);
}

/** The same for a test that has failed. `seed` is the hunt's: a mutant has the seed of the test that it was derived from. */
export async function shrinkTest(
  spec: TestSpec,
  seed: number,
  budgetMs: number,
  passes = (): Error => notDeterministic(spec, 'One failed, and the other did not.'),
): Promise<ShrunkSeed> {
  const startedMs = performance.now();
  const outcome = await runSimulated(spec);
  const { verdict } = outcome;
  if (verdict.kind !== 'failed') throw passes();
  const candidates = candidatesOf(spec.system, outcome, verdict.by);
  const repro = await shrinkFailure({ spec, outcome }, candidates, { budgetMs });
  const seconds = (performance.now() - startedMs) / 1000;
  return { repro: { ...repro, origin: { ...repro.origin, seed } }, seconds };
}
