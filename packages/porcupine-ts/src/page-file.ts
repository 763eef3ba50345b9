/** Writes a check's HTML report to the path that the user gave. */

import { accessSync, constants, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { BadInput } from './errors.ts';
import { messageOf } from './unknown-values.ts';

const problem = (file: string, why: string): string =>
  `${file}: the page cannot be written there (${why}). Allowed: a file in a folder that exists and may be written to.`;

/** Throws BadInput if the path is not writable. Call it before a long check. */
export function refuseUnwritable(file: string): void {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found?.isDirectory() === true) throw new BadInput(problem(file, 'it is a folder'));
  try {
    accessSync(found === undefined ? dirname(file) : file, constants.W_OK);
  } catch (error) {
    throw new BadInput(problem(file, messageOf(error)), { cause: error });
  }
}

/** Returns an error message on failure, such as a full disk. */
export function writePage(file: string, page: string): string | undefined {
  try {
    writeFileSync(file, page);
    return undefined;
  } catch (error) {
    // Remove a partly written file, but not one that could not be opened, nor a pipe or device.
    const isPartial =
      (error as NodeJS.ErrnoException).syscall === 'write' && statSync(file).isFile();
    if (isPartial) rmSync(file);
    return problem(file, messageOf(error));
  }
}
