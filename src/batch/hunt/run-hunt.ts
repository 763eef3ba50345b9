/** Runs seeds until a limit is reached, in either world. Other seeds continue while a failure is shrunk and saved. */

import { HarnessFailure } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { renderHunt } from '#reports/hunt/html';
import type { HuntProgress } from '#reports/hunt/status';
import { createRunFolder, writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import {
  askedOf,
  type Guidance,
  type HuntCounts,
  type HuntFailure,
  type HuntIdentity,
  type HuntResult,
  huntCountsSchema,
  noCounts,
  resultOf,
  sumOf,
  worldField,
} from '../formats/hunt-result.ts';
import { ResultsFile } from '../results-file.ts';
import { type Batch, runBatch, Stopwatch, seedsOf } from '../run-batch.ts';
import type { Attempt } from './jobs.ts';
import { fixedPartsOf, type HuntSubject } from './subject.ts';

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
  /** No new seed starts after this many failures. Default: 1. */
  readonly failuresMax: number;
  /** The time to shrink each failure. Default: 60 s in simulation, 180 s for a simulated Go server, 300 s on real clusters. */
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
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: HuntProgress) => void) | undefined;
}

type Options = HuntLimits & HuntSubject;

export interface TestedSeed extends Attempt {
  /** Shrinks the failure and saves it. `onRun` receives the number of candidate runs so far. */
  save(onRun: (runs: number) => void): Promise<HuntFailure>;
}

/** Runs the tests of seeds. */
export interface HuntWorld {
  readonly world: 'sim' | 'real';
  readonly workers: number;
  /** The size of the next job, given the number of seeds before it. */
  seedsPerJob(before: number): number;
  /** Omits the seeds whose run was interrupted. */
  attempt(seeds: readonly number[]): Promise<readonly TestedSeed[]>;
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
  const failure = await runBatch(hunt, { workers, seconds, signal, results, watch: hunt.watch });
  const guidance = await where.guide?.finish();
  const { omittedFaults } = where;
  const found = {
    ...hunt.result(),
    ...(guidance && { guidance: [guidance] }),
    ...(omittedFaults && { omittedFaults }),
  };
  if (failure !== undefined && (found.valid !== false || !(failure instanceof HarnessFailure))) {
    throw failure;
  }
  const result = failure === undefined ? found : { ...found, harnessFailure: failure.message };
  if (results?.isKept === true && folder !== undefined) {
    writeWhole(folder, runFiles.results, documentText(result));
    if (guidance !== undefined) writeWhole(folder, runFiles.report, renderHunt(result));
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

/** A job is a list of seeds that one worker runs in order. */
class Hunt implements Batch<readonly number[], HuntCounts> {
  readonly identity: HuntIdentity;
  readonly watch = new Stopwatch();
  readonly #options: Options;
  readonly #where: HuntWorld;
  readonly #seeds: Iterator<number, undefined>;
  #started = 0;
  #counts = noCounts;
  /** Failures, including those that are being shrunk. */
  #found = 0;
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
    this.#reportProgress();
    const { signal } = this.#options;
    // The job is repeated on resume if the shrinking of its failure may have been cut short.
    const isStopped = signal?.aborted === true && counts.failures.length > 0;
    return isStopped || tried.length < seeds.length ? undefined : counts;
  }

  restore(counts: HuntCounts): void {
    this.#counts = sumOf(this.#counts, counts);
    this.#found += counts.failures.length;
  }

  result(): HuntResult {
    const interrupted = this.#options.signal?.aborted === true;
    return resultOf(this.identity, this.#counts, { seconds: this.watch.seconds, interrupted });
  }

  get #isFull(): boolean {
    return this.#found >= this.#options.failuresMax;
  }

  async #count(tried: TestedSeed): Promise<HuntCounts> {
    const counts = countsOf(tried);
    this.#counts = sumOf(this.#counts, counts);
    if (tried.verdict.kind !== 'failed' || this.#isFull) return counts;
    this.#found += 1;
    this.#shrinking += 1;
    this.#reportProgress();
    const failures = [await tried.save((count) => this.#reportProgress(count))];
    this.#shrinking -= 1;
    this.#counts = sumOf(this.#counts, { ...noCounts, failures });
    return { ...counts, failures };
  }

  #reportProgress(tried?: number): void {
    const { runs, virtualSeconds, undecided, coverage } = this.#counts;
    const counters = Object.values(coverage);
    this.#options.onProgress?.({
      runs,
      seconds: this.watch.seconds,
      virtualSeconds,
      undecided,
      failures: this.#found,
      shrinking: this.#shrinking,
      ...(tried === undefined ? {} : { tried }),
      reached: counters.filter((count) => count > 0).length,
      counters: counters.length,
      ...(this.#where.guide && { features: this.#where.guide.features }),
    });
  }
}

/** The counts of one seed, without its failure. */
const countsOf = ({ seed, verdict, virtualSeconds, coverage }: TestedSeed): HuntCounts => ({
  ...noCounts,
  runs: 1,
  idle: verdict.kind === 'idle' ? 1 : 0,
  ...(verdict.kind === 'undecided'
    ? { undecided: 1, undecidedSeeds: [{ seed, reason: verdict.reason }] }
    : {}),
  virtualSeconds,
  coverage,
});
