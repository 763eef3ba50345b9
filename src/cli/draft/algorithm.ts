/** Finds the package that implements consensus, in a repository that has several. */

import { basename, dirname } from 'node:path';
import { sourceText, type Tree } from './toolchain.ts';

/** A transport or a client names the messages too, but only the algorithm has the state. */
const terms = [
  /request_?vote|vote_?request/i,
  /append_?entries/i,
  /voted_?for/i,
  /commit_?index/i,
  /(?:next|match)_?index/i,
  /(?:\.|::)candidate\b/i,
  /acceptor/i,
  /proposer/i,
  /ballot/i,
  /quorum/i,
  /\b(?:struct|class|type|impl) \w*(?:(?<![cdg])raft|paxos)/i,
];

/** How many of the terms of Raft and Paxos these files use. */
export function consensusScore(tree: Tree): number {
  const texts = tree.files.map((file) => sourceText(tree, file));
  return terms.filter((term) => texts.some((text) => term.test(text))).length;
}

/** Its folder and sources. Undefined if no package seems to implement it. */
export function algorithmPackage(
  tree: Tree,
  { manifests, sources }: Readonly<Record<'manifests' | 'sources', RegExp>>,
): (Tree & { readonly folder: string }) | undefined {
  const folders = new Set(tree.files.filter((file) => manifests.test(basename(file))).map(dirname));
  const packageOf = (path: string): string =>
    path === '.' || folders.has(path) ? path : packageOf(dirname(path));
  const packages = [
    ...Map.groupBy(
      tree.files.filter((file) => sources.test(file)),
      packageOf,
    ),
  ];
  return packages
    .map(([folder, files]) => {
      const score =
        consensusScore({ ...tree, files }) + Number(/(?<![cdg])raft|paxos/i.test(folder));
      return { ...tree, folder, files, score };
    })
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)[0];
}
