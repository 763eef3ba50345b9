/** Runs seeds until a limit is reached, in either world. Other seeds continue while a failure is shrunk and saved. */

import { relative } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { coveredText, dimensionsOf } from '#reports/hunt/coverage';
import { renderHunt } from '#reports/hunt/html';
import type { HuntProgress } from '#reports/hunt/status';
import { createRunFolder, writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { type CrashPointCoverage, seedsListedMax } from '../formats/hunt-coverage.ts';
import {
  askedOf,
  type Guidance,
  type HuntCounts,
  type HuntFailure,
  type HuntIdentity,
  type HuntResult,
  huntCountsSchema,
  newSignatures,
  noCounts,
  resultOf,
  sumOf,
  worldField,
} from '../formats/hunt-result.ts';
import { ResultsFile } from '../results-file.ts';
import { type Batch, runBatch, Stopwatch, seedsOf } from '../run-batch.ts';
import { type Deferred, deferredBatch, isWorthDeferring } from './deferred.ts';
import type { Attempt } from './jobs.ts';
import { newSymptoms } from './known/match.ts';
import type { SavedFailure, SaveRequest } from './repro/save-failure.ts';
import { fixedPartsOf, type HuntSubject } from './subject.ts';
import { countsOf, eachCounted, type SearchSpace } from './tested.ts';

/** How long a hunt runs, and where its results go. */
export interface HuntLimits {
  /** The first seed. Default: 1. */
  readonly seed: number;
  /** The number of seeds, over all shards. Default: as many as the time budget allows. */
  readonly runs?: number | undefined;
  /** No new seed starts after this time. Default: no limit. */
  readonly timeBudgetSeconds?: number | undefined;
  /** This hunt runs every `of`th seed, starting with the `index`th (from 1). Default: every seed. */
  readonly shard: { readonly index: number; readonly of: number };
  /** No new seed starts after this many distinct new failures. Default: 1. */
  readonly failuresMax: number;
  /** Files of signatures that are counted, but neither shrunk nor fatal; `published` stands for Dissent's findings. */
  readonly known?: string | readonly string[] | undefined;
  /** The time to shrink, repeat and amplify each failure; 0 skips that. Default: 60 s in simulation, 180 s for a simulated Go server, 300 s on real clusters. */
  readonly shrinkBudgetMs: number;
  /** The directory for repro files. Default: `store/hunt`. */
  readonly out: string;
  /** The folder for the results. If it already has some, the hunt resumes. */
  readonly folder?: string | undefined;
  /** The command line, for `dissent resume`. With it, results go to a new folder below `out`; with neither, they are not stored. */
  readonly command?: readonly string[] | undefined;
  /** Called with that new folder. */
  readonly onFolder?: ((folder: string) => void) | undefined;
  /** Called with problems that do not end the hunt, such as results that cannot be stored. */
  readonly onTrouble?: ((message: string) => void) | undefined;
  /** Called with each new failure as soon as its repro is saved, before it is shrunk. */
  readonly onFailure?: ((failure: HuntFailure) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: HuntProgress) => void) | undefined;
}

type Options = HuntLimits & HuntSubject;

export interface TestedSeed extends Attempt {
  /** Saves one of its failures. */
  save(request: SaveRequest): SavedFailure;
  /** Deletes the files of its run. */
  discard?(): void;
}

/** Runs the tests of seeds. */
export interface HuntWorld {
  readonly world: 'sim' | 'real';
  readonly workers: number;
  /** Whether a seed has the same verdict every time. */
  readonly repeats: boolean;
  /** The size of the next job, given the number of seeds before it. */
  seedsPerJob(before: number): number;
  /** Omits the seeds whose run was interrupted. */
  attempt(seeds: readonly number[]): Promise<readonly TestedSeed[]>;
  /** What its tests are chosen from. */
  readonly space: SearchSpace;
  /** The events that were observed so far, and the faults that were injected at each. */
  crashPoints?(): readonly CrashPointCoverage[];
  /** The fault kinds that no test has, each with the reason. */
  readonly omittedFaults?: Readonly<Record<string, string>> | undefined;
  /** Only in a guided hunt. */
  readonly guide?: { readonly features: number; finish(): Promise<Guidance> } | undefined;
}

