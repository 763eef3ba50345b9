/** The programs of a JavaScript or TypeScript package. */

import { basename, join, relative, resolve } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
import { readUserJson } from '#packages/core/user-files/json';
import {
  dependenciesOf,
  localDependencies,
  manifest,
  ownerOf,
  packageIn,
  type Workspace,
  workspaceOf,
} from './npm-workspace.ts';
import {
  type Candidate,
  output,
  sourceText,
  type Toolchain,
  type Tree,
  tableAt,
} from './toolchain.ts';
import { isBelow, tsconfigOf } from './tsconfig.ts';

const textsIn = (value: unknown): string[] =>
  [value, ...Object.values(tableAt(value))].filter((one) => typeof one === 'string');

/** Compilers, linters and test runners name files without running them as programs. */
const readsFiles =
  /^\s*(?:\w+=\S+\s+|npx\s+)*(?:babel|browserify|webpack|rollup|esbuild|tsc|tsup|uglifyjs|terser|\w*lint|jshint|prettier|standard|jsdoc|mocha|jest|vitest|tape?|ava|nyc|c8|cp|rm)\b/;

const filesNamedIn = (value: unknown): string[] =>
  textsIn(value)
    .flatMap((line) => line.split(/[;&|]+/))
    .filter((command) => !readsFiles.test(command))
    .flatMap((line) => line.split(/[\s'"]+/))
    .filter((word) => /^[^*]+\.[cm]?[jt]s$/.test(word));

/** Without tests, and without the example and the files that are written for Dissent. */
const sourcesOf = (tree: Tree): string[] =>
  tree.files.filter(
    (file) =>
      /(?<!\.(?:test|spec|config|d))\.[cm]?[jt]s$/.test(file) &&
      !/^kv-server\.m?js$/.test(basename(file)) &&
      !/['"]dissent[/'"]/.test(sourceText(tree, file)),
  );

interface Package {
  readonly tree: Tree;
  readonly workspace: Workspace;
  /** Relative to the tree's root, as all files are. */
  readonly folder: string;
}

const scriptOf = ({ tree, folder }: Package, name: string): string | undefined =>
  textsIn(tableAt(packageIn(tree, folder), 'scripts')[name])[0];

const dependsOn = ({ tree, folder }: Package, name: string): boolean =>
  name in dependenciesOf(packageIn(tree, folder));

const rootOf = (own: Package): Package => ({ ...own, folder: own.workspace.root });

const inFolder = ({ folder }: Package, command: string): string =>
  folder === '.' ? command : `(cd ${shellWord(folder)} && ${command})`;

const runBuild = (own: Package): string | undefined =>
  scriptOf(own, 'build') && inFolder(own, `${own.workspace.tool} run build`);

/** pnpm installs a member's tools in that member, and the others at the root. */
function runTsc(own: Package, args: string): string {
  const { tree, workspace, folder } = own;
  const home = workspace.tool === 'pnpm' && dependsOn(own, 'typescript') ? folder : workspace.root;
  const tsc = relative(
    resolve(tree.root, folder),
    resolve(tree.root, home, 'node_modules/.bin/tsc'),
  );
  return inFolder(own, `${shellWord(tsc)} ${args}`);
}

/** A package's own build does not rebuild the local packages whose output it imports. */
function dependencyBuilds(own: Package, sources: readonly string[]): readonly string[] {
  const { tree, workspace } = own;
  const imports = /\b(?:from|import|require)[\s(]*['"]((?:@[\w.-]+\/)?[\w.-]+)/g;
  const imported = sources.flatMap((file) =>
    [...sourceText(tree, file).matchAll(imports)].map(([, name = '']) => name),
  );
  return localDependencies(tree, workspace, own.folder, imported).flatMap((folder) => {
    const other = { ...own, folder };
    const script =
      runBuild(other) ?? (workspace.members.has(folder) ? runBuild(rootOf(own)) : undefined);
    return script ?? (tsconfigOf(tree, folder)?.outDir ? runTsc(other, '-b') : []);
  });
}

interface Compiler {
  readonly command?: string | undefined;
  readonly outputOf: (source: string) => string;
  /**
   * Whether to delete a file first, so that an old one is not tested if the build writes another.
   */
  readonly rewrites?: (file: string) => boolean;
}

const moved = (source: string, to: string, from: string): string =>
  source.endsWith('ts') && isBelow(from, source)
    ? join(to, relative(from, source)).replace(/ts$/, 'js')
    : source;

/** The TypeScript file whose path ends most like that of an output. */
function sourceOf(file: string, sources: readonly string[]): string | undefined {
  const stem = (path: string): string => `/${path.replace(/\.\w+$/, '')}`;
  const names = stem(file).split('/');
  const typed = sources.filter((one) => one.endsWith('ts')).sort((a, b) => a.length - b.length);
  return names.flatMap((_, i) =>
    typed.filter((one) => stem(one).endsWith(`/${names.slice(i).join('/')}`)),
  )[0];
}

const usesTsx = (own: Package): boolean => dependsOn(own, 'tsx') || dependsOn(rootOf(own), 'tsx');

function compilerOf(
  own: Package,
  sources: readonly string[],
  declared: readonly string[],
): Compiler {
  const { tree, folder } = own;
  const command = runBuild(own);
  const config = tsconfigOf(tree, folder, scriptOf(own, 'build'));
  if (command) {
    const { outDir, rootDir = folder } = config ?? {};
    const folders = [
      ...['dist', 'build', 'out'].map((one) => join(folder, one)),
      ...textsIn(outDir),
    ].filter((one) => !isBelow(one, rootDir));
    const isOutput = (file: string): boolean => folders.some((one) => isBelow(one, file));
    const named = new Map(declared.filter(isOutput).map((file) => [sourceOf(file, sources), file]));
    return {
      command,
      outputOf: (source) =>
        named.get(source) ?? (config ? moved(source, outDir ?? rootDir, rootDir) : source),
      rewrites: (file) => isOutput(file) && config?.mayBeIncremental !== true,
    };
  }
  // tsx accepts settings and type errors with which tsc would emit nothing that runs.
  if (config === undefined || usesTsx(own)) return { outputOf: (source) => source };
  // Such a project runs with ts-node, which loads the modules of a CommonJS package as such.
  const isCommonJs = packageIn(tree, folder)['type'] !== 'module' && /^es/i.test(config.module);
  return {
    command: runTsc(
      own,
      `--rootDir . --outDir ${output} --skipLibCheck${isCommonJs ? ' --module commonjs' : ''}`,
    ),
    outputOf: (source) => moved(source, join(folder, output), folder),
  };
}

function candidatesOf(own: Package, sources: readonly string[]): readonly Candidate[] {
  const { tree, workspace, folder } = own;
  const { bin, scripts, dependencies } = packageIn(tree, folder);
  const filesIn = (value: unknown): string[] => filesNamedIn(value).map((one) => join(folder, one));
  const fromRoot = filesNamedIn(scriptOf({ ...own, folder: '.' }, 'start')).map((one) => join(one));
  const declared = [...fromRoot, ...[bin, scriptOf(own, 'start')].flatMap(filesIn)];
  const named = [...declared, ...filesIn(scripts)];
  const { command, outputOf: compiled, rewrites } = compilerOf(own, sources, declared);
  const hasTsx = usesTsx(own);
  const install =
    (command || dependencies || hasTsx || workspace.members.size > 0) &&
    inFolder(rootOf(own), `(test -d node_modules || ${workspace.tool} install)`);
  const first = new Set(
    [install, ...dependencyBuilds(own, sources)].filter((one) => one !== command),
  );
  const outputs = new Set(sources.filter((one) => compiled(one) !== one).map(compiled));
  return sources.flatMap((source) => {
    const file = compiled(source);
    const isIn = (list: readonly string[]) => list.includes(source) || list.includes(file);
    const isProgram =
      isIn(named) ||
      /^#!|process\.argv|\bparseArgs\(|^\w.*\.listen\(/m.test(sourceText(tree, source));
    if (!isProgram || outputs.has(source)) return [];
    const remove = file !== source && rewrites?.(file) && `rm -f ${shellWord(file)}`;
    const build = [...first, remove, command].filter(Boolean).join(' && ') || undefined;
    // Node alone does not find the TypeScript source of an import that ends in `.js`.
    const loader = hasTsx && file.endsWith('ts') ? ['--import', 'tsx'] : [];
    return { source, words: ['node', ...loader, file], build, isDeclared: isIn(declared) };
  });
}

export const npm: Toolchain = {
  manifests: [manifest],
  placeholder: { words: ['node', 'server.js'] },
  // Installing Dissent in an empty folder also leaves a manifest.
  isProject: (tree) => sourcesOf(tree).length > 0,
  inspect(tree) {
    const fields = tableAt(readUserJson(join(tree.root, manifest), 'the manifest'));
    const workspace = workspaceOf(tree);
    const packages = Map.groupBy(sourcesOf(tree), (source) => ownerOf(workspace, source));
    const candidates = [...packages].flatMap(([folder, sources]) =>
      candidatesOf({ tree, workspace, folder }, sources),
    );
    return { name: textsIn(fields['name'])[0]?.replace(/^@.*\//, ''), candidates };
  },
};
