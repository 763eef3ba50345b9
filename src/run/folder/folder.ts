/** The run folder, which holds everything about one run. */

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { formatFields } from '#packages/core/format-fields';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import type { Results } from '#reports/run/results';
import { describeIssues, parseSpec, type TestSpec } from '../spec/spec.ts';
import { parseJson, readDocument, validated } from './document.ts';
import { migratedDocument } from './migrate/index.ts';
import { runFiles, storeNames } from './run-files.ts';
import { replaceFile } from './whole-files.ts';

/** The command that runs the test of a run folder again. */
export const replayCommand = (folder: string): string =>
  `npx dissent replay ${shellWord(shortPath(folder))}`;

/** Local time to the millisecond, sortable and safe in a file name. */
function timestamp(now: Date): string {
  const pad = (value: number, width = 2) => String(value).padStart(width, '0');
  const day = `${now.getFullYear()}-${pad(now.getMonth() + 1)}-${pad(now.getDate())}`;
  const time = `${pad(now.getHours())}-${pad(now.getMinutes())}-${pad(now.getSeconds())}`;
  return `${day}T${time}.${pad(now.getMilliseconds(), 3)}`;
}

/**
 * Keeps a results directory out of Git, if it is the one that was just `created`. A folder that
 * existed or has another name may hold files that the user commits.
 */
function ignoreNewStore(created: string | undefined): void {
  if (created !== undefined && storeNames.some((name) => name === basename(created)))
    writeFileSync(join(created, '.gitignore'), '*\n');
}

/**
 * Makes `<store>/<name>/<timestamp>/` and points `<store>/latest` at it. Returns the absolute path.
 * Throws BadInput.
 */
export function createRunFolder(store: string, name: string, now: Date): string {
  const parent = resolve(store, name);
  try {
    ignoreNewStore(mkdirSync(parent, { recursive: true }));
    const folder = claim(join(parent, timestamp(now)));
    pointLatest(resolve(store), folder);
    return folder;
  } catch (error) {
    throw new BadInput(
      `cannot make a run folder in ${parent}: ${reasonAgainst(parent) ?? (error as Error).message}.\n` +
        'next: name a writable folder with --out',
      { cause: error },
    );
  }
}

/**
 * Why the folder cannot be created. On a read-only file system, `mkdirSync` misleadingly reports
 * that it does not exist.
 */
