/** Our executables are stored in a module, but Linux loads code only from files. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';

/** The file exists only during `load`, which throws or returns undefined if it fails. */
export function loadCode<T>(base64: string, load: (file: string) => T | undefined): T {
  const parents = [tmpdir(), '/dev/shm', homedir()];
  for (const parent of parents) {
    let folder: string | undefined;
    try {
      folder = mkdtempSync(join(parent, 'dissent-shim-'));
      const file = join(folder, 'dissent-shim');
      writeFileSync(file, base64, { encoding: 'base64', mode: 0o700 });
      const loaded = load(file);
      if (loaded !== undefined) return loaded;
    } catch {
      // The folder is read-only, or mounted `noexec`.
    } finally {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    }
  }
  throw new HarnessFailure(`cannot execute a file in ${parents.join(', ')}`);
}
