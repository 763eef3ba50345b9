/** Runs a test in deterministic simulation, and returns its verdict. */

import { perCommand } from '#packages/core/command-scope';
import { Undecided } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import type { FoundBy } from '../../run/analyze/verdict.ts';
import type { SimulatedRun } from '../../run/execute/simulated-run.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { notDeterministic, noteExecution } from '../../run/programs/run-program.ts';
import { finishedRun, runInMemory } from '../../run/run-in-memory.ts';
import { finishTest, simulateIntoFolder } from '../../run/run-test.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { algorithmOf } from '../../systems/index.ts';
import { budgetClock } from '../budget-clock.ts';
import { featureCollector } from './builtin/protocol-features.ts';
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
  /** Whether to compute `traceHash`. Slow. */
  readonly hash?: boolean;
  /** Whether to collect the states that the run reaches. */
  readonly features?: boolean;
  /** Programs: whether to observe crash points. */
  readonly findsPoints?: boolean;
  /** Native programs: whether to measure line coverage. */
  readonly coversLines?: boolean | undefined;
  /**
   * Programs: runs the test again in a fresh process, and rejects with Undecided if the runs
   * differ.
   */
  readonly isVerified?: boolean;
  /** Programs: whether the run may branch from an earlier one of this thread. */
  readonly usesCheckpoints?: boolean;
  /** Programs: as in `ProgramJob`. */
  readonly skipsFinalPhase?: boolean;
  readonly endsEarly?: boolean;
  readonly announcesStall?: boolean;
  /** Built-in algorithms: called with every message, disk operation and process change. */
  readonly witness?: (event: SimEvent) => void;
  /** Built-in algorithms: called with every protocol event. */
  readonly observe?: (event: Traced) => void;
  /** Built-in algorithms: called with the cluster before it starts. */
  readonly onCluster?: (cluster: SimCluster) => void;
  /**
   * Built-in algorithms: from `ms` on, delays, timeouts and losses come from the random stream
   * numbered `course`.
   */
  readonly turn?: { readonly ms: number; readonly course: number };
}

const checkpoints = perCommand(() => ({ areTrusted: true }));

/**
 * Turns off checkpoints in this thread, with a warning. Call it after a run that two runs from the
 * start have not repeated.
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
 * report needs no second run. The report of a built-in algorithm does need one, which continues
 * past a violation.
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

/** Returns an analyzed run folder of the test. `recording`: the one that `runForReport` left. */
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
  const collector = options.features === true ? featureCollector(spec) : undefined;
  const outcome = await runInMemory(spec, {
    finished: ran,
    by: options.by,
    ...(options.signal && { signal: options.signal }),
    observe: (event) => {
      collector?.observe(event);
      options.observe?.(event);
    },
    witness:
      collector === undefined
        ? options.witness
        : (event) => {
            collector.witness(event);
            options.witness?.(event);
          },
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
    features: options.features,
    coversLines: options.coversLines,
    findsPoints: options.findsPoints,
    usesCheckpoints: options.usesCheckpoints && checkpoints().areTrusted,
    endsEarly: options.endsEarly,
    announcesStall: options.announcesStall,
    skipsFinalPhase: options.skipsFinalPhase,
    hash: options.hash === true,
    isVerified: options.isVerified === true,
    // Even if liveness is not checked, so that the run stays the same.
    core: 'some',
  });
  const { verdict, coverage, build, version, features = collector?.features } = outcome;
  const finished = { ...finishedRun(spec, outcome), version: build?.version ?? version };
  // An outcome may be cloned for another thread, and kept there until the hunt ends.
  const { logs: _logs, logTimesMs: _times, events: _events, captured: _bytes, ...kept } = outcome;
  return {
    ...kept,
    verdict: await withKnown(verdict, finished, options.knownFailures),
    coverage: { ...coverage, ...(await logCoverage(finished)) },
    ...(features && { features }),
  };
}

/**
 * Turns Undecided into an empty, inconclusive outcome, and rethrows any other error. A rare path
 * that cannot be simulated must not end a night's hunt.
 */
export function inconclusive(error: unknown): SimulatedOutcome {
  if (!(error instanceof Undecided)) throw error;
  const reason = error.message.replace(/\n\s*/g, '; ');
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
 * Runs the test of a repro: with every check and a trace hash, and verified to repeat. The hash of
 * an `earlier` run, which failed, saves one of the two runs. If that was another execution, only a
 * failure from the start counts.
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

/** In the order in which they decide a verdict. */
const detectors: readonly FoundBy[] = ['invariant', 'crash', 'checker', 'liveness'];

/** The detectors that can tell whether a run shows a failure that `by` found. */
export const checksUpTo = (by: FoundBy): readonly FoundBy[] =>
  detectors.slice(0, detectors.indexOf(by) + 1);
