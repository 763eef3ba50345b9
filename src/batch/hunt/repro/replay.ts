/**
 * Replays a repro. A simulation runs it once, and then variations if its execution has changed; a
 * real cluster runs it several times.
 */

import { plural } from '#reports/kit/text';
import { failureTitle } from '#reports/verdict/failure-title';
import { whyUnchecked } from '../../../run/analyze/claims.ts';
import { overBudgetIn } from '../../../run/analyze/over-budget.ts';
import { isSameFailure, type Verdict, withoutNumbers } from '../../../run/analyze/verdict.ts';
import type { Outcome } from '../../../run/outcome.ts';
import { hostDifferences } from '../../../run/programs/host-differences.ts';
import { noteExecution } from '../../../run/programs/run-program.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { type KnownFailure, newSymptoms } from '../known/match.ts';
import { type RealOptions, type RealOutcome, runReal } from '../run-real.ts';
import { recordSimulated, runForReport, runSimulated } from '../run-simulated.ts';
import { repeated, reproduce } from '../runner.ts';
import { variationOf } from '../shrink/variations.ts';
import { variationsNeeded } from './calibration.ts';
import { evidenceOf, isFullPass } from './evidence.ts';
import { otherCloneWarning } from './load-repro.ts';
import { pinnedSpec, type Repro } from './repro.ts';
import { missText } from './reproduction-rate.ts';

export type Replayed = {
  /** The trace hash of the stored test in this replay. */
  readonly traceHash: string;
  /** For a Go server: the module that ran. */
  readonly build?: Repro['build'];
  /** For a native program: the files and CPU features that differ from the recorded ones. */
  readonly differences?: readonly string[];
  /** Set if the nodes used a file of another clone of the project. */
  readonly warning?: string;
  /** How many variations were run; omitted if the stored test needed none. */
  readonly variations?: number;
  /** The variation that failed. */
  readonly variation?: TestSpec;
} & (
  | /** The same failure in the same execution. */
  { readonly kind: 'same' }
  /** The same failure in a different execution, or in a variation: the code has changed. */
  | { readonly kind: 'same-failure' }
  | { readonly kind: 'other'; readonly verdict: Verdict }
);

export const defaultVariations = 200;

/** The passing variations that end a replay early. A `requested` number is run in full. */
export const passesToEnd = ({ calibration }: Repro, requested: number | undefined): number =>
  requested === undefined ? variationsNeeded(calibration) : Infinity;

export interface ReplayOptions {
  /** The most variations to try. Default: 200, or as many as a calibrated repro needs. */
  readonly variations?: number | undefined;
  /** Failures that do not end the search for the recorded one. */
  readonly knownFailures?: readonly KnownFailure[];
  /** Aborting ends the replay early. */
  readonly signal?: AbortSignal;
  /** Receives `differences` before the variations, if there are any. */
  readonly onDifferences?: (differences: readonly string[]) => void;
  /** Called after the stored test, whose number is 0, and after each variation. */
  readonly onRun?: (number: number, outcome: Outcome) => void;
  readonly onVariation?: (number: number, of: number) => void;
}

/**
 * Replays a simulated repro, and compares the outcome with the recorded one.
 *
 * Rejects with HarnessFailure when the simulation itself fails.
 */
export async function replayRepro(repro: Repro, options: ReplayOptions = {}): Promise<Replayed> {
  return replayAfter(await runStored(repro, options), repro, options);
}

interface StoredRun {
  readonly outcome: Outcome;
  readonly differences: readonly string[] | undefined;
  /** Its run folder, not yet analyzed. */
  readonly folder: string | undefined;
}

/** Completes a replay whose stored test has run. */
export async function replayAfter(
  { outcome, differences }: StoredRun,
  repro: Repro,
  options: ReplayOptions,
): Promise<Replayed> {
  options.onRun?.(0, outcome);
  const { build, host } = outcome;
  const warning = otherCloneWarning(repro.spec, host);
  const replayed = await compared(repro, outcome, options);
  return {
    ...replayed,
    ...(build && { build }),
    ...(differences && { differences }),
    ...(warning && { warning }),
  };
}

