/** Resolves the paths of `logs.files`. */

import { dirname, resolve } from 'node:path';
import { shown } from '#packages/core/shape';
import { Mistake } from './mistakes.ts';
import type { At, System } from './system.ts';

export class LogFiles {
  readonly #system: System;
  readonly #owners = new Map<string, string>();

  constructor(system: System) {
    this.#system = system;
  }

  /**
   * Files in the data directory are read in `backingDir`, if there is one: a read through the
   * fault-injecting file system would block during a power loss.
   */
  of(at: At, cwd = '.', backingDir = at.dir): readonly string[] {
    const given: unknown = this.#system.logs?.files?.(at) ?? [];
    if (!Array.isArray(given) || given.some((file) => typeof file !== 'string'))
      throw new Mistake(`${shown(given)}; it has to be a list of paths`);
    return given.map((file: string) => {
      if (dirname(file).includes('*')) throw new Mistake(`${file}: only a file's name may have *`);
      const path = resolve(cwd, file);
      const owner = this.#owners.get(path) ?? at.node;
      if (owner !== at.node)
        throw new Mistake(`${file} for both ${owner} and ${at.node}; each node needs its own file`);
      this.#owners.set(path, owner);
      return path.startsWith(`${at.dir}/`) ? resolve(backingDir + path.slice(at.dir.length)) : path;
    });
  }
}
