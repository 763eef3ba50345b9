/** Files and directories of a simulated machine. The real file system shows through, read-only, wherever nothing was written. */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { refuse } from '../kernel/escapes.ts';
import { outside, running } from '../kernel/running.ts';
import { Contents } from './file.ts';

export class File {
  modifiedMs = 0;
  readonly #realPath: string | undefined;
  #contents: Contents | undefined;

  constructor(realPath?: string) {
    this.#realPath = realPath;
  }

  get contents(): Contents {
    const path = this.#realPath;
    this.#contents ??= new Contents(
      path === undefined ? undefined : outside(() => readFileSync(path)),
    );
    return this.#contents;
  }
}

export type Inode = File | Directory;

/** They describe the real machine and change by themselves. Programs cope without them, because macOS has neither. */
const absent = new Set(['/proc', '/sys']);

export class Directory {
  modifiedMs = 0;
  /** An undefined entry hides a real file. */
  readonly #entries = new Map<string, Inode | undefined>();
  readonly #realPath: string | undefined;

  constructor(realPath?: string) {
    this.#realPath = realPath;
  }

  get(name: string): Inode | undefined {
    if (this.#realPath !== undefined && !this.#entries.has(name)) {
      this.#entries.set(name, fromRealPath(join(this.#realPath, name)));
    }
    return this.#entries.get(name);
  }

  set(name: string, inode: Inode | undefined): void {
    this.#entries.set(name, inode);
  }

  /** Sorted. */
  names(): string[] {
    const path = this.#realPath;
    const real = path === undefined ? [] : outside(() => readdirSync(path));
    const all = new Set([...real, ...this.#entries.keys()]);
    return [...all].filter((name) => this.get(name) !== undefined).sort();
  }
}

function fromRealPath(path: string): Inode | undefined {
  if (path.startsWith('/dev/')) refuse(`the file ${path}`);
  if (absent.has(path)) {
    running.process?.simulation.notice(`${path} does not exist in a simulation`);
    return undefined;
  }
  const stats = outside(() => statSync(path, { throwIfNoEntry: false }));
  if (stats?.isDirectory()) return new Directory(path);
  if (!stats?.isFile()) return undefined;
  if (running.process) running.process.simulation.hasOpenedRealFile = true;
  return new File(path);
}
