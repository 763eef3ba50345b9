/**
 * `results.jsonl` in the folder of a batch: the request, then one line per finished job. A batch
 * that was interrupted or killed resumes from it.
 */

import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { maskOption } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { stamped } from '#packages/core/format';
import { formatFields } from '#packages/core/format-fields';
import { shellWord } from '#packages/core/shell-word';
import { migratedBatchLine, migratedDocument } from '../run/folder/migrate/index.ts';
import { runFiles } from '../run/folder/run-files.ts';
import { replaceFile } from '../run/folder/whole-files.ts';
import { resultsFile } from './file-names.ts';

const headSchema = z.looseObject({
  ...formatFields,
  kind: z.literal('dissent-batch'),
  startedAt: z.string(),
  /** The request. A folder holds the results of only one batch. */
  asked: z.record(z.string(), z.unknown()),
  /** Identifies the code under test. Omitted for built-in algorithms. */
  programDigest: z.string().optional(),
  /** The command line that started the batch. Omitted if it was started through the library. */
  command: z.array(z.string()).optional(),
});
export type BatchHead = z.infer<typeof headSchema>;

const lineSchema = z.strictObject({
  /** The job's name, which is stable when the batch is resumed. */
  job: z.string(),
  /** When it finished, in seconds of the batch's total running time. */
  seconds: z.number(),
  result: z.unknown(),
});

export interface StoredResult<Result> {
  readonly job: string;
  readonly seconds: number;
  readonly result: Result;
}

async function* linesOf(folder: string): AsyncGenerator<unknown> {
  await using file = await open(join(folder, resultsFile));
  for await (const line of file.readLines()) {
    try {
      yield JSON.parse(line);
    } catch {
      // A killed process may leave a partial last line. That job runs again.
    }
  }
}

/** Throws BadInput if the folder has no batch results. */
export async function readHead(folder: string): Promise<BatchHead> {
  const file = join(folder, resultsFile);
  if (!existsSync(file)) {
    throw new BadInput(
      `${file} is missing.\nnext: name the folder of a hunt, a campaign or a comparison, such as store/latest or store/hunt/latest`,
    );
  }
  for await (const first of linesOf(folder)) {
    const head = headSchema.safeParse(migratedDocument(first, file));
    if (head.success) return head.data;
    break;
  }
  throw new BadInput(`${file} does not begin with the header of a batch`);
}

/** Each job once, in order of completion. Skips corrupt lines. */
export async function* storedResults<Result>(
  folder: string,
  schema: z.ZodType<Result>,
): AsyncGenerator<StoredResult<Result>> {
  const seen = new Set<string>();
  for await (const value of linesOf(folder)) {
    const line = lineSchema.safeParse(migratedBatchLine(value)).data;
    const result = schema.safeParse(line?.result);
    if (line === undefined || !result.success || seen.has(line.job)) continue;
    seen.add(line.job);
    yield { ...line, result: result.data };
  }
}

/** Replaces the head, so that the batch continues with another request. Its results stay. */
export function replaceHead(folder: string, head: BatchHead): void {
  const file = join(folder, resultsFile);
  const lines = readFileSync(file, 'utf8').split('\n');
  replaceFile(file, lines.with(0, JSON.stringify(head)).join('\n'));
}

export interface ResultsOptions<Result> {
  readonly folder: string;
  readonly asked: object;
  readonly programDigest?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly schema: z.ZodType<Result>;
  /** Called with problems that do not end the batch, such as a file that cannot be written. */
  readonly onTrouble?: ((message: string) => void) | undefined;
}

/**
 * The files that record the end of a batch. A resumed batch removes them, since it is unfinished
 * until it writes them again.
 */
const endFiles = [runFiles.results, runFiles.report, runFiles.summary, runFiles.junit];

function refuseOther<Result>(head: BatchHead, options: ResultsOptions<Result>): void {
  const { folder, asked, programDigest, onTrouble } = options;
  if (!isDeepStrictEqual(head.asked, asked)) {
    throw new BadInput(
      `${folder} has the results of another batch: ${JSON.stringify(head.asked)}, not ${JSON.stringify(asked)}`,
    );
  }
  if (head.programDigest === programDigest) return;
  if (head.programDigest === undefined) {
    onTrouble?.(
      `warning: ${folder} was stored without the program's version, so its results may be of other code`,
    );
    return;
  }
  throw new BadInput(
    `${folder} has results of another version: the program, its imports or its adapter have changed since (digest ${head.programDigest}, now ${programDigest ?? 'none'}).\n` +
      `next: undo the change to resume, or start again${head.command ? `: npx dissent ${head.command.map(shellWord).join(' ')}` : ''}`,
  );
}

export class ResultsFile<Result> {
  readonly startedAt: string;
  /** The version of all its results. Undefined if that is unknown for some. */
  readonly programDigest: string | undefined;
  readonly #options: ResultsOptions<Result>;
  #isBroken = false;

  private constructor(
    options: ResultsOptions<Result>,
    head: Pick<BatchHead, 'startedAt' | 'programDigest'>,
  ) {
    this.#options = options;
    this.startedAt = head.startedAt;
    this.programDigest = head.programDigest;
  }

  /**
   * Creates or reopens the file. Throws BadInput if it belongs to another batch, or to another
   * version of the program.
   */
  static async open<Result>(options: ResultsOptions<Result>): Promise<ResultsFile<Result>> {
    const { folder, command, programDigest } = options;
    const file = join(folder, resultsFile);
    // In its stored form: without undefined values and credentials.
    const asked = JSON.parse(JSON.stringify(options.asked, maskOption));
    if (existsSync(file)) {
      const head = await readHead(folder);
      refuseOther(head, { ...options, asked });
      const reopened = new ResultsFile(options, head);
      reopened.#write(() => {
        endLastLine(file);
        for (const name of endFiles) rmSync(join(folder, name), { force: true });
      });
      return reopened;
    }
    const startedAt = new Date().toISOString();
    const head = { kind: 'dissent-batch', startedAt, programDigest, asked, command };
    const opened = new ResultsFile(options, head);
    opened.#write(() => {
      mkdirSync(folder, { recursive: true });
      replaceFile(file, `${JSON.stringify(stamped(head))}\n`);
    });
    return opened;
  }

  /** Whether every write so far has succeeded. */
  get isKept(): boolean {
    return !this.#isBroken;
  }

  /** The results from before the batch was resumed. */
  earlier(): AsyncIterable<StoredResult<Result>> | readonly [] {
    const { folder, schema } = this.#options;
    return existsSync(join(folder, resultsFile)) ? storedResults(folder, schema) : [];
  }

  add(line: StoredResult<Result>): void {
    const text = `${JSON.stringify(line)}\n`;
    this.#write(() => appendFileSync(join(this.#options.folder, resultsFile), text));
  }

  #write(write: () => void): void {
    if (this.#isBroken) return;
    try {
      write();
    } catch (error) {
      this.#isBroken = true;
      this.#options.onTrouble?.(`this cannot be resumed later: ${(error as Error).message}`);
    }
  }
}

/** Terminates a partial line that a killed process left, so that new lines do not extend it. */
function endLastLine(file: string): void {
  const fd = openSync(file, 'r');
  const last = Buffer.alloc(1);
  try {
    readSync(fd, last, 0, 1, fstatSync(fd).size - 1);
  } finally {
    closeSync(fd);
  }
  if (last.toString() !== '\n') appendFileSync(file, '\n');
}
