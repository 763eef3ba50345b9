/** The programs of a JavaScript or TypeScript package. */

import { basename, join, normalize, relative } from 'node:path';
import { readUserJson } from '#packages/core/user-files/json';
import {
  has,
  output,
  sourceText,
  type Table,
  type Toolchain,
  type Tree,
  tableAt,
} from './toolchain.ts';

const manifest = 'package.json';

const packageOf = ({ root }: Tree): Table =>
  tableAt(readUserJson(join(root, manifest), 'the manifest'));

const textsIn = (value: unknown): string[] =>
  [value, ...Object.values(tableAt(value))].filter((one) => typeof one === 'string');

const filesNamedIn = (value: unknown): string[] =>
  textsIn(value)
    .flatMap((line) => line.split(/[\s'"]+/))
    .filter((word) => /^[^*]+\.[cm]?[jt]s$/.test(word))
    .map((word) => normalize(word));

/** Without tests, and without the example and the files that are written for Dissent. */
const sourcesOf = (tree: Tree): string[] =>
  tree.files.filter(
    (file) =>
      /(?<!\.(?:test|spec|config|d))\.[cm]?[jt]s$/.test(file) &&
      !/^kv-server\.m?js$/.test(basename(file)) &&
      !/['"]dissent[/'"]/.test(sourceText(tree, file)),
  );

interface Compiler {
  readonly command?: string | undefined;
  readonly outputOf: (source: string) => string;
}

const moved =
  (to: string | undefined, from?: string) =>
  (source: string): string => {
    if (!source.endsWith('ts')) return source;
    const base = from ?? (source.startsWith('src/') ? 'src' : '.');
    return join(to ?? base, relative(base, source)).replace(/ts$/, 'js');
  };

function compilerOf(tree: Tree, fields: Table, tool: string): Compiler {
  const script = 'build' in tableAt(fields, 'scripts') ? `${tool} run build` : undefined;
  const config =
    has(tree, 'tsconfig.json') && sourceText(tree, 'tsconfig.json').replace(/^[ \t]*\/\/.*/gm, '');
  if (!config || /"noEmit"\s*:\s*true/.test(config))
    return { command: script, outputOf: (source) => source };
  const setting = (name: string) => new RegExp(`"${name}"\\s*:\\s*"([^"]*)`).exec(config)?.[1];
  if (script) return { command: script, outputOf: moved(setting('outDir'), setting('rootDir')) };
  // Such a project runs with ts-node or tsx, which load the modules of a CommonJS package as such.
  const isCommonJs = fields['type'] !== 'module' && /"module"\s*:\s*"es/i.test(config);
  return {
    command: `node_modules/.bin/tsc --rootDir . --outDir ${output} --skipLibCheck${isCommonJs ? ' --module commonjs' : ''}`,
    outputOf: moved(output, '.'),
  };
}

export const npm: Toolchain = {
  manifests: [manifest],
  placeholder: { words: ['node', 'server.js'] },
  // Installing Dissent in an empty folder also leaves a manifest.
  isProject: (tree) => sourcesOf(tree).length > 0,
  inspect(tree) {
    const fields = packageOf(tree);
    const declared = [fields['bin'], tableAt(fields, 'scripts')['start']].flatMap(filesNamedIn);
    const named = [...declared, ...filesNamedIn(fields['scripts'])];
    const tool = has(tree, 'pnpm-lock.yaml') ? 'pnpm' : has(tree, 'yarn.lock') ? 'yarn' : 'npm';
    const { command, outputOf: compiled } = compilerOf(tree, fields, tool);
    const hasTsx = ['dependencies', 'devDependencies'].some((one) => 'tsx' in tableAt(fields, one));
    const install =
      (command ?? fields['dependencies'] ?? hasTsx) && `(test -d node_modules || ${tool} install)`;
    const build =
      [install, command].filter((one) => typeof one === 'string').join(' && ') || undefined;
    const sources = sourcesOf(tree);
    const outputs = new Set(sources.filter((one) => compiled(one) !== one).map(compiled));
    const candidates = sources.flatMap((source) => {
      const file = compiled(source);
      const isIn = (list: readonly string[]) => list.includes(source) || list.includes(file);
      const isProgram =
        isIn(named) ||
        /^#!|process\.argv|\bparseArgs\(|^\w.*\.listen\(/m.test(sourceText(tree, source));
      if (!isProgram || outputs.has(source)) return [];
      // Node alone does not find the TypeScript source of an import that ends in `.js`.
      const loader = hasTsx && file.endsWith('ts') ? ['--import', 'tsx'] : [];
      return { source, words: ['node', ...loader, file], build, isDeclared: isIn(declared) };
    });
    return { name: textsIn(fields['name'])[0]?.replace(/^@.*\//, ''), candidates };
  },
};
