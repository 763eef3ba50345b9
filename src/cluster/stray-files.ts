/**
 * Finds the files that a real node writes outside its data directory, where disk faults do not
 * reach. The search covers its open files, its working directory, and the paths in its arguments
 * and variables, such as TMPDIR. Linux only.
 */

import { lstatSync, readdirSync, readlinkSync, realpathSync, type Stats } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, matchesGlob, resolve } from 'node:path';
import { descendantsOf } from '#packages/process-clock/tree';
import type { NodeCommand } from './machine.ts';
import type { NodePlan } from './plan.ts';

/** For each directory tree, breadth first: a working directory may be a large project. */
const entriesMax = 2000;

const toolDirectories = new Set(['.git', '.cache', 'node_modules', '__pycache__']);

/** The JVM maps its performance counters from a file. */
const neverState = /^\/(?:proc|sys)\/|\/hsperfdata_/;

/** Files and descriptors vanish during the search. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const statOf = (path: string): Stats | undefined => attempt(() => lstatSync(path));

/** Without the standard streams. The mode of a descriptor's link is its access mode. */
const openForWriting = (pid: number): readonly string[] =>
  (attempt(() => readdirSync(`/proc/${pid}/fd`)) ?? []).flatMap((fd) => {
    const link = `/proc/${pid}/fd/${fd}`;
    const isWritable = Number(fd) > 2 && ((statOf(link)?.mode ?? 0) & 0o200) !== 0;
    const path = isWritable ? attempt(() => readlinkSync(link)) : undefined;
    return path?.startsWith('/') ? [path] : [];
  });

/** Stays out of run folders, whose mounts block while their power is off. */
async function filesUnder(root: string): Promise<readonly string[]> {
  const [directories, files] = [[root], [root]];
  for (const directory of directories) {
    const left = entriesMax - directories.length - files.length;
    if (left <= 0) break;
    const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
    const has = (wanted: string): boolean => entries.some(({ name }) => name === wanted);
    if (has('schedule.json') && has('nodes')) continue;
    for (const entry of entries.slice(0, left)) {
      const path = join(directory, entry.name);
      if (entry.isFile()) files.push(path);
      else if (entry.isDirectory() && !toolDirectories.has(entry.name)) directories.push(path);
    }
  }
  return files;
}

export class StrayFiles {
  /** The files that the node wrote while it served, and read when it restarted: its state. */
  readonly recovered = new Set<string>();
  readonly #plan: NodePlan;
  readonly #pid: () => number | undefined;
  readonly #open = new Set<string>();
  readonly #workingDirectories = new Set<string>();
  #command: NodeCommand | undefined;
  /** Earlier changes belong to the start, as a pid file does. */
  #servingSinceMs = Infinity;
  #atCrash: Promise<ReadonlyMap<string, Stats>> | undefined;
  #atRestart: ReadonlyMap<string, Stats> = new Map();

  constructor(plan: NodePlan, pid: () => number | undefined) {
    this.#plan = plan;
    this.#pid = pid;
  }

  /** Ignores what was written until now. */
  settle(): void {
    this.#servingSinceMs = Date.now() + 1;
  }

  /** Call it before the node is killed. */
  noteOpenFiles(): void {
    const pid = this.#pid();
    if (pid === undefined) return;
    for (const member of descendantsOf(pid)) {
      for (const path of openForWriting(member)) this.#open.add(path);
      const cwd = attempt(() => readlinkSync(`/proc/${member}/cwd`));
      if (cwd !== undefined && cwd !== '/') this.#workingDirectories.add(cwd);
    }
  }

  crashed(): void {
    this.#atCrash = this.#changed();
  }

  /** A file that changed while the node was down belongs to another program. */
  async starting(): Promise<void> {
    const files = [...((await this.#atCrash) ?? [])];
    this.#atCrash = undefined;
    this.#atRestart = new Map(
      files.filter(([path, { mtimeMs }]) => statOf(path)?.mtimeMs === mtimeMs),
    );
  }

  /** Under `relatime`, the first read after a write updates the access time. */
  ready(command: NodeCommand): void {
    for (const [path, { atimeMs, birthtimeMs }] of this.#atRestart) {
      const now = statOf(path);
      if (now?.birthtimeMs === birthtimeMs && now.atimeMs > atimeMs) this.recovered.add(path);
    }
    this.#command = command;
    this.noteOpenFiles();
    this.settle();
  }

  /** The files that the node wrote while it served. They may be only logs. */
  async written(): Promise<readonly string[]> {
    this.noteOpenFiles();
    return [...new Set([...this.#atRestart.keys(), ...(await this.#changed()).keys()])];
  }

  async #changed(): Promise<ReadonlyMap<string, Stats>> {
    const { dataDir } = this.#plan;
    const folder = attempt(() => realpathSync(this.#plan.folder)) ?? this.#plan.folder;
    const managed = [folder, resolve(this.#plan.folder)].map((one) => `${dirname(one)}/`);
    const isOutside = (path: string): boolean => !managed.some((one) => path.startsWith(one));
    const { args = [], env = {}, logs } = this.#command ?? {};
    const named = [...args, ...Object.values(env)].flatMap(
      (word = '') => /(?:^|=)(\/[^/].*)/.exec(word)?.[1] ?? [],
    );
    const isLog = (path: string) =>
      logs?.files?.some((one) => path === one || matchesGlob(path, one));
    // Such as `{dir}wal`, where a separator was forgotten.
    const siblings = (attempt(() => readdirSync(folder)) ?? [])
      .filter((name) => name !== basename(dataDir) && name.startsWith(basename(dataDir)))
      .map((name) => join(folder, name));
    const roots = [...this.#workingDirectories, ...named].map((root) => resolve(root));
    const search = async (all: readonly string[]) =>
      (await Promise.all(all.map(filesUnder))).flat();
    const paths = [...this.#open, ...(await search(roots.filter(isOutside)))].filter(isOutside);
    const output = [1, 2].map((fd) => attempt(() => readlinkSync(`/proc/self/fd/${fd}`)));
    const changed = new Map<string, Stats>();
    for (const path of [...paths, ...(await search(siblings))]) {
      const stats = neverState.test(path) || output.includes(path) ? undefined : statOf(path);
      const isRecent =
        stats && stats.mtimeMs > this.#servingSinceMs && stats.mtimeMs <= Date.now() + 1;
      if (isRecent && stats.isFile() && !isLog(path)) changed.set(path, stats);
    }
    return changed;
  }
}
