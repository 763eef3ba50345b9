/** Loads custom faults. A file's default export is a fault or an array of faults. */

import { addFault } from '#nemesis/index';
import { addCommandFault, isCommandFault } from './command-fault.ts';
import { defaultExport, pathInTest } from './user-module.ts';

/**
 * Registers custom faults from files, relative to the working directory, or from `name=command`.
 * Returns their kinds.
 *
 * Throws BadInput for a file without a fault.
 */
export async function loadFaultFiles(paths: readonly string[]): Promise<readonly string[]> {
  const kinds: string[] = [];
  for (const path of paths) {
    if (isCommandFault(path)) {
      kinds.push(addCommandFault(path));
      continue;
    }
    const value = await defaultExport(path, 'the fault', 'write-a-fault.md');
    for (const one of Array.isArray(value) ? value : [value]) {
      kinds.push(addFault(one, path).kind);
    }
  }
  return kinds;
}

/**
 * Returns a custom fault as `test.json` stores it: a command as it is, and a file by its relative
 * path.
 */
export const faultInTest = (given: string): string =>
  isCommandFault(given) ? given : pathInTest(given);
