/** The entry points and scripts of a Python project. */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type Candidate,
  readToml,
  sourceText,
  type Toolchain,
  type Tree,
  tableAt,
} from './toolchain.ts';

const has = ({ root }: Tree, file: string): boolean => existsSync(join(root, file));

/** `base`: the folder of its top-level package. */
function launched(tree: Tree, source: string, base: string, args: readonly string[]): Candidate {
  const usesUv = has(tree, 'uv.lock');
  const environment = usesUv
    ? '.venv'
    : ['.venv', 'venv'].find((one) => has(tree, `${one}/pyvenv.cfg`));
  const interpreter = environment === undefined ? 'python3' : `${environment}/bin/python`;
  return {
    source,
    words: [interpreter, ...args],
    python: ['env', `PYTHONPATH=${base}`, interpreter],
    build: usesUv ? 'uv sync --inexact' : undefined,
    // The sources take precedence over an installed copy, which may be stale.
    env: { PYTHONPATH: base === '.' ? '{home}' : `{home}/${base}` },
  };
}

const baseOf = (tree: Tree, folder: string): string =>
  folder !== '.' && has(tree, join(folder, '__init__.py')) ? baseOf(tree, dirname(folder)) : folder;

/** A module of a package needs `-m` for its relative imports. */
function scriptAt(tree: Tree, source: string): Candidate {
  const base = baseOf(tree, dirname(source));
  if (base === dirname(source))
    return launched(tree, source, has(tree, 'src') ? 'src' : '.', [source]);
  const path = base === '.' ? source : source.slice(base.length + 1);
  const module = path.replace(/(?:\/__main__)?\.py$/, '').replaceAll('/', '.');
  return launched(tree, source, base, ['-m', module]);
}

/** `reference`: such as `kv.server:main`. */
function entryPoint(tree: Tree, reference: unknown): readonly Candidate[] {
  const [, module, name] = /^([\w.]+) *: *([\w.]+)/.exec(String(reference)) ?? [];
  if (module === undefined) return [];
  const path = module.replaceAll('.', '/');
  const code = `import sys, ${module} as m; sys.exit(m.${name}())`;
  return ['.', 'src'].flatMap((base) =>
    [join(base, `${path}.py`), join(base, path, '__init__.py')]
      .filter((source) => has(tree, source))
      .map((source) => ({ ...launched(tree, source, base, ['-c', code]), isDeclared: true })),
  );
}

const isScript = (tree: Tree, file: string): boolean =>
  /^(?!setup\.py|test).*(?<!_test)\.py$/.test(basename(file)) &&
  (/^(?:__main__|main|run(?:_\w+)?)\.py$/.test(basename(file)) ||
    /^if\b.*['"]__main__['"]|^\w.*(?:sys\.argv|parse_args\()/m.test(sourceText(tree, file)));

export const python: Toolchain = {
  manifests: ['pyproject.toml', 'setup.py', 'requirements.txt'],
  placeholder: { words: ['python3', 'server.py'] },
  inspect(tree) {
    const manifest = has(tree, 'pyproject.toml') ? readToml(join(tree.root, 'pyproject.toml')) : {};
    const project = { ...tableAt(manifest, 'tool', 'poetry'), ...tableAt(manifest, 'project') };
    const declared = Object.values(tableAt(project, 'scripts'))
      .filter((one) => typeof one === 'string')
      .flatMap((one) => entryPoint(tree, one));
    const scripts = tree.files
      .filter((file) => isScript(tree, file) && !declared.some(({ source }) => source === file))
      .map((file) => scriptAt(tree, file));
    return { name: project['name'], candidates: [...declared, ...scripts] };
  },
};
