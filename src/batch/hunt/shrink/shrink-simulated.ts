/**
 * Connects the shrinker to the simulator: it decides which checks, phases and seeds the candidates
 * of a simulated failure run with, and shrinks a whole failure within one thread.
 *
 * A candidate is a smaller test to try, and `by` is the kind of check that found the failure.
 * `isCostly` holds for a user's program, whose runs take much longer than those of a built-in
 * algorithm.
 */

import { BadInput, SeedFailure, Undecided } from '#packages/core/errors';
import { type FoundBy, symptomsIn } from '../../../run/analyze/verdict.ts';
import { phaseStartNs } from '../../../run/execute/phase-marks.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { notDeterministic } from '../../../run/programs/run-program.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { budgetClock } from '../../budget-clock.ts';
import { type KnownFailure, showing } from '../known/match.ts';
import { unshrunkParts } from '../repro/calibration.ts';
import { originOf, type Repro, reproOf } from '../repro/repro.ts';
import {
  checksUpTo,
  inconclusive,
  recordSimulated,
  runSimulated,
  type SimulatedOptions,
} from '../run-simulated.ts';
import type { Run } from '../runner.ts';
import { drawTest, strategyOf } from '../strategies.ts';
import type { HuntSubject } from '../subject.ts';
import { budgetOf, charged } from '../work.ts';
import { trimmed } from './guesses.ts';
import type { Hints, ScriptedTest } from './shrink.ts';
import { type Candidates, shrinkFailure } from './shrink-failure.ts';

/** A shrunk failure. */
export interface ShrunkSeed {
  readonly repro: Repro;
  /** The time that shrinking took. */
  readonly seconds: number;
}

/**
 * The seeds per candidate in each pass. Another seed has other delays, with which a smaller test
 * may fail that passes with the original ones.
 */
const seedsPerPass = [2, 4, 8, 16, 32];

/**
 * The time limit for checking a candidate. A smaller test that takes longer to check is not a
 * simpler one.
 */
const candidateCheckMs = 5_000;

const hasFinalPhase = ({ history }: SimulatedOutcome): boolean =>
  phaseStartNs(history, 'final') !== undefined;

/**
 * Counts a candidate as inconclusive if its cluster does not start, as may happen with a new seed.
 */
function skipSeedFailure(error: unknown): SimulatedOutcome {
  if (error instanceof SeedFailure) return inconclusive(new Undecided(error.message));
  throw error;
}

/** Which failure of a test to preserve. Default: its first. */
interface Target {
  readonly signature?: string;
  /** The known failures. A candidate does not count if its failure is one of them. */
  readonly knownFailures?: readonly KnownFailure[];
  /** The trace hash of the run that showed the failure. */
  readonly traceHash?: string | undefined;
  /** The work that shrinking may take, within its time. */
  readonly workMs?: number | undefined;
}

/** How long a trimmed test continues after its failure, in election timeouts. */
const slackTimeouts = 2;

/** When the failure showed, in ms. */
export function shownMsOf({ endNs, evidence }: SimulatedOutcome, by: FoundBy): number {
  return Math.min(endNs / 1e6, (by === 'checker' && evidence?.untilMs) || Infinity);
}

const hintsOf =
  (by: FoundBy) =>
  (test: ScriptedTest, outcome: SimulatedOutcome): Hints => {
    const shownMs = shownMsOf(outcome, by);
    return {
      trimmed: trimmed(test, outcome.history, shownMs, slackTimeouts * electionTimeoutOf(test)),
      shownMs: shownMs < test.time * 1000 ? shownMs : undefined,
      key: by === 'checker' ? outcome.evidence?.key : undefined,
    };
  };

export const runCandidate = (
  spec: TestSpec,
  options: SimulatedOptions,
): Promise<SimulatedOutcome> =>
  runSimulated(
    { ...spec, checkTimeoutMs: Math.min(spec.checkTimeoutMs, candidateCheckMs) },
    { ...options, usesCheckpoints: true },
  ).catch(skipSeedFailure);

/**
 * Returns how the candidates of a failure that `by` found are run. `runnerOf` creates the function
 * that runs them, given the detectors and the phases that can show the failure.
 */
