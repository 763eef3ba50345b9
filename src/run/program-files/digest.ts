/**
 * Identifies the version of what is tested, so that results of different code are never added up.
 * The digest depends only on the contents of files, so it is the same in every clone of a project.
 */

import { hash } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { isExecutable } from '#packages/core/executable';
import { withoutUndefined } from '#packages/core/fields';
import { findServer, serverOption } from '../../adapter/server.ts';
import type { System } from '../../adapter/system.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import { beginningOf } from '../folder/beginning.ts';
import type { TestRequest } from '../spec/build-spec.ts';
import { subjectOf } from '../spec/subjects.ts';
import { namesIn, pathsNamedBy, statOf } from './adapter-files.ts';
import { hashOf } from './file-hash.ts';
import { isScript, withImports } from './imports.ts';
import { isSource, projectSources, sourcesBelow } from './sources.ts';

/** The parts of a test or of a batch's request that name code. */
export type Tested = {
  readonly [Field in 'system' | 'systemOptions' | 'workloadFile' | 'faultFiles' | 'check']?:
    | TestRequest[Field]
    | undefined;
} & { readonly systems?: readonly string[] };

interface Files {
  /** The files whose imports count too. */
  readonly entries: readonly string[];
  readonly sources: readonly string[];
}

const configuration = /\.(?:jsonc?|ya?ml|toml|xml|conf|cfg|ini|properties)$/;

const hasShebang = (path: string): boolean => beginningOf(path, 2) === '#!';

const isBinary = (path: string): boolean =>
  /\.(?:jar|wasm|so)$/.test(path) ||
  (!isSource(path) && !configuration.test(path) && isExecutable(path) && !hasShebang(path));

/** Other files that a command names, such as logs, may be written by the test. */
const isInput = (path: string): boolean =>
  statOf(path)?.isFile() === true &&
  (isSource(path) || configuration.test(path) || isExecutable(path) || isBinary(path));

const stringsIn = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : Object.values(Object(value)).flatMap(stringsIn);

/** The files that options or commands name. They are relative to one of `folders`. */
const inputsIn = (value: unknown, folders: readonly string[]): string[] =>
  stringsIn(value)
    .flatMap((text) => [text, ...namesIn(text)])
    .flatMap((name) => folders.map((folder) => resolve(folder, name)))
    .filter(isInput);

function isBuilt({ build, go }: Partial<System>): boolean {
  const goPackage = typeof go === 'string' ? go : go?.package;
  return build !== undefined || goPackage?.startsWith('.') === true;
}

/**
 * A built program is identified by its sources, because a build may embed its time or its path, and
 * each shard builds for itself.
 */
function adapterFiles(file: string, adapter: Partial<System>): Files {
  const named = pathsNamedBy(file).filter(isInput);
  if (isBuilt(adapter))
    return {
      entries: [file, ...named.filter((one) => !isBinary(one))],
      sources: projectSources(file),
    };
  // Only the imports of JavaScript are followed completely, and a binary has none.
  const isComplete =
    adapter.server !== undefined || named.some((one) => isScript(one) || isBinary(one));
  return { entries: [file, ...named], sources: isComplete ? [] : projectSources(file) };
}

function systemFiles(subject: string, shared: Tested['systemOptions']): Files {
  const { system, systemOptions } = subjectOf(subject);
  const options = { ...shared, ...systemOptions };
  const file = systems.get(system)?.file;
  const adapter: Partial<System> = adapterOf(system) ?? {};
  const { server } = adapter;
  const installed = server && !options[serverOption(server)] ? findServer(server) : undefined;
  const own = file !== undefined && statOf(file) ? adapterFiles(resolve(file), adapter) : undefined;
  return {
    entries: [...(own?.entries ?? []), ...inputsIn(options, ['.', dirname(file ?? '.')])],
    sources: [own?.sources ?? [], installed ?? []].flat(),
  };
}

/**
 * The digest of the systems' programs and adapters, of the custom workload, faults and checker, and
 * of what they import. The systems must be registered. Undefined for built-in algorithms without
 * custom parts, whose version is Dissent's.
 */
export function programDigestOf(tested: Tested): string | undefined {
  const { system = [], systems: others = [], systemOptions } = tested;
  const bySystem = [system, others].flat().map((one) => systemFiles(one, systemOptions));
  const { files, packages } = withImports([
    ...bySystem.flatMap(({ entries }) => entries),
    ...inputsIn([tested.workloadFile, tested.faultFiles, tested.check], ['.']),
  ]);
  const all = [
    ...files,
    ...bySystem.flatMap(({ sources }) => sources),
    ...[...packages].flatMap((folder) => sourcesBelow(folder, true)),
  ];
  if (all.length === 0) return undefined;
  return hash('sha256', [...new Set(all)].map(hashOf).sort().join()).slice(0, 16);
}

/** The field in which a result records the digest. */
export const programDigestField = (tested: Tested): { readonly programDigest?: string } =>
  withoutUndefined({ programDigest: programDigestOf(tested) });
