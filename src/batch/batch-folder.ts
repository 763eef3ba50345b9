/**
 * What the commands that run many tests share: a folder that can be resumed, and the result in it.
 */

import type { z } from 'zod';
import { Interrupted } from '#packages/core/errors';
import { createRunFolder } from '../run/folder/folder.ts';
import { programDigestOf, type Tested } from '../run/program-files/digest.ts';
import type { RunOptions } from '../run/run-test.ts';
import { ResultsFile } from './results-file.ts';
import { type Batch, runBatch, Stopwatch } from './run-batch.ts';

export interface BatchResult<Result> {
  /** Where the reports are. */
  readonly folder: string;
  /** What the command prints with `--json`. */
  readonly result: Result;
  readonly exitCode: number;
}

/** Only the fields named in `Needed` have no default. */
export type WithDefaults<Request, Needed extends keyof Request> = Pick<Request, Needed> &
  Partial<Request>;

export interface ResumeOptions {
  /** The folder of an interrupted batch to resume. By default a new one is created in `store`. */
  readonly folder?: string;
  /** The command line, which is stored for `dissent resume`. */
  readonly commandLine?: readonly string[];
}

/**
 * Creates or reopens the folder, and runs the jobs of its batch one at a time. `failure`: the error
 * that ended it early.
 */
export async function runInFolder<Job, Result>(
  { name, request, schema }: { name: string; request: Tested; schema: z.ZodType<Result> },
  { store, words, signal, commandLine, ...options }: RunOptions & ResumeOptions,
  batchIn: (folder: string) => Batch<Job, Result>,
  watch: Stopwatch = new Stopwatch(),
) {
  const folder = options.folder ?? createRunFolder(store, name, new Date());
  const results = await ResultsFile.open({
    folder,
    asked: request,
    programDigest: programDigestOf(request),
    command: commandLine,
    schema,
    onTrouble: (message) => words?.write(`${message}\n`),
  });
  const error = await runBatch(batchIn(folder), { workers: 1, signal, results, watch });
  const failure = error instanceof Interrupted ? undefined : error;
  return { folder, startedAt: results.startedAt, failure };
}
