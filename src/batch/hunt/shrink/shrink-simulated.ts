/** How the candidates of a simulated failure are run. */

import { BadInput, SeedFailure, Undecided } from '#packages/core/errors';
import { type FoundBy, symptomsIn } from '../../../run/analyze/verdict.ts';
import { phaseStartNs } from '../../../run/execute/phase-marks.ts';
import type { SimulatedOutcome } from '../../../run/outcome.ts';
import { notDeterministic } from '../../../run/programs/run-program.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { budgetClock } from '../../budget-clock.ts';
import { electionTimeoutOf } from '../generate/space.ts';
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
 * Seeds per candidate in each pass: other delays may show in a smaller test what the original ones
 * do not.
 */
const seedsPerPass = [2, 4, 8, 16, 32];

/** A smaller test that takes longer to check is not a simpler one. */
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
  /** A candidate in which the failure is a known one does not count. */
  readonly knownFailures?: readonly KnownFailure[];
  /** Of the run that showed it. */
  readonly traceHash?: string | undefined;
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

/** `runnerOf` gets the detectors and the phases that can show the failure. */
export function candidatesOf(
  system: string,
  failed: SimulatedOutcome,
  by: FoundBy,
  runnerOf: (options: SimulatedOptions) => Candidates<SimulatedOutcome>['run'],
): Candidates<SimulatedOutcome> {
  const { isCostly } = strategyOf(system, 'sim');
  const endsTheRun = by === 'invariant' || by === 'crash';
  // A crash must not drift into the final phase, whose operations cannot be removed.
  const staysEarly = isCostly && endsTheRun && !hasFinalPhase(failed);
  // The messages of a program have no protocol labels, so a reader can follow fewer of them.
  const readable = isCostly ? { faults: 2, operations: 10 } : { faults: 5, operations: 20 };
  // Without the checkers a run would end at its first crash, which may be another one.
  const crashes = symptomsIn(failed.verdict).filter((one) => one.by === 'crash');
  const checks = checksUpTo(by === 'crash' && crashes.length > 1 ? 'checker' : by);
  const run = runnerOf({ by: checks, skipsFinalPhase: staysEarly });
  return {
    runsPerCandidate: 1,
    ...(isCostly && { hints: hintsOf(by) }),
    async run(...args) {
      const outcome = await run(...args);
      if (!staysEarly || outcome === undefined) return outcome;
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
  const passes = () => new BadInput(`seed ${seed} of ${subject.system} does not fail`);
  return shrinkTest(drawTest(subject, seed), seed, budgetMs, {}, passes);
}

/**
 * The same for a test that has failed. `seed` is the hunt's: a mutant has the seed of the test that
 * it was derived from.
 */
export async function shrinkTest(
  spec: TestSpec,
  seed: number,
  budgetMs: number,
  { signature, knownFailures, traceHash }: Target = {},
  passes = (): Error => notDeterministic(spec, 'One failed, and the other did not.'),
): Promise<ShrunkSeed> {
  const startedMs = budgetClock().nowMs();
  const ran = await (budgetMs > 0 ? runSimulated(spec) : recordSimulated(spec, traceHash));
  const outcome = showing(signature, ran) ?? ran;
  const { verdict } = outcome;
  if (verdict.kind !== 'failed') throw passes();
  const candidates = candidatesOf(
    spec.system,
    outcome,
    verdict.by,
    (options) => (test) => runCandidate(test, { ...options, knownFailures }),
  );
  const failed = { spec, outcome };
  const leftMs = startedMs + budgetMs - budgetClock().nowMs();
  const repro =
    budgetMs > 0
      ? await shrinkFailure(failed, candidates, { budgetMs: leftMs })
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
  const former = repro.spec !== spec && !spec.episode && { unshrunk: unshrunkParts(spec, shownNs) };
  return { ...repro, ...former, origin: { ...repro.origin, seed } };
}