/** Throws HarnessFailure if the harness fails before the first failure is found. Aborting returns the results so far. */
export async function runHunt(options: Options, where: HuntWorld): Promise<HuntResult> {
  const { timeBudgetSeconds: seconds, signal, command, onTrouble } = options;
  const hunt = new Hunt(options, where);
  const folder = folderOf(options);
  const stored = { asked: hunt.identity, command, schema: huntCountsSchema, onTrouble };
  const results = folder === undefined ? undefined : await ResultsFile.open({ ...stored, folder });
  const { workers } = where;
  const searchError = await runBatch(hunt, {
    workers,
    seconds,
    signal,
    results,
    watch: hunt.watch,
  });
  const error = (await hunt.finishDeferred(results)) ?? searchError;
  // Ctrl-C also reaches the simulation's processes.
  const failure = signal?.aborted === true && error instanceof HarnessFailure ? undefined : error;
  const guidance = await where.guide?.finish();
  const { omittedFaults } = where;
  const found = {
    ...hunt.result(),
    ...(guidance && { guidance: [guidance] }),
    ...(omittedFaults && { omittedFaults }),
  };
  if (
    failure !== undefined &&
    (found.failures.length === 0 || !(failure instanceof HarnessFailure))
  ) {
    throw failure;
  }
  const result = failure === undefined ? found : { ...found, harnessFailure: failure.message };
  if (results?.isKept === true && folder !== undefined) {
    writeWhole(folder, runFiles.results, documentText(result));
    const report = renderHunt(result, (page) => relative(folder, page));
    writeWhole(folder, runFiles.report, report);
  }
  return result;
}

/** A hunt that cannot store its results still runs, and prints what it finds. */
function folderOf({ folder, command, out, system, ...callbacks }: Options): string | undefined {
  if (folder !== undefined || command === undefined) return folder;
  try {
    const made = createRunFolder(out, system, new Date());
    callbacks.onFolder?.(made);
    return made;
  } catch (error) {
    callbacks.onTrouble?.(`this cannot be resumed later: ${(error as Error).message}`);
    return undefined;
  }
}

/** Whether clients see a divergence depends on the workload and on which keys are read, so it is the better signature to preserve. */
function newSignaturesOf({ verdict }: Attempt): readonly string[] {
  const divergence = 'checker replicas: diverged-replicas';
  const all = newSymptoms(verdict).map(({ signature }) => signature);
  const isCause = all.includes(divergence) && all[0]?.startsWith('checker ') === true;
  return isCause ? [divergence, ...all] : all;
}

/** A job is a list of seeds that one worker runs in order. */
class Hunt implements Batch<readonly number[], HuntCounts> {
  readonly identity: HuntIdentity;
  readonly watch = new Stopwatch();
  readonly #options: Options;
  readonly #where: HuntWorld;
  readonly #seeds: Iterator<number, undefined>;
  #started = 0;
  #counts: HuntCounts;
  /** The search space with counts of 0, until a job has stored it. */
  #unstored: HuntCounts;
  /** The signatures of the saved failures, including those that are being shrunk. */
  #saved: string[] = [];
  readonly #deferred: Deferred[] = [];
  #shrinking = 0;

  constructor(options: Options, where: HuntWorld) {
    const { system, seed, shard, runs } = options;
    const asked = {
      ...askedOf(options, fixedPartsOf(options)),
      ...(where.guide && { guided: true }),
    };
    this.identity = { ...worldField(where.world), system, seed, shard, asked };
    this.#options = options;
    this.#where = where;
    this.#seeds = seedsOf(seed, shard, runs);
    this.#unstored = { ...noCounts, tested: eachCounted(where.space, 0) };
    this.#counts = this.#unstored;
  }

