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
import { known } from '../../../run/spec/known.ts';
import { loadParts } from '../../../run/spec/parts.ts';
import { whyForbidden } from '../../../run/spec/possible-faults.ts';
import { withWorkBudget } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { prepareSystemFile } from '../../../run/spec/system-files.ts';
import { pathInTest } from '../../../run/spec/user-module.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { algorithmOf, systems } from '../../../systems/index.ts';
import {
  ambiguousFiles,
  isResultsFolder,
  type ProjectPaths,
  repositoryOf,
} from './project-files.ts';
import { type Repro, readRepro } from './repro.ts';

/** What a replay may change in a stored test. */
export interface Overrides {
  /**
   * The world of the replay. It is used here only to validate the other overrides; the caller
   * applies it.
   */
  readonly world?: TestSpec['world'];
  readonly nodeCpu?: NonNullable<TestSpec['nodeCpu']>;
  readonly diskProfile?: NonNullable<TestSpec['diskProfile']>;
  readonly regions?: NonNullable<TestSpec['regions']>;
  /** Variables to add to the environment of every node. */
  readonly env?: NonNullable<TestSpec['env']>;
  /** Options that replace the recorded ones of the same names. */
  readonly systemOptions?: TestSpec['systemOptions'];
  readonly adapter?: string;
  /** The program of a Maelstrom test. */
  readonly bin?: string;
}

/** Returns the path of the file under test: the adapter, or the program of a Maelstrom test. */
export const testedFile = ({ system, systemFile, systemOptions }: TestSpec): string | undefined =>
  system === 'maelstrom' ? String(systemOptions['bin']) : systemFile;

/** Loads and builds `adapter`, or else the recorded one, and returns the test of its system. */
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
  // A state machine's file defines several systems, so the recorded one is kept if this file
  // defines it.
  if (systems.get(spec.system)?.file === systemFile) return { ...spec, systemFile };
  if (adapter !== undefined) return { ...spec, system, systemFile };
  throw new BadInput(
    `${source} tests "${spec.system}", but ${systemFile} defines "${system}".\n${next}`,
  );
}

/**
 * Applies the adapter's current `excludeFaults`. Throws BadInput if the schedule has an excluded
 * fault. Otherwise it removes the excluded kinds from those that variations of the test's episode
 * may inject.
 */
function withinExclusions(spec: TestSpec, source: string): TestSpec {
  const { schedule, episode, systemOptions } = spec;
  const system = known(systems, 'system', spec.system);
  const whyNot = (kind: string) => whyForbidden(kind, system, systemOptions);
  const reason = schedule.map(({ fault }) => whyNot(fault.kind)).find(Boolean);
  if (reason !== undefined) {
    throw new BadInput(
      `${source} no longer applies: ${reason}.\nnext: delete it, or remove that fault from \`excludeFaults\``,
    );
  }
  if (episode === undefined) return spec;
  return {
    ...spec,
    episode: { ...episode, faults: episode.faults.filter((kind) => !whyNot(kind)) },
  };
}

/**
 * Loads the test's adapter, workload and faults, and returns it with the overrides and with
 * defaults for newer options. Throws BadInput that names `source`.
 */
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
    ...withinExclusions(withWorkBudget(withDefaults(spec, source)), source),
    ...(env && { env: { ...spec.env, ...env } }),
    ...pickFields(overrides, ['diskProfile', 'regions', 'nodeCpu']),
  };
}

/** A repro that has been moved from its hunt's results into a repository. */
interface CommittedRepro {
  readonly path: string;
  readonly folder: string;
  /** The root of the repository. */
  readonly root: string;
  readonly spec: TestSpec;
  readonly projectPaths: ProjectPaths;
}

/**
 * Returns where the repro is committed. Returns undefined if it is still in a results folder, or in
 * no repository.
 */
function asCommitted({ spec, projectPaths }: Repro, path: string): CommittedRepro | undefined {
  const folder = realpathSync(dirname(path));
  if (projectPaths === undefined || isResultsFolder(folder)) return undefined;
  const root = repositoryOf(folder);
  return root === undefined ? undefined : { path, folder, root, spec, projectPaths };
}

/** Returns the flag with which the user can name another file to test. */
const flagOf = ({ systemFile }: TestSpec): string =>
  systemFile === undefined ? '--bin' : '--adapter';

/**
 * Throws BadInput if another file with a recorded file's name is nearer to the repro, as in a copy
 * of a project. `isReplaced` says that the user has named the file to test, which is then not in
 * doubt.
 */
function refuseAmbiguousFiles(
  { path, folder, root, spec, projectPaths }: CommittedRepro,
  isReplaced: boolean,
): void {
  for (const { recorded, nearer } of ambiguousFiles(root, folder, projectPaths)) {
    const isTested = resolve(root, recorded) === resolve(testedFile(spec) ?? '');
    if (isTested && isReplaced) continue;
    const option = isTested ? `, or name the file to test with ${flagOf(spec)}` : '';
    throw new BadInput(
      `${path} was recorded with ${recorded}, but is nearer to ${nearer}.\n` +
        `next: move the repro into its project${option}`,
    );
  }
}

/** Throws BadInput if the file under test is in a repository outside that of the repro. */
function refuseOtherRepository({ path, root, spec }: CommittedRepro): void {
  const file = testedFile(spec);
  if (!file || !existsSync(file)) return;
  const rootOfFile = repositoryOf(file);
  if (rootOfFile === undefined || !relative(root, rootOfFile).startsWith('..')) return;
  throw new BadInput(
    `${path} is in ${root}, but would test ${resolve(file)} of another repository.\n` +
      `next: build or restore that file in this repository, or name one with ${flagOf(spec)}`,
  );
}

/**
 * Reads a repro and loads its test. Throws BadInput if it cannot be run, or if it might test the
 * files of another clone or project, which could give a false pass.
 */
export async function loadRepro(path: string, overrides: Overrides): Promise<Repro> {
  const repro = readRepro(path);
  const committed = asCommitted(repro, path);
  if (committed !== undefined) {
    const isReplaced = (overrides.adapter ?? overrides.bin) !== undefined;
    refuseAmbiguousFiles(committed, isReplaced);
    if (!isReplaced) refuseOtherRepository(committed);
  }
  return { ...repro, spec: await loadStoredTest(repro.spec, path, overrides) };
}

/**
 * Names the stored options that differ from the adapter's current defaults, or returns ''. A replay
 * keeps the stored options, because a new default may only hide the bug. The user is told, because
 * it may also be the fix.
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

/** Returns the line that names the file under test, or undefined for a shipped system. */
export function testedLine(spec: TestSpec): string | undefined {
  const file = testedFile(spec);
  return file && `Testing ${shortPath(resolve(file))}${optionsNote(spec)}`;
}

/**
 * Returns a warning if the nodes used a file in another clone of the adapter's repository, as
 * happens when an adapter has an absolute path.
 */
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
