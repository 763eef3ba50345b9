/** Recognizes the Raft lab of MIT 6.824 or 6.5840. Its package is `raft1` since 2025. */

import { BadInput } from '#packages/core/errors';
import { has, sourceText, type Tree } from './toolchain.ts';

const rootOf = (tree: Tree): string | undefined =>
  ['', 'src/'].find((root) => has(tree, `${root}labrpc/labrpc.go`));

export const isMitLab = (tree: Tree): boolean => rootOf(tree) !== undefined;

/** The whole node. Throws BadInput outside the lab's module. */
export function labMain(tree: Tree): string {
  const manifest = has(tree, 'go.mod') ? sourceText(tree, 'go.mod') : '';
  const [, module] = /^module\s+"?([^\s"]+)/m.exec(manifest) ?? [];
  if (module === undefined || rootOf(tree) !== '')
    throw new BadInput(
      "the glue for MIT's lab belongs in the lab's Go module.\nnext: run init in the folder that has go.mod and labrpc, usually src",
    );
  const path = JSON.stringify(`${module}/${has(tree, 'raft1') ? 'raft1' : 'raft'}`);
  return `// This node is complete; see docs/async-go.md.\npackage main\n\nimport raft ${path}\n\nfunc main() { ServeLab(raft.Make) }\n`;
}
