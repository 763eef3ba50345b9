/** Recognizes a project whose program speaks Maelstrom's protocol. */

import { dirname, extname } from 'node:path';
import { dataDirVariable } from '../../maelstrom/node.ts';
import type { MaelstromDraft } from './glues.ts';
import { nativeGo } from './go.ts';
import type { Project } from './inspect.ts';
import { withoutAuxiliaries } from './library.ts';
import { lineOf } from './text.ts';
import { sourceText, type Tree } from './toolchain.ts';

const protocol = /["':]init_ok\b|\bInitOk\b|jepsen-io\/maelstrom\/demo\/go|\buse maelstrom::/;
const listener =
  /TcpListener|UdpSocket|ListenAndServe|net\.Listen|createServer|ServerSocket|\.listen\(\s*(?:\d|port)|start_server|HTTPServer|uvicorn/;

/** By the response that only they have. The first that matches is chosen. */
const workloads: readonly (readonly [string, RegExp])[] = [
  ['kafka', /\bpoll_?ok\b/i],
  ['txn-list-append', /^(?=.*\btxn_?ok\b).*["':]append\b/is],
  ['txn-rw-register', /\btxn_?ok\b/i],
  ['broadcast', /\bbroadcast_?ok\b/i],
  ['g-counter', /^(?=.*\badd_?ok\b).*\bdelta\b/is],
  ['g-set', /\badd_?ok\b/i],
  ['lin-kv', /\b(?:cas|write)_?ok\b/i],
  ['unique-ids', /\bgenerate_?ok\b/i],
  ['echo', /\becho_?ok\b/i],
];

const interpreters: Readonly<Record<string, string>> = { '.py': 'python3', '.rb': 'ruby' };

/** A project without a manifest may be a few scripts. */
function scriptIn(tree: Tree): Project['server'] | undefined {
  const scripts = tree.files.filter((file) => dirname(file) === '.' && interpreters[extname(file)]);
  const source = scripts.find((one) => /^#!|__main__/.test(sourceText(tree, one))) ?? scripts[0];
  return source === undefined
    ? undefined
    : { source, words: [interpreters[extname(source)] ?? '', source] };
}

/** Undefined for a library, and for a project that also has a server. */
export function maelstromNodeIn(
  { server, isUnknown }: Project,
  whole: Tree,
): MaelstromDraft | undefined {
  const tree = withoutAuxiliaries(whole);
  const program = isUnknown ? scriptIn(tree) : server;
  if (program?.source === undefined) return undefined;
  const { source, go } = program;
  const sources = tree.files.filter((file) => extname(file) === extname(source));
  const textOf = (isWanted: (file: string) => boolean): string =>
    sources
      .filter(isWanted)
      .map((file) => sourceText(tree, file))
      .join('\n');
  const all = textOf(() => true);
  if (!protocol.test(all) || listener.test(all)) return undefined;
  // A repository often has one program for each workload, so the nearest sources decide.
  const nearestFirst = [
    textOf((file) => file === source),
    textOf((file) => dirname(file) === dirname(source)),
    all,
  ];
  const [workload = 'lin-kv'] = nearestFirst.flatMap(
    (text) => workloads.find(([, pattern]) => pattern.test(text))?.[0] ?? [],
  );
  const { words, build } = go === undefined ? program : nativeGo(go, program.words[0] ?? 'node');
  return { build, command: lineOf(words), workload, isDurable: all.includes(dataDirVariable) };
}