/** Runs the stored test of a repro; with `store`, as `runForReport` does. */
export async function runStored(
  repro: Repro,
  { signal, knownFailures, onDifferences }: ReplayOptions,
  store?: string,
): Promise<StoredRun> {
  const { outcome, folder } = await runForReport(repro.spec, { store, signal, knownFailures });
  const { host, traceHash = '' } = outcome;
  const differences = repro.host && host && hostDifferences(repro.host, host);
  if (differences?.length) onDifferences?.(differences);
  if (traceHash === repro.traceHash) noteExecution(repro.spec, traceHash, true);
  else if (!differences?.length && outcome.verdict.kind !== 'failed' && !signal?.aborted) {
    // No input is known to explain why the failure is gone, so check that the program is
    // deterministic.
    await recordSimulated(repro.spec, traceHash);
  }
  return { outcome, differences, folder };
}

/** Whether the stored test may have missed its bug because its execution has changed. */
export const needsVariations = (repro: Repro, { verdict, history, traceHash }: Outcome): boolean =>
  traceHash !== repro.traceHash &&
  newSymptoms(verdict).length === 0 &&
  // Each variation of a test that exceeds its work budget would cost as much.
  !overBudgetIn(history);

async function compared(repro: Repro, stored: Outcome, options: ReplayOptions): Promise<Replayed> {
  const [{ failure }, { verdict, traceHash = '' }] = [repro, stored];
  if (isSameFailure(verdict, failure))
    return { kind: traceHash === repro.traceHash ? 'same' : 'same-failure', traceHash };
  if (!needsVariations(repro, stored)) return { kind: 'other', traceHash, verdict };
  const { variations: most = defaultVariations, signal, onVariation, knownFailures } = options;
  const needed = passesToEnd(repro, options.variations);
  let passes = 0;
  function* tests(): Generator<TestSpec> {
    for (let number = 1; number <= most && passes < needed; number += 1) {
      onVariation?.(number, Math.min(most, number - 1 + needed - passes));
      yield variationOf(repro, number);
    }
  }
  // The same bug may show under another name, so another failure counts, but only if the recorded
  // one is not found.
  let other: { verdict: Verdict; variation?: TestSpec } = { verdict };
  let variations = 0;
  const runs = reproduce(
    failure,
    tests(),
    (test) => runSimulated(test, { signal, knownFailures }),
    () => signal?.aborted === true,
  );
  for await (const { spec: variation, outcome, isSame } of runs) {
    variations += 1;
    if (isFullPass({ ...outcome, ...evidenceOf(repro, outcome) })) passes += 1;
    options.onRun?.(variations, outcome);
    const isNew = newSymptoms(outcome.verdict).length > 0;
    // A known failure must not replace a new one.
    if (isSame && !isNew && other.variation !== undefined) break;
    if (isSame) return { kind: 'same-failure', traceHash, variations, variation };
    if (isNew && other.variation === undefined) other = { verdict: outcome.verdict, variation };
    // Simulation only yields to promises, and a signal handler needs a turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { kind: 'other', traceHash, variations, ...other };
}

/** Describes the outcome of `replayRepro` in a sentence or two. */
export function describeReplay(replayed: Replayed, repro: Repro): string {
  const [before, now] = [repro.build, replayed.build];
  const outcome = describeOutcome(replayed, repro);
  if (repro.spec.env !== undefined && replayed.traceHash !== repro.traceHash) {
    return `${outcome} The variables of --env may have changed the execution.`;
  }
  if (replayed.differences?.length === 0 && replayed.traceHash !== repro.traceHash) {
    return `${outcome} The program's files and the CPU are the same; the adapter, Dissent or a directory that it lists may differ.`;
  }
  if (before === undefined || now === undefined || before.hash === now.hash) return outcome;
  return `${outcome} It was found with module ${before.hash} (${before.toolchain}); this is ${now.hash} (${now.toolchain}).`;
}

function describeOutcome(replayed: Replayed, { failure }: Repro): string {
  const { traceHash, variations } = replayed;
  const recorded = failureTitle(failure);
  if (replayed.kind === 'same') {
    return `Same outcome, same events (trace hash ${traceHash}): ${recorded}.`;
  }
  if (replayed.kind === 'same-failure') {
    const what = replayed.differences === undefined ? 'the code' : 'an input';
    return variations === undefined
      ? `Same outcome, different events (trace hash ${traceHash}): ${what} has changed since this was found.`
      : `Same outcome in variation ${variations}: ${recorded}. The stored test now has a different execution and passes, but its bug is still there.`;
  }
  const tried = plural(variations ?? 0, 'variation');
  if (replayed.verdict.kind === 'failed') {
    const also = variations ? `, and no new failure in ${tried}` : '';
    const where = replayed.variation === undefined ? also : ` in one of ${tried}`;
    return `Different outcome: recorded ${recorded}, now ${failureTitle(replayed.verdict)}${where}.`;
  }
  const also = variations === undefined ? '' : `, in the stored test or in ${tried} of it`;
  return `Different outcome: recorded ${recorded}, now nothing fails${also}.`;
}

/**
 * A simulation names a crash by its message and place. A real run quotes the node's log, which
 * contains the message.
 */
function quotesCrash(
  verdict: Verdict,
  { spec, failure }: Pick<Repro, 'spec' | 'failure'>,
): boolean {
  if (worldKindOf(spec).hasHosts || failure.by !== 'crash') return false;
  if (verdict.kind !== 'failed' || verdict.by !== 'crash') return false;
  const [message = ''] = failure.name.split(/ at \S+ \(| \(exit code/);
  return message !== '' && withoutNumbers(verdict.explanation).includes(message);
}

export function realTestOf(repro: Pick<Repro, 'spec' | 'build'>): TestSpec {
  const { sim: _, ...spec } = pinnedSpec(repro);
  return { ...spec, world: 'real' };
}

export interface RealReplayed {
  /** The runs that finished, and how many of them failed in the same way. */
  readonly attempts: number;
  readonly failed: number;
  /** The runs that were valid, and checked for the failure. */
  readonly passed: number;
  /**
   * The first run that failed in the same way, else the first that failed, else the last. Undefined
   * if none finished before an interruption.
   */
  readonly shown: RealOutcome | undefined;
}

export interface RealReplayOptions extends RealOptions {
  /** The number of runs. At least 1. */
  readonly attempts: number;
  /** Whether to stop at the first run that fails in the same way. Default: false. */
  readonly untilFailure?: boolean;
  /** Called after each run. */
  readonly onAttempt?: (outcome: RealOutcome, isSame: boolean) => void;
}

/**
 * Runs a repro on real clusters, one run at a time, and keeps every run folder.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the harness
 * fails.
 */
export async function replayReal(
  repro: Pick<Repro, 'spec' | 'failure' | 'build'>,
  options: RealReplayOptions,
): Promise<RealReplayed> {
  const { failure } = repro;
  const tests = repeated(realTestOf(repro), options.attempts);
  const isAborted = (): boolean => options.signal?.aborted === true;
  const runs = reproduce(failure, tests, (test) => runReal(test, options), isAborted);
  let [attempts, failed, passed, shownWeight] = [0, 0, 0, 0];
  let shown: RealOutcome | undefined;
  for await (const { outcome, isSame: hasSameName } of runs) {
    const isSame = hasSameName || quotesCrash(outcome.verdict, repro);
    attempts += 1;
    const isNew = newSymptoms(outcome.verdict).length > 0;
    const weight = 2 * Number(isNew) + Number(isSame);
    if (weight > shownWeight || shownWeight === 0) [shown, shownWeight] = [outcome, weight];
    if (outcome.results.valid === true && !whyUnchecked(failure, outcome.claims)) passed += 1;
    if (isSame) failed += 1;
    options.onAttempt?.(outcome, isSame);
    if (isSame && options.untilFailure === true) break;
  }
  return { attempts, failed, passed, shown };
}

/** Describes the outcome of `replayReal` in a sentence or two. */
export function describeRealReplay(
  {
    attempts,
    failed,
    passed = 0,
  }: Pick<RealReplayed, 'attempts' | 'failed'> & { readonly passed?: number },
  { failure, again }: Pick<Repro, 'failure' | 'again'>,
): string {
  const before =
    again === undefined
      ? 'It was found in simulation.'
      : `When it was found, ${again.failed} of ${again.runs} did.`;
  const proof =
    again === undefined || failed > 0 || passed === 0
      ? ''
      : ` If the bug remained, ${plural(passed, 'run')} would pass with a probability of ${missText(again, passed)}.`;
  return `${failed} of ${attempts} attempts on real processes failed in the same way (${failureTitle(failure)}). ${before}${proof}`;
}
