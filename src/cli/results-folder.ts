/** The default results directory, which must not be a package of the user's. */

import fs from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { printError } from '#packages/core/invocation';
import { storeNames } from '../run/folder/run-files.ts';

const [usual, alternative] = storeNames;

const sources =
  '*.{c,cc,cpp,h,hpp,cs,clj,erl,ex,go,hs,java,kt,js,cjs,mjs,ts,ml,proto,py,rb,rs,scala,swift,zig}';

/** Only deeper down may results include sources, such as the adapter of a packed run. */
function isUsers(path: string): boolean {
  const found = fs.statSync(path, { throwIfNoEntry: false });
  if (!found?.isDirectory()) return found !== undefined;
  const patterns = [sources, `*/${sources}`, '{src,Cargo.toml,go.mod,pom.xml,CMakeLists.txt}'];
  return fs.globSync(patterns, { cwd: path }).length > 0;
}

export const resultsFolder = (base = '.'): string =>
  join(base, isUsers(join(base, usual)) ? alternative : usual);

/** Moves the command's default results directory into `base`. */
export function placeResults(command: Command, base = '.'): void {
  for (const option of command.options) {
    const name = option.attributeName();
    const [first, ...rest] = String(option.defaultValue).split('/');
    if (first !== usual || command.getOptionValueSource(name) !== 'default') continue;
    const folder = resultsFolder(base);
    const value = join(folder, ...rest);
    if (folder.endsWith(alternative) && value !== command.getOptionValue(name))
      printError(
        `note: results are in ${folder}/, because ${join(base, usual)} belongs to your project`,
      );
    command.setOptionValueWithSource(name, value, 'default');
  }
}
