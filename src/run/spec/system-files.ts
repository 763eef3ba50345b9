/** Loads a user's system from a module or a YAML file. */

import { existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { buildOnce, forgetBuild } from '../../adapter/build.ts';
import { describedSystem } from '../../adapter/described.ts';
import { noteOldGlue } from '../../adapter/sdk/notice.ts';
import { readAdapterYaml } from '../../adapter/yaml/read.ts';
import {
  adapterOf,
  addExported,
  addMachine,
  addMaelstrom,
  addStepped,
  systems,
} from '../../systems/index.ts';
import { defaultExport, pathInTest } from './user-module.ts';

/** Whether this name of a system is a path, such as `./mine.ts`. */
const isSystemFile = (text: string): boolean => /\.(?:[cm]?[jt]s|ya?ml)$/i.test(text);

/** Registers the system in a file and returns its name, but builds nothing. Throws BadInput. */
export async function registerSystemFile(path: string): Promise<string> {
  const file = pathInTest(path);
  if (!/\.ya?ml$/i.test(path))
    return addExported(await defaultExport(path, 'the system', 'write-a-system.md'), file).name;
  const value = readAdapterYaml(path);
  if ('stepped' in Object(value)) return addStepped(value, path, file).name;
  if ('maelstrom' in Object(value)) return addMaelstrom(value, path, file).name;
  return addExported(describedSystem(value, path), file).name;
}

/**
 * Registers the system in a file, runs its `build` once per process, and returns its name. For
 * anything that starts nodes.
 */
export async function prepareSystemFile(path: string): Promise<string> {
  const name = await registerSystemFile(path);
  noteOldGlue(path);
  const adapter = adapterOf(name);
  if (adapter !== undefined) await buildOnce(adapter, path, systems.get(name)?.buildVariables);
  return name;
}

/**
 * Registers the adapter or state machine in a file, relative to the working directory, and runs its
 * `build`. Returns the name of its system.
 *
 * Throws BadInput for a file without one, and for a failed build.
 */
export function loadSystemFile(path: string): Promise<string> {
  forgetBuild(path);
  return prepareSystemFile(path);
}

/** A path in a system's adapter, made relative to the working directory. */
export const besideAdapter = (system: string, path: string): string =>
  pathInTest(resolve(dirname(systems.get(system)?.file ?? '.'), path)) || '.';

/**
 * Registers the state machine in a file. Returns the name of the system in which `algorithm`
 * replicates it. Throws BadInput.
 */
export async function loadMachineFile(path: string, algorithm: string): Promise<string> {
  const value = await defaultExport(path, 'the machine', 'state-machine.md');
  const made = addMachine(value, pathInTest(path));
  const found = made.find((system) => system.algorithm === algorithm);
  if (found !== undefined) return found.name;
  const allowed = made.map((system) => system.algorithm).join(', ');
  throw new BadInput(`--machine ${path}: ${algorithm} replicates no machine; allowed: ${allowed}`);
}

/**
 * The name of a system, with its options. A file such as `./mine.ts` is loaded first. Throws
 * BadInput for a missing file, or one of another type.
 */
export async function systemNamed(given: string, load = prepareSystemFile): Promise<string> {
  // An option of a known system may name a script too: `maelstrom:bin=./node.js`.
  const bare = given.replace(/:[\w-]+=.*/s, '');
  if (systems.has(bare)) return given;
  const file = isSystemFile(bare) && !existsSync(given) ? bare : given;
  if (isSystemFile(file)) {
    if (existsSync(file)) return (await load(file)) + given.slice(file.length);
    throw new BadInput(
      `cannot load the system ${file}: there is no such file.\nnext: \`npx dissent init\``,
    );
  }
  // Anything else is a name, perhaps with options (`raft:reads=lease`), or the folder of a stored
  // run.
  if (statSync(given, { throwIfNoEntry: false })?.isFile() !== true) return given;
  throw new BadInput(
    `${given} is no system: an adapter is a .yaml, .ts or .js file.\nnext: see docs/write-a-system.md`,
  );
}