  next(): readonly number[] | undefined {
    if (this.#isFull) return undefined;
    const seeds: number[] = [];
    for (let left = this.#where.seedsPerJob(this.#started); left > 0; left -= 1) {
      const { value } = this.#seeds.next();
      if (value === undefined) break;
      seeds.push(value);
    }
    this.#started += seeds.length;
    return seeds.length === 0 ? undefined : seeds;
  }

  nameOf(seeds: readonly number[]): string {
    return `seeds ${seeds[0]} to ${seeds.at(-1)}`;
  }

  async run(seeds: readonly number[]): Promise<HuntCounts | undefined> {
    let counts = noCounts;
    const tried = await this.#where.attempt(seeds);
    for (const one of tried) counts = sumOf(counts, await this.#count(one));
    const crashPoints = this.#changedCrashPoints();
    this.#reportProgress();
    // A resumed simulation finds the failure again, and finishes shrinking it. A real one might not recur.
    const isRepeated =
      this.#options.signal?.aborted === true && counts.failures.length > 0 && this.#where.repeats;
    if (isRepeated || tried.length < seeds.length) return undefined;
    const stored = sumOf(this.#unstored, { ...counts, crashPoints });
    this.#unstored = noCounts;
    return stored;
  }

  restore(counts: HuntCounts): void {
    this.#counts = sumOf(this.#counts, counts);
    this.#saved = this.#counts.failures.map(({ signatures }) => signatures?.[0] ?? '');
  }

  /** After an interruption this only writes the pages that need no further run. */
  finishDeferred(results: ResultsFile<HuntCounts> | undefined): Promise<Error | undefined> {
    const batch = deferredBatch(this.#deferred, (job, result) => {
      this.restore(result);
      if (this.#options.signal?.aborted !== true)
        results?.add({ job, seconds: this.watch.seconds, result });
    });
    return runBatch(batch, { workers: this.#where.workers });
  }

  result(): HuntResult {
    const interrupted = this.#options.signal?.aborted === true;
    return resultOf(this.identity, this.#counts, { seconds: this.watch.seconds, interrupted });
  }

  get #isFull(): boolean {
    return this.#saved.length >= this.#options.failuresMax;
  }

  /** Updates the crash points, and returns those that are new or further covered. */
  #changedCrashPoints(): CrashPointCoverage[] {
    const before = new Map(this.#counts.crashPoints?.map(({ name, covered }) => [name, covered]));
    const crashPoints = structuredClone([...(this.#where.crashPoints?.() ?? [])]);
    this.#counts = sumOf(this.#counts, { ...noCounts, crashPoints });
    return crashPoints.filter(
      ({ name, covered }) =>
        !before.has(name) || covered.some((one) => !before.get(name)?.includes(one)),
    );
  }

  /** One bug often shows under several signatures. So a run is a duplicate if its first has a repro, and the others were seen before. */
  #unsavedOf(signatures: readonly string[]): string | undefined {
    const seen = newSignatures(this.#counts);
    return signatures.find((one, i) => !(i === 0 ? this.#saved : seen).includes(one));
  }

  async #count(tried: TestedSeed): Promise<HuntCounts> {
    const shown = newSignaturesOf(tried);
    const signature = this.#unsavedOf(shown);
    const before = this.#counts;
    const isListed = before.runs < 2 * seedsListedMax || tried.verdict.kind !== 'passed';
    const counts = { ...countsOf(tried, this.#where.space), ...(!isListed && { seeds: [] }) };
    this.#counts = sumOf(before, counts);
    if (signature === undefined || this.#isFull) {
      // The first run of every signature is kept, also of a known one.
      if (this.#counts.signatures?.length === before.signatures?.length) tried.discard?.();
      return counts;
    }
    const failures = [await this.#save(tried, signature, [...new Set([signature, ...shown])])];
    this.#counts = sumOf(this.#counts, { ...noCounts, failures });
    return { ...counts, failures };
  }

  async #save(tried: TestedSeed, signature: string, signatures: string[]): Promise<HuntFailure> {
    this.#saved.push(signature);
    const saved = tried.save({ signature, onRun: (count) => this.#reportProgress(count) });
    const unshrunk = { ...saved.unshrunk, signatures };
    const { onFailure, shrinkBudgetMs, timeBudgetSeconds = Infinity } = this.#options;
    onFailure?.(unshrunk);
    this.#reportProgress();
    await saved.verify();
    const finish = async (): Promise<HuntFailure> => {
      this.#shrinking += 1;
      this.#reportProgress();
      const failure = await saved.finish();
      this.#shrinking -= 1;
      return { ...failure, signatures };
    };
    const leftSeconds = this.#isFull ? 0 : timeBudgetSeconds - this.watch.seconds;
    if (!isWorthDeferring(shrinkBudgetMs, leftSeconds, this.#where.workers)) return finish();
    this.#deferred.push({ seed: tried.seed, finish });
    return unshrunk;
  }

  #reportProgress(tried?: number): void {
    const { runs, virtualSeconds, undecided, coverage, signatures = [] } = this.#counts;
    const counters = Object.values(coverage);
    this.#options.onProgress?.({
      runs,
      seconds: this.watch.seconds,
      virtualSeconds,
      undecided,
      failures: this.#saved.length,
      known: signatures.filter(({ known }) => known !== undefined).length,
      covered: dimensionsOf(this.#counts).map((one) => `${coveredText(one)} ${one.title}`),
      shrinking: this.#shrinking,
      ...(tried === undefined ? {} : { tried }),
      reached: counters.filter((count) => count > 0).length,
      counters: counters.length,
      ...(this.#where.guide && { features: this.#where.guide.features }),
    });
  }
}
