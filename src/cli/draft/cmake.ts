/** The executables of a CMake project. */

import { basename, dirname, join } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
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
    const [name, args] = [word.toLowerCase(), [...(expanded.match(/[^\s"]+/g) ?? [])]];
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
): Omit<Candidate, 'source'> {
  // Only the setting for a build type overrides the project's own output directory.
  const directories = [...new Set(['DEBUG', ...types])].map(
    (type) => `-DCMAKE_RUNTIME_OUTPUT_DIRECTORY_${type}="$PWD"/${output}/bin`,
  );
  const configure = `cmake -S . -B ${output} -DCMAKE_BUILD_TYPE=Debug ${directories.join(' ')}`;
  const binary = join(output, 'bin', file);
  return {
    words: [binary],
    build: `rm -f ${shellWord(binary)} && ${configure} && cmake --build ${output} -j 4 --target ${shellWord(target)}`,
  };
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
    const candidates = calls.flatMap(({ file, name, args: [target = '', ...sources] }) => {
      const isBuilt = /^[\w.+-]+$/.test(target) && !/^(?:IMPORTED|ALIAS)$/.test(sources[0] ?? '');
      if (name !== 'add_executable' || !isBuilt) return [];
      const properties = argsOf('set_target_properties', target).flat();
      const renamed = properties.find((_, i) => properties[i - 1] === 'OUTPUT_NAME');
      const paths = sources
        .map((one) => join(dirname(file), one))
        .filter((one) => tree.files.includes(one));
      const source = paths.find((one) => /\bmain\s*\(/.test(sourceText(tree, one))) ?? file;
      return { source, name: target, ...programOf(target, renamed ?? target, types) };
    });
    return { name: variables.get('CMAKE_PROJECT_NAME'), candidates };
  },
};
