/**
 * Runs the tests of a hunt on real clusters, and saves their failures. Each test starts a new
 * cluster, and is checked from its run folder, which is kept only if it failed or needs inspection.
 * A crash point is a disk call or a log line that an earlier test reached, and at which a later one
 * crashes a node.
 */

import { existsSync, rmSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { assertionsReached } from '#checkers/assertions';
import { BadInput } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import type { NetworkKind } from '../../cluster/network/network.ts';
import { narrowedTo } from '../../run/analyze/signature.ts';
import { isStartFailure } from '../../run/execute/start-failure.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { systems } from '../../systems/index.ts';
import type { Attempt } from './attempt.ts';
import { type Avoided, avoiding } from './avoidance.ts';
import { crashPointSearchOf } from './crash-points/search.ts';
import { isUnsafe } from './election-timeout.ts';
import { omittedKinds } from './generate/declared.ts';
import { realStrategy } from './generate/real.ts';
import { isHarnessError, unfinished } from './harness-errors.ts';
import { knownFailuresOf } from './known/file.ts';
import { showing } from './known/match.ts';
import { logCoverage } from './log-coverage.ts';
import { OpenBugs } from './open-bugs.ts';
import type { Measurement } from './protocol-depth.ts';
import { runRealInProcess } from './real-process.ts';
import { briefOf, pageFrom, reproReport } from './repro/explain.ts';
import { unshrunkRepro } from './repro/repro.ts';
import { type SaveRequest, saveFailure } from './repro/save-failure.ts';
import { retryingStart } from './retry-start.ts';
import type { HuntLimits, HuntWorld } from './run-hunt.ts';
import {
  discard,
  type RealOptions,
  type RealOutcome,
  realCandidates,
  runReal,
} from './run-real.ts';
import type { Run, RunTest } from './runner.ts';
import { factsOf, searchSpace } from './search-coverage.ts';
import { shrinkFailure } from './shrink/shrink-failure.ts';
import { refusalIn, refusalOf } from './situations/refusal.ts';
import type { HuntSubject } from './subject.ts';
import { isUnexplained, unexplainedKeptMax, withReplay } from './unexplained.ts';

export interface RealSettings {
  /**
   * How many clusters run at once. Several need a process each, so custom parts must be in files.
   * Default: 1.
   */
  readonly workers: number;
  /** How often a shrinking candidate must pass before it counts as passing. Default: 3. */
  readonly runsPerCandidate: number;
  /** The URL of a running Toxiproxy, or which kind to start. Default: `auto`. */
  readonly toxiproxy: string;
  /** The kind of network between the nodes. Default: the one that the system prefers. */
  readonly network?: NetworkKind | undefined;
  /** The folder in which the hunt finds the crash points of earlier hunts, and stores its own. */
  readonly corpus?: string | undefined;
}

type Options = HuntLimits & RealSettings;

/**
 * The cores and memory that one cluster and its harness need, so that parallel clusters do not
 * disturb each other's timing.
 */
const perCluster = { cores: 4, bytes: 4 * 2 ** 30 };

/**
 * Returns the resource that the hunt's clusters would share, or undefined if they are independent.
 */
function sharedResourceOf(
  { system, systemOptions = {} }: HuntSubject,
  toxiproxy = '',
): string | undefined {
  const kind = systems.get(system);
  const options = kind?.options.safeParse(systemOptions);
  if (options?.success && kind?.running?.(options.data) !== undefined) return 'a running cluster';
  return toxiproxy.includes(':') ? 'one Toxiproxy server' : undefined;
}

/** How many clusters this machine can run at once. */
export function parallelClusters(subject: HuntSubject, toxiproxy?: string): number {
  if (sharedResourceOf(subject, toxiproxy) !== undefined) return 1;
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const fitting = Math.min(availableParallelism() / perCluster.cores, bytes / perCluster.bytes);
  return Math.max(1, Math.floor(fitting));
}

function saveRun(
  { spec, outcome }: Attempt<RealOutcome>,
  { signature, onRun, leftMs }: SaveRequest,
  runTest: RunTest<RealOutcome>,
  { out, signal, runsPerCandidate, shrinkBudgetMs }: Options,
) {
  if (!spec || !outcome) throw new TypeError('only a new failure can be saved');
  const failed = { spec, outcome: showing(signature, outcome) ?? outcome };
  const original = unshrunkRepro(failed);
  const brief =
    narrowedTo(signature, outcome.results) === outcome.results && briefOf(outcome.results);
  // Shrinking deletes every run folder but that of the smallest failing run, which `explain` finds
  // here.
  const folders = [outcome.folder];
  async function run(candidate: TestSpec, until?: AbortSignal) {
    const ran = await runTest(candidate, until);
    if (ran !== undefined) folders.push(ran.folder);
    return ran;
  }
  const candidates = realCandidates(run, runsPerCandidate);
  return saveFailure(join(out, `${spec.system}-real-${spec.seed}`), {
    original,
    ...(brief && { brief }),
    async shrink() {
      const budgetMs = Math.min(shrinkBudgetMs, leftMs?.() ?? Infinity);
      const repro = await shrinkFailure(failed, candidates, { budgetMs, signal, onRun });
      // If shrinking tried no candidate, the original with its recorded operations is the better
      // repro.
      return repro.origin.tried === 0 ? original : repro;
    },
    async explain(repro, command) {
      const folder = folders.find(existsSync);
      return folder === undefined ? undefined : pageFrom(await reproReport(folder, repro, command));
    },
  });
}

/**
 * Returns the function that runs one real test. Throws BadInput for clusters that cannot run in
 * parallel, and for an invalid file of known failures.
 */
function runnerOf(
  subject: HuntSubject,
  { toxiproxy, signal, workers, known, onTrouble }: Options,
  more: Pick<RealOptions, 'store' | 'findsPoints'>,
): RunTest<RealOutcome> {
  const shared = workers > 1 && sharedResourceOf(subject, toxiproxy);
  if (shared) {
    throw new BadInput(`--workers ${workers}: the tests would share ${shared}; allowed: 1`);
  }
  const runOptions = {
    ...more,
    toxiproxy,
    knownFailures: knownFailuresOf([subject.system], known),
  };
  const run = workers > 1 ? runRealInProcess : runReal;
  return retryingStart(
    (spec, until = signal) => run(spec, { ...runOptions, signal: until }),
    onTrouble,
  );
}

/**
 * Runs a test on a real cluster to measure the election timeout, and adds it to `failed` if it
 * violates safety. The history is empty if the run was interrupted, or the harness failed.
 */
export async function realHistory(
  planned: TestSpec,
  options: Options,
  failed: Run<RealOutcome>[],
): Promise<History> {
  const { out, network, toxiproxy, signal, known } = options;
  const spec = { ...planned, ...(network && { network }) };
  const runOptions = {
    store: join(out, 'runs'),
    toxiproxy,
    signal,
    knownFailures: knownFailuresOf([spec.system], known),
  };
  const outcome = await runReal(spec, runOptions).catch((error: unknown) => {
    if (isHarnessError(error)) return undefined;
    throw error;
  });
  if (outcome === undefined) return [];
  if (isUnsafe(outcome.verdict)) failed.push({ spec, outcome });
  else discard(outcome);
  return outcome.history;
}

/**
 * Returns a function that generates and runs the test of a seed. A test that the harness cannot
 * finish keeps its run folder, and becomes an inconclusive result.
 */
function seedTester(
  subject: HuntSubject,
  { network, signal }: Options,
  test: (spec: TestSpec) => Promise<Attempt | undefined>,
) {
  let hasRun = false;
  const generate = (seed: number) => realStrategy.generate(subject, seed);
  return async (
    seed: number,
    avoided: Avoided,
    derived?: TestSpec,
  ): Promise<Attempt | undefined> => {
    const planned = avoiding(avoided, derived ?? generate(seed), generate);
    const spec = { ...planned, seed, ...(network && { network }) };
    try {
      const tested = await test(spec);
      hasRun = true;
      return (tested?.outcome && refusalIn(seed, spec, subject, tested.outcome)) ?? tested;
    } catch (error) {
      const refusal =
        isStartFailure(error) && !signal?.aborted && refusalOf(seed, spec, subject, error);
      if (refusal) return refusal;
      // A failed start is not blamed on the adapter if it has started a cluster before.
      const isFlakyStart = hasRun && isStartFailure(error) && error instanceof BadInput;
      if (!isFlakyStart && !isHarnessError(error)) throw error;
      return signal?.aborted ? undefined : unfinished(seed, spec, subject, error);
    }
  };
}

/** Removes a symbolic link if its target, a discarded run, no longer exists. */
function removeDanglingLink(path: string): void {
  if (!existsSync(path)) rmSync(path, { force: true });
}

function openCrashPointSearch(
  subject: HuntSubject,
  options: Options,
): ReturnType<typeof crashPointSearchOf> {
  const points = crashPointSearchOf(subject, 'real', options);
  if (points !== undefined || options.corpus === undefined) return points;
  throw new BadInput(
    '--corpus with --world real keeps crash points, so it needs an adapter and the fault kill or power-loss',
  );
}

/** Returns the world of a hunt that runs each test on a new real cluster. */
export async function openReal(
  subject: HuntSubject,
  options: Options,
  { failed }: Measurement<RealOutcome>,
): Promise<HuntWorld & AsyncDisposable> {
  const { out, signal, workers } = options;
  const store = join(out, 'runs');
  const points = openCrashPointSearch(subject, options);
  const runTest = runnerOf(subject, options, { store, findsPoints: points !== undefined });
  const space = searchSpace(subject, realStrategy);
  let unexplainedCount = 0;
  let avoided: Avoided = [];

  /**
   * Runs and checks one test. Resolves with undefined if the run was interrupted before it failed.
   */
  async function testSpec(planned: TestSpec): Promise<Attempt | undefined> {
    // A run that failed while the election timeout was measured replaces this seed's test.
    const measurementFailure = failed.shift();
    const spec = measurementFailure ? { ...measurementFailure.spec, seed: planned.seed } : planned;
    const outcome = measurementFailure?.outcome ?? (await runTest(spec));
    if (outcome === undefined) return undefined;
    const keepsFolder = isUnexplained(outcome) && unexplainedCount++ < unexplainedKeptMax;
    const verdict = keepsFolder ? withReplay(outcome.verdict, outcome.folder) : outcome.verdict;
    const logged = await logCoverage({ ...outcome, spec });
    if (verdict.kind !== 'failed' && !keepsFolder) {
      discard(outcome);
      if (signal?.aborted === true) return undefined;
    }
    return {
      spec,
      sightings: outcome.sightings,
      seed: spec.seed,
      verdict,
      virtualSeconds: 0,
      coverage: { ...coverageOf(outcome, space['faults']), ...logged },
      facts: factsOf({ spec, outcome }, subject),
      ...(verdict.kind === 'failed' && { outcome }),
    };
  }

  const test = seedTester(subject, options, testSpec);
  return {
    world: 'real',
    workers,
    repeats: false,
    space,
    omittedFaults: omittedKinds(subject),
    areTestsCheap: false,
    crashPoints: () => points?.coverage() ?? [],
    async attempt([seed = 0]) {
      const tested = await (points?.attempt(seed, (spec) => test(seed, avoided, spec)) ??
        test(seed, avoided));
      return tested ? [tested] : [];
    },
    avoid: (traits) => (avoided = traits),
    save: (attempt: Attempt<RealOutcome>, request) => saveRun(attempt, request, runTest, options),
    openBugs: new OpenBugs(subject, 'real', realCandidates(runTest, options.runsPerCandidate)),
    discard: ({ outcome }: Attempt<RealOutcome>) => outcome && discard(outcome),
    async [Symbol.asyncDispose]() {
      await points?.[Symbol.asyncDispose]();
      removeDanglingLink(join(store, 'latest'));
    },
  };
}

/**
 * Counts the coverage points in the nodes' traces, the faults that took effect, and the program's
 * own reachability assertions.
 */
function coverageOf(
  { results }: RealOutcome,
  kinds: readonly string[] = [],
): Record<string, number> {
  const reached = Object.fromEntries(kinds.map((kind) => [`fault ${kind}`, 0]));
  const coveragePoints = results.checkers['invariants']?.['corners'];
  if (typeof coveragePoints === 'object' && coveragePoints !== null) {
    for (const [name, count] of Object.entries(coveragePoints)) reached[name] = Number(count);
  }
  for (const { kind, outcome } of results.faults) {
    const name = `fault ${kind}`;
    reached[name] = (reached[name] ?? 0) + (outcome.kind === 'installed' ? 1 : 0);
  }
  return { ...reached, ...assertionsReached(results.checkers) };
}
