/** Runs a test in deterministic simulation, and returns its verdict. */

import { perCommand } from '#packages/core/command-scope';
import { Undecided } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { joinedLines } from '#reports/kit/text';
import type { FoundBy } from '../../run/analyze/verdict.ts';
import type { SimulatedRun } from '../../run/execute/simulated-run.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { notDeterministic, noteExecution } from '../../run/programs/run-program.ts';
import { finishedRun, runInMemory } from '../../run/run-in-memory.ts';
import { finishTest, simulateIntoFolder } from '../../run/run-test.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { algorithmOf } from '../../systems/index.ts';
import { budgetClock } from '../budget-clock.ts';
import type { SimCluster, SimEvent, Traced } from './builtin/simulator.ts';
import { type KnownFailure, withKnown } from './known/match.ts';
import { logCoverage } from './log-coverage.ts';

export interface SimulatedOptions {
  /** The detectors to apply. Default: all. Without `checker`, a run ends at its first crash. */
  readonly by?: readonly FoundBy[];
  /** The failures to mark as known in the verdict. */
  readonly knownFailures?: readonly KnownFailure[] | undefined;
  /** Aborting it ends the run early. */
  readonly signal?: AbortSignal | undefined;
  /** Whether to compute `traceHash`, which slows the run. */
  readonly hash?: boolean;
  /** Whether to collect the disk calls and log lines at which later tests can crash a node. */
  readonly findsPoints?: boolean;
  /** Whether the outcome has the bytes that a program's nodes sent to each other. */
  readonly captures?: boolean;
  /** Whether to measure the line coverage of a native program. */
  readonly coversLines?: boolean | undefined;
  /**
   * Whether to run a program's test again in a fresh process, and reject with Undecided if the runs
   * differ.
   */
  readonly isVerified?: boolean;
  /** Whether a program's run may branch from a checkpoint of an earlier run in this thread. */
  readonly usesCheckpoints?: boolean;
  /** Whether a program runs in a process that ends with the run. */
  readonly isFresh?: boolean;
  /** The next four options apply only to programs. See `ProgramJob`. */
  readonly trustsStall?: boolean;
  readonly skipsFinalPhase?: boolean;
  readonly endsEarly?: boolean;
  readonly announcesStall?: boolean;
  /** Called with every message, disk operation and process change of a built-in algorithm. */
  readonly witness?: (event: SimEvent) => void;
  /** Called with every protocol event of a built-in algorithm. */
  readonly observe?: (event: Traced) => void;
  /** Called with the cluster of a built-in algorithm, before it starts. */
  readonly onCluster?: (cluster: SimCluster) => void;
  /**
   * Makes the run of a built-in algorithm diverge: from `ms` on, delays, timeouts and losses come
   * from the random stream numbered `course`.
   */
  readonly turn?: { readonly ms: number; readonly course: number };
}

const checkpoints = perCommand(() => ({ areTrusted: true }));

/**
 * Turns off checkpoints in this thread, with a warning. Call it when a run from a checkpoint
 * differs from two repetitions that used no checkpoint.
 */
export function distrustCheckpoints(seed: number): void {
  checkpoints().areTrusted = false;
  invocation().stderr.write(
    `warning: a run of seed ${seed} differs from its repetitions from the start, so its worker continues without checkpoints\n`,
  );
}

/**
 * Simulates a test and checks it.
 *
 * Rejects with BadInput for a test that cannot be run and with HarnessFailure when the simulation
 * itself fails.
 */
export async function runSimulated(
  spec: TestSpec,
  options: SimulatedOptions = {},
): Promise<SimulatedOutcome> {
  return outcomeOf(spec, options);
}

/**
 * Simulates and checks a test, and leaves a program's run in a folder below `store`, so that its
 * report needs no second run. The report of a built-in algorithm does need a second run, which
 * continues past a violation.
 */
export async function runForReport(
  spec: TestSpec,
  {
    store,
    ...options
  }: Pick<SimulatedOptions, 'signal' | 'knownFailures'> & { readonly store?: string | undefined },
): Promise<{ readonly outcome: SimulatedOutcome; readonly folder?: string }> {
  if (store === undefined || algorithmOf(spec.system)) {
    return { outcome: await runSimulated(spec, { ...options, hash: true }) };
  }
  const { signal } = options;
  const { folder, run } = await simulateIntoFolder(
    { ...spec, trace: true },
    { store, core: 'some', ...(signal && { signal }) },
  );
  return { outcome: await outcomeOf(spec, options, run), folder };
}

