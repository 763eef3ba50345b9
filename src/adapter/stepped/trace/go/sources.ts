/**
 * Generates the sources of a traced Go program: the tested code with probes, which are calls of the
 * tracer, and the glue with the tracer itself.
 */

import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { atStartOf, type Edits, editedFiles } from '../../../../sim/runtime/go/overlay/edits.ts';
import type { Files } from '../../../go/overlay.ts';
import type { GoPackage } from '../../../go/packages.ts';
import { type GoEnvironment, go, type Invocation, isDownloaded } from '../../../go/toolchain.ts';
import { packagePath, packageText, sdkFileNames } from '../../../sdk/files.ts';

/** The files of sdk/go that only a traced build has. */
export const tracerNames: readonly string[] = ['dissent_trace.go', 'dissent_state.go'];

const hooks: Edits = {
  'dissent.go': [
    [/^func \(io \*IO\) step\(.*isLast bool\) \{/m, '$& defer dissentStep(io, isLast)();'],
    [/line := steppedEffects\b/, 'fields = dissentEffect(kind, fields); $&'],
  ],
  'dissent_lab.go': [atStartOf('(n *labNode) apply', 'dissentReceive(message)')],
  'dissent_lab_service.go': [atStartOf('(n *labService) report', 'dissentReceive(message)')],
};

/**
 * Returns the tracer's files, and the main package's glue with calls of the tracer added, by path.
 */
export function tracerFiles({ Dir = '', GoFiles = [] }: GoPackage): Files {
  const glue = editedFiles(
    Object.fromEntries(Object.entries(hooks).filter(([name]) => GoFiles.includes(name))),
    (name) => readFileSync(join(Dir, name), 'utf8'),
    () => new Error('the glue is old or edited; `dissent init` updates it'),
  );
  const tracer = tracerNames.map((name) => [name, packageText(`sdk/go/${name}`)] as const);
  return new Map([...glue, ...tracer].map(([name, text]) => [join(Dir, name), text]));
}

/**
 * Matches the dependencies that are traced. Others, such as codecs and loggers, would cost time and
 * explain nothing.
 */
const consensusLibrary = /raft|paxos|consensus/i;
const labFramework = /^(labrpc|labgob|tester1)$/;

/**
 * Whether a package gets probes: it belongs to the project or to a consensus library, and not to
 * the framework of MIT's lab.
 */
export function isTraced(
  { Standard, Dir, Module }: GoPackage,
  environment: GoEnvironment,
): boolean {
  if (Standard || Dir === undefined || labFramework.test(basename(Dir))) return false;
  const isVendored = Module !== undefined && Module.Dir === undefined;
  return (
    !(isVendored || isDownloaded(Dir, environment)) || consensusLibrary.test(Module?.Path ?? '')
  );
}

/**
 * The declarations of the probes. They use syntax that every Go release accepts, since a module of
 * the lab may declare Go 1.15.
 */
const probes = Object.entries({
  dissentBlock: 'int',
  dissentChange: 'int',
  dissentReturn: '',
  dissentSend: 'int, interface{}, interface{}',
})
  .map(([name, parameters]) => `//go:linkname ${name} main.${name}\nfunc ${name}(${parameters})\n`)
  .join('');

/**
 * Returns the sources of these packages with probes, by import path and file name. It skips the
 * glue, and the files that are `overlaid` already.
 */
export async function instrumentedFiles(
  packages: readonly GoPackage[],
  overlaid: Files,
  invocation: Invocation,
): Promise<Files> {
  const sources = packages
    .flatMap(({ ImportPath, Dir = '', GoFiles = [] }) =>
      GoFiles.map((name) => ({ name, key: join(ImportPath, name), path: join(Dir, name) })),
    )
    .filter(({ name, path }) => !sdkFileNames.includes(name) && !overlaid.has(path));
  const output = await go(['run', '.', ...sources.map(({ path }) => path)], {
    ...invocation,
    cwd: packagePath('sdk/go-instrument'),
    // The project's flags and workspace must not apply to this tool. GOFLAGS gets a harmless value,
    // because Go would ignore an empty one.
    env: { ...invocation.env, GOFLAGS: '-buildvcs=false', GO111MODULE: 'off' },
  });
  const texts: Record<string, string> = JSON.parse(output);
  const files = new Map<string, string>();
  for (const { key, path } of sources) if (texts[path]) files.set(key, texts[path]);
  for (const { ImportPath, Name } of packages.filter((one) => one.Name !== 'main'))
    files.set(
      join(ImportPath, 'dissent_probes.go'),
      `package ${Name}\nimport _ "unsafe"\n${probes}`,
    );
  return files;
}