function reasonAgainst(folder: string): string | undefined {
  if (!existsSync(folder)) return reasonAgainst(dirname(folder));
  try {
    accessSync(folder, constants.W_OK);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Two runs may start in the same millisecond: the second gets a suffix. */
function claim(base: string): string {
  for (let attempt = 1; ; attempt += 1) {
    const folder = attempt === 1 ? base : `${base}-${attempt}`;
    try {
      mkdirSync(folder);
      return folder;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || attempt === 100) throw error;
    }
  }
}

/**
 * Points `<store>/latest` at a folder, or removes it. The link is replaced atomically. Best effort:
 * some file systems have no symbolic links.
 */
export function pointLatest(store: string, folder: string | undefined): void {
  const fresh = join(store, `.latest-${process.pid}`);
  try {
    rmSync(fresh, { force: true });
    if (folder === undefined) return rmSync(join(store, 'latest'), { force: true });
    symlinkSync(relative(store, folder), fresh);
    renameSync(fresh, join(store, 'latest'));
  } catch {
    rmSync(fresh, { force: true });
  }
}

/**
 * Writes a file of a result atomically. Throws HarnessFailure, which advises `command` to write the
 * file later.
 */
export function writeWhole(
  folder: string,
  file: string,
  content: string,
  command: 'analyze' | 'resume' | 'report' = 'analyze',
): void {
  try {
    replaceFile(join(folder, file), content);
  } catch (error) {
    throw new HarnessFailure(
      `cannot write ${join(folder, file)}: ${(error as Error).message}. Make room there or make it writable, then \`dissent ${command} ${shellWord(folder)}\``,
      { cause: error },
    );
  }
}

/** The field `run` of `test.json`: facts about one run of the test. */
const circumstancesSchema = z.strictObject({
  /** ISO 8601. */
  startedAt: z.string(),
  /** `process.hrtime.bigint()` at time 0 of the history. The nodes' traces use the same clock. */
  originNs: z.number(),
  /** The proxy server that carried the links. */
  proxy: z.string().optional(),
  /** Nodes that were never seen to exchange data with another node. */
  silentNodes: z.array(z.string()).readonly().optional(),
  /** By second of the history: the ms for which the harness's timers were overdue, if any. */
  harnessLag: z.record(z.string(), z.number()).optional(),
  /** Which of an adapter's clients was used. */
  client: z
    .object({
      kind: z.enum(['native', 'key-value']),
      emulated: z.record(z.string(), z.string()),
      prefix: z.string().optional(),
    })
    .optional(),
  /** The version of the installed server. */
  version: z.string().optional(),
  /** Identifies the code under test. Omitted for built-in algorithms, and if it is unknown. */
  programDigest: z.string().optional(),
  /** The initial members of each node group. */
  groups: z.record(z.string(), z.array(z.string()).readonly()).optional(),
  /** The nodes that are known to have written nothing to their disks. */
  neverStored: z.array(z.string()).optional(),
  /** Simulation: a hash of all events. */
  traceHash: z.string().optional(),
  /** Simulated programs: whether a node is a native program. */
  isNative: z.boolean().optional(),
  /** Simulated programs: why some messages are not decoded. */
  messageNotes: z.array(z.string()).readonly().optional(),
  /** Simulation: the option `core` of `simulate`; by default `all`. */
  core: z.enum(['all', 'some']).optional(),
  /**
   * The run may pass without evidence for each invariant and checker. Only the migration sets it.
   */
  claimsAreOptional: z.literal(true).optional(),
});
/** What `test.json` records about one run besides its test, such as when it started. */
export type Circumstances = z.infer<typeof circumstancesSchema>;

export interface RecordedTest {
  readonly spec: TestSpec;
  readonly circumstances: Circumstances;
}

/** Writes `test.json`: enough to run the test again, and to read what this run recorded. */
export function writeTest(folder: string, { spec, circumstances }: RecordedTest): void {
  writeWhole(folder, runFiles.spec, documentText({ ...spec, run: circumstances }));
}

/** Reads `test.json`. Throws BadInput when the folder is not a run folder. */
export function readTest(folder: string): RecordedTest {
  const file = join(folder, runFiles.spec);
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') {
      throw new BadInput(
        `${folder} is a file, not a run folder.\nnext: if \`dissent store pack\` wrote it, \`dissent store unpack ${shellWord(folder)}\` makes a run folder of it`,
      );
    }
    throw new BadInput(
      `${folder} is not a run folder: cannot read ${file} (${(error as Error).message}).\n` +
        'next: name a folder such as store/raft-register/<time>; the runs of a comparison are in its folder, at runs/<round>/<time>, ' +
        'those of a campaign at real/<run>/<time>',
    );
  }
  const value = migratedDocument(parseJson(text, file), file);
  const {
    run,
    formatVersion: _format,
    dissentVersion: _writer,
    ...spec
  } = z
    .looseObject({ run: z.unknown(), ...formatFields })
    .catch({ run: undefined })
    .parse(value);
  const circumstances = validated(circumstancesSchema, run, `${file}, run`);
  return { spec: withOwnFiles(folder, parseSpec(spec, file)), circumstances };
}

/** A run that was packed on another machine has the user's files in its folder. */
function withOwnFiles(folder: string, spec: TestSpec): TestSpec {
  const { systemFile, workloadFile, faultFiles } = spec;
  const found = (path: string): string => {
    const own = join(folder, path);
    return existsSync(own) ? relative('.', own) : path;
  };
  return {
    ...spec,
    ...(systemFile === undefined ? {} : { systemFile: found(systemFile) }),
    ...(workloadFile === undefined ? {} : { workloadFile: found(workloadFile) }),
    ...(faultFiles === undefined ? {} : { faultFiles: faultFiles.map(found) }),
  };
}

/**
 * Only enough to reject a foreign or corrupt file; the rest is trusted to be as `analyze` wrote it.
 */
const resultsSchema = z.looseObject({
  valid: z.union([z.boolean(), z.literal('unknown')]),
  exitCode: z.number(),
  reasons: z.array(z.string()),
  system: z.string(),
  workload: z.string(),
  counts: z.looseObject({}),
  checkers: z.record(z.string(), z.looseObject({})),
  latency: z.looseObject({}),
  availability: z.looseObject({}),
  faults: z.array(z.looseObject({})),
  leader: z.looseObject({}),
  cost: z.looseObject({}),
});

/**
 * `results.json` as written, or undefined when the run was never analyzed. Throws BadInput when it
 * is something else.
 */
export function readResults(folder: string): Results | undefined {
  const file = join(folder, runFiles.results);
  if (!existsSync(file)) return undefined;
  const value = readDocument(file);
  const parsed = resultsSchema.safeParse(value);
  if (parsed.success) return value as Results;
  throw new BadInput(
    `${describeIssues(parsed.error, value, file)}\nnext: run \`dissent analyze ${shellWord(folder)}\``,
  );
}
