/** Lists the repro files below a folder. */

import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { runFiles } from '../../run/folder/run-files.ts';

/** Larger JSON files are repros only if their names say so. */
const renamedBytesMax = 2 ** 24;

/** A repro that was renamed to `lost-write.json` must not drop out of the suite. */
function isRenamedRepro(path: string): boolean {
  if (!/\.json$/i.test(path) || !existsSync(path)) return false;
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > renamedBytesMax) return false;
  // A repro in UTF-16 matches without its zero bytes, so that the replay refuses it by name.
  return /"kind":\s*"dissent-repro"/.test(readFileSync(path, 'latin1').replaceAll('\0', ''));
}

/** Sorted by path. It includes what cannot be read, so that the replay names it. */
export function findRepros(path: string, seen = new Set<string>()): readonly string[] {
  try {
    if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
      return /[./]repro\.json$/i.test(path) || isRenamedRepro(path) ? [path] : [];
    }
    if (seen.has(realpathSync(path))) return [];
    seen.add(realpathSync(path));
    const names = readdirSync(path).sort();
    const isRun = names.includes(runFiles.spec) && names.includes(runFiles.schedule);
    return names
      .filter((name) => !name.startsWith('.') && name !== 'node_modules')
      .filter((name) => !isRun || name.endsWith('repro.json'))
      .flatMap((name) => findRepros(join(path, name), seen));
  } catch {
    return [path];
  }
}
