/** Prepares a stored test for a replay: decides which adapter or program it tests, and loads it. */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { maskOptions } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { noteOldGlueOfBinary } from '../../../adapter/sdk/notice.ts';
import { refuseUnthrottleable } from '../../../run/load/node-cpu.ts';
import { withDefaults } from '../../../run/spec/build-spec.ts';
import { concealed } from '../../../run/spec/credentials.ts';
import { loadParts } from '../../../run/spec/parts.ts';
import { withWorkBudget } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { prepareSystemFile } from '../../../run/spec/system-files.ts';
import { pathInTest } from '../../../run/spec/user-module.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { algorithmOf, systems } from '../../../systems/index.ts';
import { ambiguousFiles, isResultsFolder, repositoryOf } from './project-files.ts';
import { type Repro, readRepro } from './repro.ts';

/** What a replay may change in a stored test. */
export interface Overrides {
  /** The caller applies it. */
  readonly world?: TestSpec['world'];
  readonly nodeCpu?: NonNullable<TestSpec['nodeCpu']>;
  readonly diskProfile?: NonNullable<TestSpec['diskProfile']>;
  readonly regions?: NonNullable<TestSpec['regions']>;
  /** Added to the environment of every node. */
  readonly env?: NonNullable<TestSpec['env']>;
  /** Replace the recorded options of the same names. */
  readonly systemOptions?: TestSpec['systemOptions'];
  readonly adapter?: string;
  /** The program of a Maelstrom test. */
  readonly bin?: string;
}

/** The adapter, or the program of a Maelstrom test. */
export const testedFile = ({ system, systemFile, systemOptions }: TestSpec): string | undefined =>
  system === 'maelstrom' ? String(systemOptions['bin']) : systemFile;

async function withAdapter(spec: TestSpec, source: string, adapter?: string): Promise<TestSpec> {
  if (spec.systemFile === undefined) {
    if (adapter === undefined) return spec;
    throw new BadInput(`--adapter: ${source} tests ${spec.system}, which has no adapter file`);
  }
  const systemFile = pathInTest(adapter ?? spec.systemFile);
  const next = 'next: name the adapter with --adapter';
  if (adapter === undefined && !existsSync(systemFile)) {
    throw new BadInput(
      `${source}: cannot load the system ${systemFile}: there is no such file.\n${next}`,
    );
  }
  const system = await prepareSystemFile(systemFile);
  // A state machine's file defines several systems.
  if (systems.get(spec.system)?.file === systemFile) return { ...spec, systemFile };
  if (adapter !== undefined) return { ...spec, system, systemFile };
  throw new BadInput(
    `${source} tests "${spec.system}", but ${systemFile} defines "${system}".\n${next}`,
  );
}

/** Registers the test's custom parts. Throws BadInput that names `source`. */
export async function loadStoredTest(
  stored: TestSpec,
  source: string,
  overrides: Overrides,
): Promise<TestSpec> {
  if (overrides.bin !== undefined && stored.system !== 'maelstrom') {
    throw new BadInput(`--bin: ${source} tests ${stored.system}, not a Maelstrom program`);
  }
  await loadParts({ ...stored, systemFile: undefined });
  refuseUnthrottleable({
    ...stored,
    nodeCpu: overrides.nodeCpu,
    ...pickFields(overrides, ['world']),
  });
  const systemOptions = {
    ...stored.systemOptions,
    ...concealed(stored.system, overrides.systemOptions ?? {}),
    ...pickFields(overrides, ['bin']),
  };
  if (stored.system === 'maelstrom') noteOldGlueOfBinary(systemOptions.bin);
  const spec = await withAdapter({ ...stored, systemOptions }, source, overrides.adapter);
  const { env, world = spec.world } = overrides;
  if (env !== undefined && !worldKindOf({ world }).hasHosts && algorithmOf(spec.system)) {
    throw new BadInput(`--env is for programs: simulated ${spec.system} nodes have no environment`);
  }
  return {
    ...withWorkBudget(withDefaults(spec, source)),
    ...(env && { env: { ...spec.env, ...env } }),
    ...pickFields(overrides, ['diskProfile', 'regions', 'nodeCpu']),
  };
}

