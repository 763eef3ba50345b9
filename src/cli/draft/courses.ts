/** Recognizes the labs of MIT 6.824 or 6.5840 and of TinyKV, whose whole node `init` can write. */

import { BadInput } from '#packages/core/errors';
import { has, sourceText, type Tree } from './toolchain.ts';

const labRootOf = (tree: Tree): string | undefined =>
  ['', 'src/'].find((root) => has(tree, `${root}labrpc/labrpc.go`));

const isTinyKv = (tree: Tree): boolean =>
  has(tree, 'raft/rawnode.go') && has(tree, 'proto/pkg/eraftpb');

export const isCourse = (tree: Tree): boolean => labRootOf(tree) !== undefined || isTinyKv(tree);

const moduleOf = (tree: Tree): string | undefined =>
  has(tree, 'go.mod') ? /^module\s+"?([^\s"]+)/m.exec(sourceText(tree, 'go.mod'))?.[1] : undefined;

/** The code of a package, without its tests and comments. */
const codeIn = (tree: Tree, folder: string): string =>
  tree.files
    .filter((file) => file.startsWith(`${folder}/`) && /(?<!_test)\.go$/.test(file))
    .map((file) => sourceText(tree, file).replace(/\/\/.*|\/\*[\s\S]*?\*\//g, ''))
    .join('\n');

/** The packages have the suffix 1 since 2025. */
const labPackage = (tree: Tree, name: string): string =>
  has(tree, `${name}1`) ? `${name}1` : name;

/** The whole node, which imports these packages. Throws BadInput outside the lab's module. */
export function labMain(tree: Tree, packages: readonly string[], call: string): string {
  const module = moduleOf(tree);
  if (module === undefined || labRootOf(tree) !== '')
    throw new BadInput(
      "the glue for MIT's lab belongs in the lab's Go module.\nnext: run init in the folder that has go.mod and labrpc, usually src",
    );
  const imports = packages.map(
    (name) => `import ${name} ${JSON.stringify(`${module}/${labPackage(tree, name)}`)}\n`,
  );
  return `// This node is complete; see docs/courses.md.\npackage main\n\n${imports.join('')}\nfunc main() { ${call} }\n`;
}

/** Whether the clerk calls a server, and that calls Raft. The course's skeleton does neither. */
export function hasLabService(tree: Tree): boolean {
  const tester = /\/(?:config|test|proxy|rsm\/server)\.go$/;
  const files = tree.files.filter((file) => !tester.test(file));
  const code = codeIn({ ...tree, files }, labPackage(tree, 'kvraft'));
  return code.includes('.Call(') && /\.Start\w*\(/.test(code);
}

/** Whether `Put` takes a version, and there is no `Append`. */
export const isVersionedLab = (tree: Tree): boolean => has(tree, 'kvraft1');

/** The `starter` with the imports of this module. Throws BadInput outside TinyKV's module. */
export function tinyKvMain(tree: Tree, starter: string): string {
  const module = moduleOf(tree);
  if (module === undefined || !isTinyKv(tree))
    throw new BadInput(
      'the glue for TinyKV belongs in its Go module.\nnext: run init in the folder that has go.mod, raft and proto',
    );
  return starter.replaceAll('github.com/pingcap-incubator/tinykv', () => module);
}

/** Which of the later parts of TinyKV's `raft` package are implemented: 2C, and 3A's transfers. */
export function tinyKvParts(tree: Tree): { hasSnapshots: boolean; hasTransfers: boolean } {
  const code = codeIn(tree, 'raft');
  return {
    hasSnapshots: !/\bhandleSnapshot\(.*\{\s*\}/.test(code),
    hasTransfers: code.includes('MessageType_MsgTimeoutNow'),
  };
}
