/** The entry points and scripts of a Python project. */

import { basename, dirname, join, relative } from 'node:path';
import { environmentOf, manifest, manifestIn } from './python-environment.ts';
import { type WebProject, webServerFor } from './python-web.ts';
import {
  type Candidate,
  has,
  isAuxiliary,
  listOf,
  readToml,
  sourceText,
  type Table,
  type Toolchain,
  type Tree,
  tableAt,
} from './toolchain.ts';

const projectOf = (tree: Tree, folder: string): string =>
  folder === '.' || has(tree, join(folder, manifest)) ? folder : projectOf(tree, dirname(folder));

const metadataOf = (fields: Table): Table => ({
  ...tableAt(fields, 'tool', 'poetry'),
  ...tableAt(fields, 'project'),
});

/** The folders of top-level packages, as each build backend declares them, and the usual ones. */
function sourceFolders(fields: Table): readonly string[] {
  const at = (...path: readonly string[]): Table => tableAt(fields, 'tool', ...path);
  const declared = [
    ...listOf(at('poetry')['packages']).map((one) => tableAt(one)['from']),
    ...Object.entries(at('setuptools', 'package-dir')).map(([name, folder]) =>
      name === '' ? folder : dirname(String(folder)),
    ),
    ...listOf(at('setuptools', 'packages', 'find')['where']),
    ...listOf(at('hatch', 'build', 'targets', 'wheel')['packages']).map((one) =>
      dirname(String(one)),
    ),
    at('uv', 'build-backend')['module-root'],
  ];
  return [...declared.filter((one) => typeof one === 'string'), '.', 'src'];
}

/** `base`: the folder of its top-level package. */
function launched(tree: Tree, source: string, base: string, args: readonly string[]): Candidate {
  const { interpreter, build } = environmentOf(
    tree,
    projectOf(tree, dirname(source)),
    sourceText(tree, source),
  );
  return {
    source,
    words: [interpreter, ...args],
    python: ['env', `PYTHONPATH=${base}`, interpreter],
    build,
    // The sources take precedence over an installed copy, which may be stale.
    env: { PYTHONPATH: base === '.' ? '{home}' : `{home}/${base}` },
  };
}

const baseOf = (tree: Tree, folder: string): string =>
  folder !== '.' && has(tree, join(folder, '__init__.py')) ? baseOf(tree, dirname(folder)) : folder;

const moduleOf = (source: string, base: string): string =>
  relative(base, source)
    .replace(/(?:\/__main__)?\.py$/, '')
    .replaceAll('/', '.');

function webApplication(tree: Tree, source: string, project: WebProject): Candidate | undefined {
  const text = sourceText(tree, source);
  const [top = ''] = source.split('/');
  // A package needs no __init__.py.
  const importsFromRoot = text.includes(`from ${top}.`) || /^from \./m.test(text);
  const packageBase = baseOf(tree, dirname(source));
  const base = packageBase === dirname(source) && importsFromRoot ? '.' : packageBase;
  const server = webServerFor(moduleOf(source, base), text, project);
  return server && { ...launched(tree, source, base, server.words), args: server.args };
}

/** A module of a package needs `-m` for its relative imports. */
function scriptAt(tree: Tree, source: string): Candidate {
  const base = baseOf(tree, dirname(source));
  if (base === dirname(source))
    return launched(tree, source, has(tree, 'src') ? 'src' : '.', [source]);
  return launched(tree, source, base, ['-m', moduleOf(source, base)]);
}

/** `reference`: such as `kv.server:main`. */
function entryPoint(
  tree: Tree,
  bases: readonly string[],
  reference: unknown,
): readonly Candidate[] {
  const [, module, name] = /^([\w.]+) *: *([\w.]+)/.exec(String(reference)) ?? [];
  if (module === undefined) return [];
  const path = module.replaceAll('.', '/');
  const code = `import sys, ${module} as m; sys.exit(m.${name}())`;
  return bases.flatMap((base) =>
    [join(base, `${path}.py`), join(base, path, '__init__.py')]
      .filter((source) => has(tree, source))
      .map((source) => ({ ...launched(tree, source, base, ['-c', code]), isDeclared: true })),
  );
}

function entryPoints(tree: Tree, project: string): readonly Candidate[] {
  const fields = manifestIn(join(tree.root, project));
  const bases = [...new Set(sourceFolders(fields).map((one) => join(project, one, '.')))];
  return Object.values(tableAt(metadataOf(fields), 'scripts'))
    .filter((one) => typeof one === 'string')
    .flatMap((one) => entryPoint(tree, bases, one));
}

/** Strings such as `"kv = kv.server:main"`, since only running the file would tell for certain. */
function setupEntryPoints(tree: Tree): readonly Candidate[] {
  const text = has(tree, 'setup.py') ? sourceText(tree, 'setup.py') : '';
  return [...text.matchAll(/['"][\w.-]+ *= *([\w.]+:[\w.]+)['"]/g)].flatMap(([, reference]) =>
    entryPoint(tree, sourceFolders({}), reference),
  );
}

const isScript = (tree: Tree, file: string): boolean =>
  /^(?:__main__|main|run(?:_\w+)?)\.py$/.test(basename(file)) ||
  /^if\b.*['"]__main__['"]|^\w.*(?:sys\.argv|parse_args\()/m.test(sourceText(tree, file));

const manifests = [manifest, 'setup.py', 'requirements.txt'];

export const python: Toolchain = {
  manifests,
  placeholder: { words: ['python3', 'server.py'] },
  inspect(tree) {
    const project = metadataOf(has(tree, manifest) ? readToml(join(tree.root, manifest)) : {});
    const declared = tree.files
      .filter((file) => basename(file) === manifest)
      .flatMap((file) => entryPoints(tree, dirname(file)))
      .concat(setupEntryPoints(tree));
    const dependencies = tree.files
      .filter((file) => manifests.includes(basename(file)))
      .map((file) => sourceText(tree, file))
      .join('\n');
    const sources = tree.files.filter((file) =>
      /^(?!setup\.py|(?:conf)?test).*(?<!_test)\.py$/.test(basename(file)),
    );
    const calls = (name: string): boolean =>
      sources
        .filter((file) => !isAuxiliary(file))
        .some((file) => new RegExp(`(?<!def )\\b${name}\\(`).test(sourceText(tree, file)));
    const scripts = sources
      .filter((file) => !declared.some(({ source }) => source === file))
      .flatMap(
        (file) =>
          webApplication(tree, file, { dependencies, calls }) ??
          (isScript(tree, file) ? scriptAt(tree, file) : []),
      );
    return { name: project['name'], candidates: [...declared, ...scripts] };
  },
};
