/** Reads a library's sources, to choose its glue. */

import { dirname } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { algorithmPackage, consensusScore } from './algorithm.ts';
import { hasClientApi } from './client-api.ts';
import { isCourse } from './courses.ts';
import { type Glue, glues, type Language, languages } from './glues.ts';
import type { Project } from './inspect.ts';
import { codeOf, network } from './node-server.ts';
import { isAuxiliary, type Tree } from './toolchain.ts';

/** Tests and examples often drive a synchronous library with threads and timers. */
export const withoutAuxiliaries = (tree: Tree): Tree => ({
  ...tree,
  files: tree.files.filter((file) => !isAuxiliary(file)),
});

/** The first match outside comments and Rust's test modules, such as "a.rs:3 has `spawn`". */
function search(tree: Tree, language: Language, pattern: RegExp): string | undefined {
  for (const file of tree.files.filter((one) => languages[language].sources.test(one)).sort()) {
    for (const [index, line] of codeOf(tree, file).split('\n').entries()) {
      const match = pattern.exec(line);
      if (match) return `${file}:${index + 1} has \`${match[0].trim()}\``;
    }
  }
  return undefined;
}

const consensus = /request_?vote|append_?entries|acceptor|ballot|(?:\.|::)candidate\b/i;

const manyDecisions =
  /slot|\bkeys?\b|instances\b|instance_?(?:id|n)|log_?(?:index|entr)|commit_?index|append_?entries|\[seq\]|multi_?paxos/i;

/** Whether it implements Paxos, without a log or keys. */
export function isSingleDecree(tree: Tree, language: Language): boolean {
  const has = (pattern: RegExp): boolean =>
    search(withoutAuxiliaries(tree), language, pattern) !== undefined;
  return has(/acceptor|paxos/i) && has(/prepare/i) && !has(manyDecisions);
}

export interface Library {
  readonly language: Language;
  /** Whether a program runs one node, and serves reads in a protocol that an adapter can speak. */
  readonly hasServer: boolean;
  /** A program runs one node, but lacks such reads. */
  readonly lacksClientApi?: boolean;
}

/**
 * Returns the library of a project in which no program can serve as a node, or that implements a
 * consensus algorithm. Names decide only the latter, in which there is a server to test anyway.
 */
export function libraryIn(project: Project, tree: Tree): Library | undefined {
  if (isCourse(tree)) return { language: 'go', hasServer: false };
  const language = (Object.keys(languages) as Language[]).find((one) =>
    Object.values(languages[one]).some((pattern) => pattern.test(project.manifest)),
  );
  if (language === undefined) return undefined;
  const hasNoProgram = project.server.source === undefined && !project.isUnknown;
  if (hasNoProgram) return { language, hasServer: false };
  const sources = tree.files.filter((file) => languages[language].sources.test(file));
  const mayServe = project.objection === undefined || hasClientApi(project, tree, sources);
  if (mayServe && search(tree, language, consensus) === undefined) return undefined;
  // Without a manifest, the programs are not known.
  const runsNode = project.isUnknown
    ? search(tree, language, network) !== undefined
    : project.objection === undefined;
  // With a preset, the algorithm is a dependency, which no glue fits.
  const lacksClientApi =
    runsNode && !project.server.preset && !hasClientApi(project, tree, sources);
  return { language, hasServer: runsNode && !lacksClientApi, lacksClientApi };
}

/** The files of the Go package with the algorithm, if that is `main` and so cannot be imported. */
export function unimportableGo(tree: Tree): readonly string[] {
  const files = tree.files.filter((file) => /(?<!_test)\.go$/.test(file));
  const [best = []] = [...Map.groupBy(files, dirname).values()]
    .map((own) => ({ own, score: consensusScore({ ...tree, files: own }) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ own }) => own);
  return best.filter((file) => /^package main\b/m.test(codeOf(tree, file)));
}

/** No glue controls them. */
export const pythonThreadsIn = (tree: Tree): string | undefined =>
  search(
    withoutAuxiliaries(tree),
    'python',
    /\bthreading\.(?:Thread|Timer)\b|\bfrom threading import .*\b(?:Thread|Timer)\b/,
  );

/**
 * Proxies give a node another address at each of its peers, and carry only TCP. So they suit only
 * a library whose nodes have numbers.
 */
export function needsNamespaces(tree: Tree, language: Language): boolean {
  const library = withoutAuxiliaries(tree);
  const numberedNodes =
    /(?:\b|_)(?:id|I[dD]|me):? +(?:[iu](?:8|16|32|64|size)|u?int\d*|number)\b|Id = u\d/;
  const datagrams =
    /UdpSocket|ListenUDP|ListenPacket|SOCK_DGRAM|datagram_endpoint|\bdgram\b|quic(?!k)/;
  return !search(library, language, numberedNodes) || !!search(library, language, datagrams);
}

export const glueNames = [...Object.keys(languages), ...glues.map(({ name }) => name)].join(', ');

/**
 * `wanted` is a language, or the name of a glue, which needs no reason. Only the package with the
 * algorithm decides, and `folder` is its folder. `mayBeServer`: the user has not asked for a
 * stepped node. Throws BadInput.
 */
export function chooseGlue(
  wanted: string,
  tree: Tree,
  mayBeServer = false,
): { readonly glue: Glue; readonly folder: string; readonly reason?: string } {
  const candidates = glues.filter(
    ({ name, language, isServer }) =>
      wanted === name || (wanted === language && (mayBeServer || !isServer)),
  );
  const last = candidates.at(-1);
  if (!last) throw new BadInput(`--stepped ${wanted} is not known; allowed: ${glueNames}`);
  const [all, language] = [withoutAuxiliaries(tree), languages[last.language]];
  const { folder, ...library } = algorithmPackage(all, language) ?? { ...all, folder: '.' };
  if (last.name === wanted) return { glue: last, folder };
  for (const kind of ['evidence', 'clockEvidence'] as const) {
    for (const glue of candidates.filter((one) => one.fits?.(tree) ?? true)) {
      const reason = glue[kind] && search(library, glue.language, glue[kind]);
      if (reason) return { glue, folder, reason };
    }
  }
  const reason = library.files.some((file) => language.sources.test(file))
    ? 'no source shows a need for other glue'
    : 'no source in this language was found';
  return { glue: last, folder, reason };
}
