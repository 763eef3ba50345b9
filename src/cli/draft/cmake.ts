/** The executables and Redis modules of a CMake project. */

import { basename, dirname, join } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
import { lineOf } from './text.ts';
import { type Candidate, output, sourceText, type Toolchain, type Tree } from './toolchain.ts';

const manifest = 'CMakeLists.txt';

interface Call {
  readonly file: string;
  readonly name: string;
  readonly args: readonly string[];
}

/** Variables that refer to each other could otherwise grow exponentially. */
const maxValueLength = 4096;

/** With the variables that `set` and `project` have defined. Conditions are not evaluated. */
function callsIn(tree: Tree, file: string, variables: Map<string, string>): Call[] {
  const text = sourceText(tree, file).replace(/#.*/g, '');
  return [...text.matchAll(/^[ \t]*(\w+)[ \t]*\(([^()]*)\)/gm)].map(([, word = '', given = '']) => {
    const expanded = given.replace(/\$\{(\w+)\}/g, (all, one) => variables.get(one) ?? all);
    const [name, args] = [
      word.toLowerCase(),
      (expanded.match(/""|[^\s"]+/g) ?? []).map((one) => one.replace('""', '')),
    ];
    const [first = '', ...rest] = args;
    if (name === 'set') variables.set(first, rest.join(' ').slice(0, maxValueLength));
    if (name === 'project') variables.set('PROJECT_NAME', first.slice(0, maxValueLength));
    if (name === 'project' && file === manifest) variables.set('CMAKE_PROJECT_NAME', first);
    return { file, name, args };
  });
}

/** `types`: the build types that the project may impose. */
function programOf(
  target: string,
  file: string,
  types: readonly string[],
  kind: 'RUNTIME' | 'LIBRARY' = 'RUNTIME',
): Omit<Candidate, 'source'> {
  // Only the setting for a build type overrides the project's own output directory.
  const directories = [...new Set(['DEBUG', ...types])].map(
    (type) => `-DCMAKE_${kind}_OUTPUT_DIRECTORY_${type}="$PWD"/${output}/bin`,
  );
  const configure = `cmake -S . -B ${output} -DCMAKE_BUILD_TYPE=Debug ${directories.join(' ')}`;
  const binary = join(output, 'bin', file);
  return {
    words: [binary],
    build: `rm -f ${shellWord(binary)} && ${configure} && cmake --build ${output} -j 4 --target ${shellWord(target)}`,
  };
}

function candidatesOf(
  tree: Tree,
  { file, name, args: [target = '', ...sources] }: Call,
  properties: readonly string[],
  types: readonly string[],
): readonly Candidate[] {
  if (!/^[\w.+-]+$/.test(target) || /^(?:IMPORTED|ALIAS)$/.test(sources[0] ?? '')) return [];
  const property = (key: string): string | undefined =>
    properties.find((_, i) => properties[i - 1] === key);
  const sourceWith = (entryPoint: RegExp): string | undefined =>
    sources
      .map((one) => join(dirname(file), one))
      .find((one) => tree.files.includes(one) && entryPoint.test(sourceText(tree, one)));
  const outputName = property('OUTPUT_NAME') ?? target;
  if (name === 'add_executable') {
    const source = sourceWith(/\bmain\s*\(/);
    const isTest = sources.some((one) => /(?:^|\/)tests?\//.test(one));
    return isTest
      ? []
      : [{ source: source ?? file, name: target, ...programOf(target, outputName, types) }];
  }
  const isLoadable = /^(?:MODULE|SHARED)$/.test(sources[0] ?? '');
  const source = isLoadable ? sourceWith(/\bRedisModule_OnLoad\s*\(/) : undefined;
  if (source === undefined) return [];
  const library = `${property('PREFIX') ?? 'lib'}${outputName}${property('SUFFIX') ?? '.so'}`;
  const { build } = programOf(target, library, types, 'LIBRARY');
  // Redis enters its data directory before it loads modules.
  const args = `--bind {client.host} --port {client.port} --protected-mode no --dir {dir} --loadmodule {home}/${lineOf([join(output, 'bin', library)])}`;
  return [{ source, name: target, words: ['redis-server'], args, build, protocol: 'redis' }];
}

export const cmake: Toolchain = {
  manifests: [manifest],
  placeholder: programOf('server', 'server', []),
  inspect(tree) {
    const variables = new Map<string, string>();
    const calls = [
      ...callsIn(tree, manifest, variables),
      ...tree.files
        .filter((file) => file !== manifest && basename(file) === manifest)
        .filter((file) => !/(?:^|\/)(?:(?:third|3rd).?party|extern(?:al)?|_?deps)\//i.test(file))
        .flatMap((file) => callsIn(tree, file, new Map(variables))),
    ];
    const argsOf = (name: string, first: string) =>
      calls.filter((one) => one.name === name && one.args[0] === first).map(({ args }) => args);
    const types = argsOf('set', 'CMAKE_BUILD_TYPE').flatMap(
      ([, type = '']) => /^\w+$/.exec(type.toUpperCase())?.[0] ?? [],
    );
    const candidates = calls
      .filter(({ name }) => /^add_(?:executable|library)$/.test(name))
      .flatMap((call) =>
        candidatesOf(tree, call, argsOf('set_target_properties', call.args[0] ?? '').flat(), types),
      );
    return { name: variables.get('CMAKE_PROJECT_NAME'), candidates };
  },
};
