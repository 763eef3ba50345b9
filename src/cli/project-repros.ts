/** The project's folder of repros, which `hunt` fills and `replay` runs. */

import { mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BadInput, messageOf } from '#packages/core/errors';
import { findRepros } from '../batch/replay/find-repros.ts';
import { createFile } from '../run/folder/whole-files.ts';
import { besideAdapter, registerSystemFile } from '../run/spec/system-files.ts';
import { adapterOf } from '../systems/index.ts';
import { resultsFolder } from './results-folder.ts';

/** Throws BadInput if it has no repros, because an empty suite must not pass. */
export async function reproFolderOf(adapter: string): Promise<string> {
  const system = await registerSystemFile(adapter);
  const declared = adapterOf(system)?.repros;
  const folder = besideAdapter(system, declared ?? 'repros');
  if (findRepros(folder).length > 0) return folder;
  const store = resultsFolder(dirname(adapter));
  const how =
    declared === undefined
      ? `copy the *.repro.json files of ${store}/hunt there`
      : '`npx dissent hunt` saves one there for each failure';
  throw new BadInput(
    `there are no repros in ${folder}/.\nnext: ${how}; or name a repro, or a run such as ${store}/latest`,
  );
}

/** The same seed may find another bug after a fix, so an existing repro is never replaced. */
function copyInto(folder: string, repro: string): string {
  const content = readFileSync(repro);
  const name = basename(repro, '.repro.json');
  mkdirSync(folder, { recursive: true });
  for (let count = 1; ; count += 1) {
    const copy = join(folder, `${name}${count === 1 ? '' : `.${count}`}.repro.json`);
    if (createFile(copy, content) || readFileSync(copy).equals(content)) return copy;
  }
}

/**
 * Copies a repro to the folder that its adapter declares, and returns the path to use from now on.
 * A failure to copy is only printed, since it must not replace the hunt's verdict.
 */
export function keepRepro(system: string, repro: string, print: (line: string) => void): string {
  const declared = adapterOf(system)?.repros;
  if (declared === undefined || repro === '') return repro;
  try {
    return copyInto(besideAdapter(system, declared), repro);
  } catch (error) {
    print(`warning: cannot copy ${repro} to ${declared}: ${messageOf(error)}`);
    return repro;
  }
}
