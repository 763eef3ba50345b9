/** Replays many repros as a regression suite. */

import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { exitCodes, Interrupted } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { suiteFiles } from '#reports/replay/render';
import type { ReplayedRepro, SuiteResult } from '#reports/replay/types';
import { BuildFailure } from '../../adapter/build.ts';
import { validityOf, worstExitCode } from '../../run/analyze/verdict.ts';
import { createRunFolder, pointLatest, writeWhole } from '../../run/folder/folder.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import type { BatchResult } from '../batch-folder.ts';
import { budgetClock, timerMaxMs } from '../budget-clock.ts';
import { replayFile } from '../file-names.ts';
import type { HuntFailure } from '../formats/hunt-result.ts';
import { knownFailuresOf } from '../hunt/known/file.ts';
import { loadRepro, type Overrides, testedLine } from '../hunt/repro/load-repro.ts';
import { defaultAttempts } from '../hunt/repro/reproduction-rate.ts';
import type { RealOptions } from '../hunt/run-real.ts';
import {
  concludeWith,
  type FreshSearch,
  needsSearch,
  otherFailureRows,
  searchAfter,
} from './fresh-search.ts';
import { saveOtherFailures } from './other-failure.ts';
import { concludeFromError, ReproRuns } from './repro-runs.ts';
import { realRunner, simulatedRunner } from './runners.ts';
import { share } from './share.ts';

export interface SuiteOptions
  extends Overrides,
    Pick<RealOptions, 'store' | 'toxiproxy' | 'network' | 'ports' | 'signal'> {
  readonly world?: TestSpec['world'];
  readonly variations: number | undefined;
  readonly attempts?: number;
  readonly workers?: number;
  /** In seconds. Tests that are still running then are abandoned. */
  readonly timeBudget?: number;
  readonly known?: readonly string[];
  /** Whether fresh searches follow the variations, and other failures get repros. Default: true. */
  readonly searches?: boolean;
  /** Called with each failure that such a search finds. */
  readonly onFound?: (failure: HuntFailure) => void;
  readonly onProgress?: (runs: number, failed: number) => void;
}

const progressMs = 10_000;

/** The share of a time budget in which repros that already pass yield to the fresh searches. */
const searchShare = 1 / 3;

async function load(file: string, options: SuiteOptions): Promise<ReproRuns | ReplayedRepro> {
  try {
    const repro = await loadRepro(file, options);
    const spec = { ...repro.spec, ...pickFields(options, ['world']) };
    if (!worldKindOf(spec).hasHosts) {
      return ReproRuns.simulated(file, { ...repro, spec }, options.variations);
    }
    const attempts = options.attempts ?? defaultAttempts(repro.again);
    return ReproRuns.real(file, repro, attempts);
  } catch (error) {
    if (error instanceof BuildFailure || error instanceof Interrupted) throw error;
    return { file, ...concludeFromError(error), runs: 0, seconds: 0 };
  }
}

/** The worlds take turns, because simulations would disturb the timing of real clusters. */
async function runAll(
  repros: readonly ReproRuns[],
  {
    workers,
    searchMs,
    endMs,
    ...options
  }: RealOptions & Record<'workers' | 'searchMs' | 'endMs', number>,
): Promise<void> {
  const { real = [], sim = [] } = Object.groupBy(repros, ({ repro }) => repro.spec.world);
  await using simulator = simulatedRunner(workers, options);
  const clusters = realRunner(real, workers, options);
  const hasTime = (): boolean => !options.signal?.aborted && budgetClock().nowMs() < endMs;
  const isFirst = ({ started }: ReproRuns): boolean => started === 0 && hasTime();
  await share(sim, simulator, isFirst);
  await share(real, clusters, isFirst);
  await Promise.all(sim.map((one) => simulator.report(one)));
  const open = repros.filter(({ canStart }) => canStart);
  const realShare = open.filter(({ isReal }) => isReal).length / open.length;
  const realEndMs = budgetClock().nowMs() + realShare * (endMs - budgetClock().nowMs());
  await share(real, clusters, () => hasTime() && budgetClock().nowMs() < realEndMs);
  const yields = (one: ReproRuns): boolean => budgetClock().nowMs() >= searchMs && needsSearch(one);
  await share(sim, simulator, (one) => hasTime() && !yields(one));
  await share(real, clusters, () => hasTime() && !sim.some(yields));
}

interface SuiteRun extends Required<Pick<RealOptions, 'knownFailures' | 'signal'>> {
  readonly folder: string;
  readonly budgetMs: number;
  readonly endMs: number;
}

interface FollowUps {
  /** The fresh searches that followed the variations. */
  readonly searches: ReadonlyMap<ReproRuns, FreshSearch>;
  /** For a repro that showed another failure: a sentence on the repro of that one. */
  readonly saved: ReadonlyMap<ReproRuns, string>;
}