/**
 * Returns an analyzed run folder of the test. `recording` is the folder that `runForReport` left;
 * without it, the test runs again.
 */
export async function reportSimulated(
  spec: TestSpec,
  store: string,
  recording?: string,
): Promise<string> {
  const options = { store, core: 'some' } as const;
  const folder = recording ?? (await simulateIntoFolder({ ...spec, trace: true }, options)).folder;
  return (await finishTest(folder, options)).folder;
}

async function outcomeOf(
  spec: TestSpec,
  options: SimulatedOptions,
  ran?: SimulatedRun,
): Promise<SimulatedOutcome> {
  budgetClock().onRun?.();
  const outcome = await runInMemory(spec, {
    finished: ran,
    by: options.by,
    ...(options.signal && { signal: options.signal }),
    observe: options.observe,
    witness: options.witness,
    onCluster: (cluster) => {
      options.onCluster?.(cluster);
      const { turn } = options;
      if (turn === undefined) return;
      const { timeline } = cluster;
      timeline.at(turn.ms * 1e6, () => {
        timeline.course = turn.course;
        return false;
      });
    },
    captures: options.captures,
    coversLines: options.coversLines,
    findsPoints: options.findsPoints,
    usesCheckpoints: options.usesCheckpoints && checkpoints().areTrusted,
    endsEarly: options.endsEarly,
    announcesStall: options.announcesStall,
    isFresh: options.isFresh,
    trustsStall: options.trustsStall,
    skipsFinalPhase: options.skipsFinalPhase,
    hash: options.hash === true,
    isVerified: options.isVerified === true,
    // A quorum is chosen for the final phase even if liveness is not checked, so that the run stays
    // the same.
    core: 'some',
  });
  const { verdict, coverage, build, version } = outcome;
  const finished = { ...finishedRun(spec, outcome), version: build?.version ?? version };
  // Bulky fields are dropped, because an outcome may be cloned for another thread, and kept there
  // until the hunt ends.
  const { logs: _logs, logTimesMs: _times, events: _events, captured, ...kept } = outcome;
  return {
    ...kept,
    ...(options.captures && { captured }),
    verdict: await withKnown(verdict, finished, options.knownFailures),
    coverage: { ...coverage, ...(await logCoverage(finished)) },
  };
}

/**
 * Turns Undecided into an empty, inconclusive outcome, and rethrows any other error. A rare path
 * that cannot be simulated must not end a night's hunt.
 */
export function inconclusive(error: unknown): SimulatedOutcome {
  if (!(error instanceof Undecided)) throw error;
  const reason = joinedLines(error.message);
  return {
    verdict: { kind: 'undecided', reason },
    history: [],
    claims: [],
    faults: [],
    probes: [],
    ended: 'aborted',
    endNs: 0,
    ends: [],
    down: [],
    counters: { messages: 0, delivered: 0, lost: 0, duplicated: 0, bytes: 0, fsyncs: 0, events: 0 },
    coverage: {},
  };
}

/**
 * Runs the test of a repro with every check and a trace hash, and verifies that it is
 * deterministic. `earlier` is the hash of a run that failed, and saves one of the two runs. If the
 * new run has another hash, it counts only if it also fails, and checkpoints are turned off.
 */
export async function recordSimulated(spec: TestSpec, earlier?: string): Promise<SimulatedOutcome> {
  if (earlier !== undefined) noteExecution(spec, earlier);
  const outcome = await runSimulated(spec, { hash: true, isVerified: true });
  if (earlier === undefined || outcome.traceHash === earlier) return outcome;
  if (outcome.verdict.kind !== 'failed')
    throw notDeterministic(spec, 'One failed, and the other did not.');
  distrustCheckpoints(spec.seed);
  return outcome;
}

/** The detectors, in the order in which they decide a verdict. */
const detectors: readonly FoundBy[] = ['invariant', 'crash', 'checker', 'liveness'];

/** Returns the detectors that are needed to tell whether a run shows a failure that `by` found. */
export const checksUpTo = (by: FoundBy): readonly FoundBy[] =>
  detectors.slice(0, detectors.indexOf(by) + 1);
