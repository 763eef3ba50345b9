/** Compares stored runs, without running anything. */

import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { createRunFolder, readTest, writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { workloadNameFor } from '../../run/spec/known.ts';
import { folderPart, namesOf } from '../../run/spec/subjects.ts';
import { systems as known } from '../../systems/index.ts';
import { linksTo } from './command.ts';
import type { Compared } from './comparison.ts';
import { concludeAgain } from './conclude-again.ts';

const isRun = (folder: string): boolean => existsSync(join(folder, runFiles.spec));

/** The newest run under a name in the store. Run folders are named by their time. */
function newestIn(folder: string): string | undefined {
  if (!existsSync(folder)) return undefined;
  const runs = readdirSync(folder).map((name) => join(folder, name));
  return runs.filter(isRun).toSorted().at(-1);
}

/**
 * The folder that is meant by a path, by `latest` or by a name in the store; undefined where there
 * is none.
 */
export function storedRun(text: string, store: string): string | undefined {
  const places = [text, join(store, text)];
  const found = places.find(isRun) ?? places.map(newestIn).find((run) => run !== undefined);
  return found === undefined ? undefined : realpathSync(found);
}

/** Whether these are stored runs and not systems. Throws BadInput for both together. */
export function areStored(names: readonly string[], store: string): boolean {
  const isStored = (name: string): boolean =>
    !known.has(name.replace(/:.*/, '')) &&
    (name.includes('/') || storedRun(name, store) !== undefined);
  const stored = names.filter(isStored);
  if (stored.length === 0 || stored.length === names.length) return stored.length > 0;
  const others = names.filter((name) => !stored.includes(name));
  throw new BadInput(
    `${stored.join(', ')}: a stored run, but not ${others.join(', ')}; compare takes either systems or stored runs`,
  );
}

interface StoredOptions {
  readonly store: string;
  /** Where the comparison is written; by default the store. */
  readonly out?: string;
  readonly outageThresholdMs?: number | undefined;
}

/** Throws BadInput for runs that cannot be compared. */
export async function compareStored(
  runs: readonly string[],
  { store, out = store, outageThresholdMs }: StoredOptions,
): Promise<Compared> {
  const folders = runs.map((run) => {
    const folder = storedRun(run, store);
    if (folder === undefined)
      throw new BadInput(
        `${run} is no folder of a run, and no name in ${store}.\nnext: see \`dissent store\``,
      );
    return folder;
  });
  if (folders.length < 2 || new Set(folders).size !== folders.length) {
    throw new BadInput(`compare needs two or more different runs, got: ${runs.join(' ')}`);
  }
  const specs = folders.map((folder) => readTest(folder).spec);
  const workloads = new Set(
    specs.map(({ workload }) => workloadNameFor(specs[0]?.system ?? '', workload)),
  );
  if (workloads.size > 1) {
    throw new BadInput(
      `runs of different workloads cannot be compared: ${[...workloads].join(', ')}`,
    );
  }
  const times = new Set(specs.map(({ time }) => time));
  if (times.size > 1) {
    throw new BadInput(
      `runs of different length cannot be compared: ${specs.map(({ time }, i) => `${runs[i]} has ${time} s`).join(', ')}.\n` +
        'next: run them with the same --time',
    );
  }
  const systems = namesOf(specs);
  const name = `compare-${systems.map(folderPart).join('-')}`.slice(0, 120);
  const folder = createRunFolder(out, name, new Date());
  writeWhole(folder, runFiles.schedule, `${JSON.stringify(specs[0]?.schedule ?? [], null, 2)}\n`);
  for (const [i, run] of folders.entries()) {
    const parent = linksTo(folder, systems[i] ?? '');
    mkdirSync(parent, { recursive: true });
    // Relative to the real path: the store itself may be a link.
    symlinkSync(relative(realpathSync(parent), run), join(parent, basename(run)));
  }
  return concludeAgain(folder, { checks: false, outageThresholdMs, stored: { systems, runs } });
}