async function runAndSearch(
  repros: readonly ReproRuns[],
  { searches: wantsSearch = true, workers = availableParallelism(), ...options }: SuiteOptions,
  { folder, budgetMs, ...limits }: SuiteRun,
): Promise<FollowUps> {
  await runAll(repros, {
    ...pickFields(options, ['network', 'ports']),
    ...limits,
    toxiproxy: options.toxiproxy,
    workers,
    store: join(folder, 'runs'),
    searchMs: limits.endMs - (wantsSearch ? searchShare * budgetMs : 0),
  });
  pointLatest(join(folder, 'runs'), undefined);
  const searching = { ...limits, workers, variations: options.variations, out: folder };
  const saved = await saveOtherFailures(wantsSearch ? repros : [], searching);
  const searches = await searchAfter(wantsSearch ? repros : [], searching);
  for (const { failure } of new Set(searches.values())) if (failure) options.onFound?.(failure);
  return { searches, saved };
}

function rowOf(one: ReproRuns, { searches, saved }: FollowUps, folder: string): ReplayedRepro {
  const run = one.runs.get(one.failed ?? 0)?.folder;
  const conclusion = concludeWith(one, searches.get(one));
  return {
    file: one.file,
    ...conclusion,
    detail: [conclusion.detail, saved.get(one)].filter(Boolean).join('; '),
    runs: one.runs.size,
    seconds: Math.round(one.spentMs) / 1000,
    ...(run !== undefined && { run: relative(folder, run) }),
  };
}

/** A damaged repro hides no failure of the system. */
function exitCodeOfSuite(rows: readonly ReplayedRepro[], isInterrupted: boolean): number {
  const codes = rows.map(({ exitCode }) => exitCode);
  return worstExitCode(isInterrupted ? [...codes, exitCodes.unknown] : codes);
}

const distinct = (texts: readonly (string | undefined)[]): string[] =>
  [...new Set(texts)].filter((text) => text !== undefined);

function stored(folder: string, result: SuiteResult): BatchResult<SuiteResult> {
  const written = { [replayFile]: documentText(result), ...suiteFiles(result) };
  writeVerdict(result.valid, () => {
    for (const [name, text] of Object.entries(written)) writeWhole(folder, name, text);
  });
  return { folder, result, exitCode: result.exitCode };
}

const notesOf = (repros: readonly ReproRuns[]): string[] =>
  distinct([
    ...repros.map(({ repro }) => testedLine(repro.spec)),
    ...repros.flatMap(({ runs }) => [...runs.values()]).map(({ warning }) => warning),
  ]);

/** Whatever goes wrong with one repro is in its row of the result. A failed build rejects. */
export async function replaySuite(
  files: readonly string[],
  options: SuiteOptions,
): Promise<BatchResult<SuiteResult>> {
  // Before the clock starts, because this runs the builds.
  const loaded = await Array.fromAsync(files, (file) => load(file, options));
  const startMs = budgetClock().nowMs();
  const budgetMs = Math.min(timerMaxMs, Math.ceil(1000 * (options.timeBudget ?? Infinity)));
  const budget = new AbortController();
  using _budget = budgetClock().after(budgetMs, () => budget.abort());
  const signal = AbortSignal.any([budget.signal, ...(options.signal ? [options.signal] : [])]);
  setMaxListeners(0, signal);
  const repros = loaded.filter((one) => one instanceof ReproRuns);
  const systems = distinct(repros.map(({ repro }) => repro.spec.system));
  const knownFailures = knownFailuresOf(systems, options.known);
  const folder = createRunFolder(options.store, 'replay', new Date());
  const runs = () => repros.flatMap((one) => [...one.runs.values()]);
  const failed = () => repros.filter((one) => one.failed !== undefined);
  options.onProgress?.(0, 0);
  using _progress = setInterval(
    () => options.onProgress?.(runs().length, failed().length),
    progressMs,
  );
  const followUps = await runAndSearch(repros, options, {
    folder,
    budgetMs,
    endMs: startMs + budgetMs,
    knownFailures,
    signal,
  });
  const rows = [
    ...loaded.map((one) => (one instanceof ReproRuns ? rowOf(one, followUps, folder) : one)),
    ...otherFailureRows(followUps.searches),
  ];
  const isInterrupted = options.signal?.aborted === true;
  const exitCode = exitCodeOfSuite(rows, isInterrupted);
  const seconds = Math.round(budgetClock().nowMs() - startMs) / 1000;
  const isLate = budget.signal.aborted || seconds * 1000 >= budgetMs;
  const result: SuiteResult = {
    valid: validityOf(exitCode),
    exitCode,
    systems,
    ended: isInterrupted ? 'interrupted' : isLate ? 'time-budget' : 'complete',
    seconds,
    notes: notesOf(repros),
    repros: rows,
  };
  return stored(folder, result);
}
