/**
 * Loads a mutant into a process: `DISSENT_MUTANT=R01 node --import ./test/mutants/preload.ts ...`.
 * Through `NODE_OPTIONS` it also reaches child processes and worker threads. Without the variable
 * it does nothing.
 *
 * `DISSENT_MUTANT_MARKS` names a file that gets a line per mutated module, as proof that the mutant
 * ran. `DISSENT_MUTANT_ROOT` names another checkout to mutate.
 */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { type LoadFnOutput, type ModuleHooks, registerHooks } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { mutantNamed } from './catalogue/index.ts';
import { applyEdits, filesOf, type Mutant } from './mutant.ts';

const root = process.env['DISSENT_MUTANT_ROOT'] ?? fileURLToPath(new URL('../..', import.meta.url));

/** Another checkout may be of a release that has the algorithms in other folders. */
function pathOf(file: string): string {
  const builtin = file.replace(/^study\/algorithms\//, 'src/builtin/consensus/');
  const earliest = builtin.replace(/^src\/builtin\/(consensus|node)\//, 'src/$1/');
  return join(root, [file, builtin].find((one) => existsSync(join(root, one))) ?? earliest);
}

function textOf({ source }: LoadFnOutput): string {
  if (typeof source === 'string') return source;
  if (source === undefined || source === null) throw new Error('a module without a text');
  return Buffer.from(source as Uint8Array).toString('utf8');
}

/**
 * Mutates modules as they load, until the returned hooks are deregistered. Throws MutantRotten
 * immediately if an edit does not apply.
 */
export function plant(mutant: Mutant, marks?: string): ModuleHooks {
  const files = new Map(filesOf(mutant).map((file) => [pathToFileURL(pathOf(file)).href, file]));
  // Validate eagerly, or an outdated edit in a file that is never loaded would go unnoticed.
  for (const file of files.values()) {
    applyEdits(mutant, file, readFileSync(pathOf(file), 'utf8'));
  }
  return registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const file = files.get(url.split('?')[0] ?? url);
      if (file === undefined) return loaded;
      const source = applyEdits(mutant, file, textOf(loaded));
      if (marks !== undefined) appendFileSync(marks, `${mutant.id} ${process.pid} ${file}\n`);
      return { ...loaded, source };
    },
  });
}

const id = process.env['DISSENT_MUTANT'];
if (id !== undefined && id !== '') {
  plant(mutantNamed(id), process.env['DISSENT_MUTANT_MARKS']);
}
