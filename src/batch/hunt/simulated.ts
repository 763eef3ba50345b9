/** The world of a simulated hunt: worker threads generate, run and check the tests, and shrink and explain the failures. */

import { join } from 'node:path';
import { Undecided } from '#packages/core/errors';
import type { HuntFailure } from '../formats/hunt-result.ts';
import { Pool } from '../pool.ts';
import { omittedKinds } from './generate/declared.ts';
import { isGo } from './generate/program.ts';
import { CorpusFolder } from './guided/corpus-folder.ts';
import { Guide, type GuideOptions } from './guided/guide.ts';
import type { Attempt, HuntJob, HuntResponses, Origin } from './jobs.ts';
import { orReason, saveFailure } from './repro/save-failure.ts';
import type { HuntLimits, HuntWorld } from './run-hunt.ts';
import type { HuntSubject } from './subject.ts';

export interface SimulatedSettings {
  /** Worker threads. Default: one per core. */
  readonly workers: number;
  /** Whether to mutate the tests that reach something new, instead of generating every test from its seed. */
  readonly guided?: boolean | undefined;
  /** The folder in which a guided hunt finds the tests of earlier hunts, and stores its own. Implies `guided`. */
  readonly corpus?: string | undefined;
}

type Request = <Job extends HuntJob>(job: Job) => Promise<HuntResponses[Job['kind']]>;

/**
 * Jobs grow as a hunt goes on, because the result of each takes a kilobyte and a hunt may last all night. The size depends only on the
 * number of seeds, because a resumed hunt must create the same jobs.
 */
const seedsPerJob = (before: number): number => Math.min(256, 4 + Math.floor(before / 200));

/** Small jobs give the search its feedback sooner. */
const guidedSeedsPerJob = (before: number): number => Math.min(16, seedsPerJob(before));

/** Rejects with Undecided for a program that cannot be simulated. */
export async function openSimulated(
  subject: HuntSubject,
  options: HuntLimits & SimulatedSettings,
): Promise<HuntWorld & AsyncDisposable> {
  const { workers, seed, signal } = options;
  await using resources = new AsyncDisposableStack();
  const program = new URL(import.meta.resolve('#src/batch/hunt/worker'));
  const pool = resources.use(new Pool<HuntJob, unknown>(program, workers, subject));
  const request = ((job) => pool.run(job)) as Request;
  const guide = guideOf(subject, options, (tests) => request({ kind: 'guided', tests }));
  // In a worker thread, so that the hunt reuses its simulation process.
  await unlessAborted(request({ kind: 'verify', seed }), signal);
  const usualSize = guide === undefined ? seedsPerJob : guidedSeedsPerJob;
  const opened = resources.move();
  return {
    world: 'sim',
    workers,
    omittedFaults: omittedKinds(subject, 'sim'),
    // A test of a Go or native server takes seconds, which the rest of a job would add to the time budget and to a failure's report.
    seedsPerJob: isGo(subject) || subject.isNative ? () => 1 : usualSize,
    guide,
    async attempt(seeds) {
      const attempts = await (guide?.attempt(seeds) ?? request({ kind: 'attempt', seeds }));
      return attempts.map((one) => ({ ...one, save: () => save(one, subject, request, options) }));
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

function guideOf(
  subject: HuntSubject,
  { guided, corpus, workers, onTrouble = () => undefined }: HuntLimits & SimulatedSettings,
  run: GuideOptions['run'],
): Guide | undefined {
  if (guided !== true && corpus === undefined) return undefined;
  const folder = corpus === undefined ? undefined : new CorpusFolder(corpus, subject, onTrouble);
  const stored = folder?.load(subject.systemFile) ?? [];
  return new Guide({ subject, workers, folder, stored, run });
}

/** Rejects only with Undecided, if the failure does not repeat in a fresh simulation process. */
async function save(
  { seed, spec, verdict }: Attempt & Origin,
  { system }: HuntSubject,
  request: Request,
  { out, shrinkBudgetMs, signal }: HuntLimits,
): Promise<HuntFailure> {
  if (verdict.kind !== 'failed') throw new TypeError('only a failure can be saved');
  const shrink = (budgetMs: number) => request({ kind: 'shrink', seed, spec, budgetMs });
  const verified = shrink(0);
  await verified.catch((error: unknown) => error instanceof Undecided && Promise.reject(error));
  const original = await orReason(verified);
  if (typeof original !== 'string') {
    return saveFailure(join(out, `${system}-${seed}`), {
      original,
      shrink: () => unlessAborted(shrink(shrinkBudgetMs), signal),
      explain: (repro, command) =>
        unlessAborted(request({ kind: 'explain', repro, command }), signal),
    });
  }
  const again = spec === undefined ? `--seed ${seed} --runs 1` : 'the same options and corpus';
  const trouble = `${original}: there is no repro file, but the hunt finds it again with ${again}`;
  const { by, name: invariant, explanation } = verdict;
  const size = { faults: 0, operations: 0, shrinkSeconds: 0 };
  return { seed, by, invariant, explanation, ...size, repro: '', trouble };
}

/** Resolves with undefined as soon as the signal is aborted. */
async function unlessAborted<T>(
  response: Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T | undefined> {
  const aborted = Promise.withResolvers<undefined>();
  const abort = (): void => aborted.resolve(undefined);
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort);
  return Promise.race([response, aborted.promise]).finally(() =>
    signal?.removeEventListener('abort', abort),
  );
}
