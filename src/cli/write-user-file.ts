/** Writes a file that the user has named. */

import { lstatSync, writeFileSync } from 'node:fs';
import { BadInput } from '#packages/core/errors';
import { replaceFile } from '../run/folder/whole-files.ts';

/** Throws BadInput when the file cannot be written. */
export function writeUserFile(file: string, text: string): void {
  try {
    // A link, a pipe or a device such as /dev/stdout must stay what it is.
    const isPlain = lstatSync(file, { throwIfNoEntry: false })?.isFile() ?? true;
    (isPlain ? replaceFile : writeFileSync)(file, text);
  } catch (error) {
    throw new BadInput(`cannot write ${file}: ${String(error)}`, { cause: error });
  }
}