export function candidatesOf(
  system: string,
  failed: SimulatedOutcome,
  by: FoundBy,
  runnerOf: (options: SimulatedOptions) => Candidates<SimulatedOutcome>['run'],
): Candidates<SimulatedOutcome> {
  const { isCostly } = strategyOf(system, 'sim');
  const endsTheRun = by === 'invariant' || by === 'crash';
  // A crash or violated invariant from before the final phase must stay before it, because the
  // operations of that phase cannot be removed.
  const mustFailEarly = isCostly && endsTheRun && !hasFinalPhase(failed);
  // The messages of a program have no protocol labels, so its repro must be smaller to be readable.
  const readable = isCostly ? { faults: 2, operations: 10 } : { faults: 5, operations: 20 };
  // A test with several crashes needs the checkers: without them a run ends at its first crash,
  // which may be another one.
  const crashes = symptomsIn(failed.verdict).filter((one) => one.by === 'crash');
  const checks = checksUpTo(by === 'crash' && crashes.length > 1 ? 'checker' : by);
  const run = runnerOf({ by: checks, skipsFinalPhase: mustFailEarly });
  return {
    runsPerCandidate: 1,
    ...(isCostly && { hints: hintsOf(by) }),
    async run(...args) {
      const outcome = await run(...args);
      if (!mustFailEarly || outcome === undefined) return outcome;
      if (hasFinalPhase(outcome)) return { ...outcome, verdict: { kind: 'passed' } };
      // The hash of a run that was cut off after its workload is not that of the whole test.
      const { traceHash: _, ...unhashed } = outcome;
      return phaseStartNs(outcome.history, 'heal') === undefined ? outcome : unhashed;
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
 * Shrinks the failure of a seed, in about `budgetMs`. With 0, it only records the test.
 *
 * Throws BadInput for a seed that does not fail.
 */
export async function shrinkSeed(
  subject: HuntSubject,
  seed: number,
  budgetMs: number,
): Promise<ShrunkSeed> {
  const errorIfPasses = () => new BadInput(`seed ${seed} of ${subject.system} does not fail`);
  return shrinkTest(drawTest(subject, seed), seed, budgetMs, {}, errorIfPasses);
}

/**
 * Shrinks a test that has failed, as `shrinkSeed` does. `seed` is its seed in the hunt, which
 * differs from `spec.seed` if the test was derived from another.
 */
export async function shrinkTest(
  spec: TestSpec,
  seed: number,
  limitMs: number,
  { signature, knownFailures, traceHash, workMs }: Target = {},
  errorIfPasses = (): Error => notDeterministic(spec, 'One failed, and the other did not.'),
): Promise<ShrunkSeed> {
  const startedMs = budgetClock().nowMs();
  const { budgetMs, clock } = budgetOf(limitMs, workMs);
  const endMs = clock.nowMs() + budgetMs;
  const ran = await (budgetMs > 0 ? runSimulated(spec) : recordSimulated(spec, traceHash));
  const outcome = showing(signature, ran) ?? ran;
  const { verdict } = outcome;
  if (verdict.kind !== 'failed') throw errorIfPasses();
  const candidates = candidatesOf(
    spec.system,
    outcome,
    verdict.by,
    (options) => async (test) =>
      charged(clock, test, await runCandidate(test, { ...options, knownFailures })),
  );
  const failed = { spec, outcome };
  const repro =
    budgetMs > 0
      ? await shrinkFailure(failed, candidates, { budgetMs: endMs - clock.nowMs(), clock })
      : reproOf(failed, originOf(failed));
  const seconds = (budgetClock().nowMs() - startedMs) / 1000;
  return { repro: withOrigin(repro, failed, seed), seconds };
}

/** Adds the test that a repro was shrunk from, and the hunt's seed. */
export function withOrigin(
  repro: Repro,
  { spec, outcome }: Run<SimulatedOutcome>,
  seed: number,
): Repro {
  const shownNs = 1e6 * shownMsOf(outcome, repro.failure.by);
  const unshrunk = repro.spec !== spec &&
    !spec.episode && { unshrunk: unshrunkParts(spec, shownNs) };
  return { ...repro, ...unshrunk, origin: { ...repro.origin, seed } };
}
