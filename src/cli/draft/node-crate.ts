/** The crate of a node around a Rust program, or around a library that has its own sockets. */

import { dirname, isAbsolute, join } from 'node:path';
import { parse, stringify } from 'smol-toml';
import { nodeFolder } from '../../adapter/sdk/files.ts';
import { example } from './starter-files.ts';
import { has, listOf, sourceText, type Table, type Tree, tableAt, tableIn } from './toolchain.ts';

/** A dependency of the manifest in `folder`, as the node's manifest must write it. */
function rebased(value: unknown, folder: string): unknown {
  const { path } = tableAt(value);
  const isRelative = typeof path === 'string' && !isAbsolute(path);
  return isRelative ? { ...tableAt(value), path: join('..', folder, path) } : value;
}

/** The node needs them to implement the library's traits, and they are compiled anyway. */
function dependenciesOf(declared: Table, workspace: Table, library: string): Table {
  const entries = Object.entries(declared).flatMap(([name, value]) => {
    const { optional, workspace: inherits, features } = tableAt(value);
    if (optional === true) return [];
    if (inherits !== true) return [[name, rebased(value, library)]];
    const shared = rebased(tableAt(workspace, 'dependencies')[name], '.');
    if (shared === undefined) return [];
    const table = typeof shared === 'string' ? { version: shared } : tableAt(shared);
    return [[name, { ...table, features: [table['features'], features].flatMap(listOf) }]];
  });
  return Object.fromEntries(entries);
}

/** A program cannot be a dependency, so the node compiles its modules. */
function modulesOf(tree: Tree, main: string): string {
  const text = has(tree, main) ? sourceText(tree, main) : '';
  const lines = [...text.matchAll(/^(#\[macro_use\]\s*)?(?:pub )?mod (\w+);/gm)].flatMap(
    ([, macros = '', name = '']) => {
      const file = [`${name}.rs`, `${name}/mod.rs`]
        .map((one) => join(dirname(main), one))
        .find((one) => has(tree, one));
      return file
        ? `${macros}#[path = ${JSON.stringify(join('../..', file))}]\nmod ${name};\n`
        : [];
    },
  );
  if (lines.length > 0)
    return `// If these use items of the program's main.rs, copy those into this file.\n${lines.join('')}`;
  if (text === '') return '';
  return `// Declare as pub what the node needs of it.\n#[allow(dead_code)]\n#[path = ${JSON.stringify(join('../..', main))}]\nmod program;\nuse program::*;\n`;
}

/** Included modules find generated code, such as tonic's, in the OUT_DIR of the node's crate. */
const buildScript = (library: string): string => `// Runs the program's build script in its folder.
mod program {
    include!(${JSON.stringify(join('..', library, 'build.rs'))});

    pub fn run() -> std::process::ExitCode {
        std::process::Termination::report(main())
    }
}

fn main() -> std::process::ExitCode {
    std::env::set_current_dir(${JSON.stringify(join('..', library))}).unwrap();
    program::run()
}
`;

/** Adds the glue's dependencies. One that the project has too gets the features of both. */
function withNeeded(own: Table, needed: Table): Table {
  const merged = Object.entries(needed).map(([name, value]) => {
    const features = [own[name], value].flatMap((one) => listOf(tableAt(one)['features']));
    const table = typeof value === 'string' ? { version: value } : tableAt(value);
    return [name, features.length === 0 ? value : { ...table, features: [...new Set(features)] }];
  });
  return { ...own, ...Object.fromEntries(merged) };
}

/** The name of the crate in `library`, if another crate can depend on it. */
export function libraryName(tree: Tree, library: string): string | undefined {
  const manifest = tableIn(tree, join(library, 'Cargo.toml'), parse);
  const { name } = tableAt(manifest, 'package');
  const isLibrary = 'lib' in manifest || has(tree, join(library, 'src/lib.rs'));
  return typeof name === 'string' && isLibrary ? name : undefined;
}

/**
 * Its files, by their path. The last is the one to fill in. `needed` has the dependencies of the
 * glue.
 */
export function nodeCrate(
  tree: Tree,
  library: string,
  starter: string,
  needed: Table = {},
): Readonly<Record<string, string>> {
  const manifest = tableIn(tree, join(library, 'Cargo.toml'), parse);
  const workspace = tableAt(tableIn(tree, 'Cargo.toml', parse), 'workspace');
  const { edition } = tableAt(manifest, 'package');
  const name = libraryName(tree, library);
  const isLibrary = name !== undefined;
  const generates = !isLibrary && has(tree, join(library, 'build.rs'));
  const text = stringify({
    package: {
      name: nodeFolder,
      version: '0.1.0',
      edition: edition === '2024' ? edition : '2021',
    },
    dependencies: {
      ...withNeeded(dependenciesOf(tableAt(manifest, 'dependencies'), workspace, library), needed),
      ...(isLibrary && { [name]: { path: join('..', library) } }),
    },
    ...(generates && {
      'build-dependencies': dependenciesOf(
        tableAt(manifest, 'build-dependencies'),
        workspace,
        library,
      ),
    }),
    // Optimized for cheaper tests, but with assertions and overflow checks. Debug information for
    // the variables of dependencies only lengthens the first build.
    profile: {
      dev: {
        'opt-level': 1,
        package: {
          '*': { debug: 'line-tables-only' },
          ...(isLibrary && { [name]: { debug: true } }),
        },
      },
    },
    workspace: {},
  });
  const modules = isLibrary ? '' : modulesOf(tree, join(library, 'src/main.rs'));
  return {
    'Cargo.toml': `${text.trimEnd()}\n`,
    ...(has(tree, 'Cargo.lock') && { 'Cargo.lock': sourceText(tree, 'Cargo.lock') }),
    ...(generates && { 'build.rs': buildScript(library) }),
    'src/main.rs': example(`starters/${starter}/main.rs`).replace(
      /(?:^mod dissent\w*;\n)+/m,
      (own) => own + modules,
    ),
  };
}