/**
 * A repro must not pass with the files of another clone or project. `isReplaced`: the user has
 * named the file to test.
 */
function refuseOtherProject(
  { spec, projectPaths }: Repro,
  path: string,
  isReplaced: boolean,
): void {
  const [file, folder] = [testedFile(spec), realpathSync(dirname(path))];
  // Repros of earlier releases have always followed the working directory.
  if (projectPaths === undefined || isResultsFolder(folder)) return;
  const [own, other] = [repositoryOf(folder), file && repositoryOf(file)];
  const flag = spec.systemFile === undefined ? '--bin' : '--adapter';
  const isTested = (recorded: string): boolean =>
    resolve(own ?? '', recorded) === resolve(file ?? '');
  const mistaken =
    own &&
    !isResultsFolder(folder) &&
    ambiguousFiles(own, folder, projectPaths).find((one) => !isReplaced || !isTested(one.recorded));
  if (mistaken) {
    const option = isTested(mistaken.recorded) ? `, or name the file to test with ${flag}` : '';
    throw new BadInput(
      `${path} was recorded with ${mistaken.recorded}, but is nearer to ${mistaken.nearer}.\n` +
        `next: move the repro into its project${option}`,
    );
  }
  if (isReplaced || !own || !file || !other || !existsSync(file)) return;
  if (!relative(own, other).startsWith('..')) return;
  throw new BadInput(
    `${path} is in ${own}, but would test ${resolve(file)} of another repository.\n` +
      `next: build or restore that file in this repository, or name one with ${flag}`,
  );
}

/** Throws BadInput for a repro that cannot be run. */
export async function loadRepro(path: string, overrides: Overrides): Promise<Repro> {
  const repro = readRepro(path);
  refuseOtherProject(repro, path, (overrides.adapter ?? overrides.bin) !== undefined);
  return { ...repro, spec: await loadStoredTest(repro.spec, path, overrides) };
}

/**
 * A stored test keeps its options, because a new default may only hide its bug. But that default
 * may also be the fix, so the difference is named.
 */
function optionsNote({ system, systemFile, systemOptions }: TestSpec): string {
  if (systemFile === undefined) return '';
  const defaults = systems.get(system)?.options.safeParse({}).data ?? {};
  const changed = Object.entries(maskOptions({ ...defaults })).filter(
    ([name, value]) => !isDeepStrictEqual(value, systemOptions[name]),
  );
  if (changed.length === 0) return '';
  const used = changed.map(([name]) => `${name}=${JSON.stringify(systemOptions[name])}`);
  const flag = `--system-options ${shellWord(JSON.stringify(Object.fromEntries(changed)))}`;
  return ` with ${used.join(', ')}; for its current defaults, use ${flag}`;
}

export function testedLine(spec: TestSpec): string | undefined {
  const file = testedFile(spec);
  return file && `Testing ${shortPath(resolve(file))}${optionsNote(spec)}`;
}

/** An absolute path in an adapter leads to the same build from every clone. */
export function otherCloneWarning(
  { systemFile }: TestSpec,
  host: Repro['host'],
): string | undefined {
  const own = systemFile && repositoryOf(systemFile);
  if (!own) return undefined;
  const foreign = Object.keys(host?.files ?? {}).find((file) => {
    const root = repositoryOf(file);
    if (root === undefined || realpathSync(root) === realpathSync(own)) return false;
    return existsSync(join(root, relative(own, systemFile)));
  });
  return (
    foreign &&
    `Warning: the nodes use ${foreign} of another clone. Make the paths in ${systemFile} relative.`
  );
}
