/** Picks the history file in a folder: the preferred format of the newest run. */

import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { BadInput } from '../errors.ts';

/** The files to read in order, and a message about the choice, if there was one. */
export interface Chosen {
  readonly files: readonly string[];
  readonly message?: string;
}

/** Histories of Jepsen, Maelstrom and Dissent, those with times first. */
const histories = [
  /^history\.jsonl(?:\.gz|\.zst)?$/,
  /^history\.edn(?:\.gz|\.zst)?$/,
  /^history\.(?:ndjson|json|csv)(?:\.gz|\.zst)?$/,
  /^history\.txt(?:\.gz|\.zst)?$/,
  /^jepsen\.log(?:\.gz|\.zst)?$/,
];

/** The deepest layout of a results directory is comparison/time/runs/test/time. */
const maxDepth = 5;

interface Run {
  readonly files: readonly string[];
  readonly at: string;
}

/** A run's time as `20260203T100000`, from its folder name or else the file's mtime. */
function timeOf(folder: string, file: string): string {
  const digits = basename(folder).replaceAll(/[-:]/g, '');
  const named = /^\d{8}T\d{6}/.exec(digits)?.[0];
  return named ?? statSync(file).mtime.toISOString().replaceAll(/[-:]/g, '').slice(0, 15);
}

function filesOf(folder: string, names: readonly string[]): readonly string[] {
  const name = histories.flatMap((pattern) => names.filter((one) => pattern.test(one)))[0];
  if (name !== undefined) return [join(folder, name)];
  // etcd's robustness tests write what each client did into a folder of its own.
  return names
    .filter((one) => /^client-\d+$/.test(one))
    .map((client) => join(folder, client, 'operations.json'))
    .filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === true);
}

/** Links such as `latest` point to runs that are found anyway. */
function runsIn(folder: string, depth: number): readonly Run[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  const files = filesOf(
    folder,
    entries.map(({ name }) => name),
  );
  const [first] = files;
  if (first !== undefined) return [{ files, at: timeOf(folder, first) }];
  if (depth === maxDepth) return [];
  return entries
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => runsIn(join(folder, name), depth + 1));
}

/** The file itself, or the history files in a folder. Throws BadInput if a folder has none. */
export function historyIn(path: string): Chosen {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return { files: [path] };
  const runs = runsIn(path, 0);
  const newest = runs.reduce<Run | undefined>(
    (best, run) => (best === undefined || run.at > best.at ? run : best),
    undefined,
  );
  const [first] = newest?.files ?? [];
  if (newest === undefined || first === undefined) {
    throw new BadInput(
      `cannot read ${JSON.stringify(path)}: it is a directory without a history in it. Give a file, or a run of Jepsen, Maelstrom or Dissent with its history.edn, history.jsonl or history.txt. Sweeps, failovers and hunts of Dissent keep no histories: give the folder of a test.`,
    );
  }
  const more = newest.files.length > 1 ? ` and ${newest.files.length - 1} more like it` : '';
  const among = runs.length > 1 ? `, the newest of ${runs.length} runs` : '';
  return { files: newest.files, message: `${path} is a folder: read ${first}${more}${among}` };
}
