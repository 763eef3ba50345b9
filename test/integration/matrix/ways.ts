/**
 * The ways to connect of docs/connect.md, each with a correct example and a faulty twin. The tests
 * of this folder run every cell, and `npm run docs` prints them as a table.
 */

import { readFileSync } from 'node:fs';

export const uses = ['adapter', 'hunt', 'replay', 'chaos', 'compare'] as const;
export type Use = (typeof uses)[number] | 'check';
export type World = 'sim' | 'real';
export type Edit = readonly [file: string, old: string | RegExp, replacement: string];

export interface Way {
  readonly name: string;
  readonly page: string;
  readonly kind: 'history' | 'shipped' | 'running' | 'server' | 'stepped' | 'maelstrom' | 'machine';
  /** Default: both. */
  readonly worlds?: readonly World[];
  /** Default: all but `check`. */
  readonly uses?: readonly Use[];
  /** Files and the contents of folders, to copy into the project. */
  readonly sources?: readonly string[];
  /** The glue whose starter `init` writes. */
  readonly starter?: string;
  readonly needs?: string;
  readonly edits?: readonly Edit[];
  /** Default: `dissent.yaml`. */
  readonly system?: string;
  /** An option, or an edit that shows without a fault and so needs no lucky seed. */
  readonly bug:
    | Edit
    | { readonly option: string; readonly faulty: string; readonly correct: string };
  /** The cells that the gate runs. The others run at night. */
  readonly gate: readonly `${Use} ${World}`[];
}

/**
 * The example server waits 400 ms for a peer, so on a busy machine it cannot replicate megabytes.
 */
const smallValues: readonly Edit[] = [
  ['kv.yaml', /^name: kv\n/m, '$&maxValueSize: 1000\n'],
  ['kv.ts', "name: 'kv',", '$& maxValueSize: 1000,'],
];

const server = {
  kind: 'server',
  sources: ['examples/systems', 'test/integration/matrix/client.js'],
  edits: smallValues,
  system: 'kv.yaml',
  bug: ['kv-server.js', '(value) => () => value', '(value) => (old) => old ?? value'],
} as const;

const [nodeOfGuide = ''] =
  /^import \{ Raft \}[^`]*/m.exec(readFileSync('docs/guide-raft.md', 'utf8')) ?? [];

/** A starter does not replicate. */
const starterEdits = (file: string): Edit[] => [
  [file, /.*TODO: delete this line.*/, ''],
  ['dissent.yaml', /\ntolerates:.*|$/, '\ntolerates: none\n'],
];

export const ways: readonly Way[] = [
  {
    name: 'history',
    page: 'histories.md',
    kind: 'history',
    uses: ['check'],
    worlds: ['real'],
    sources: ['test/integration/matrix/history.jsonl'],
    system: 'history.jsonl',
    bug: ['history.jsonl', '"read","value":1', '"read","value":2'],
    gate: ['check real'],
  },
  {
    name: 'shipped system, such as etcd',
    page: 'README.md#systems',
    kind: 'shipped',
    needs: 'etcd',
    system: 'etcd',
    bug: { option: 'reads', faulty: 'serializable', correct: 'linearizable' },
    gate: ['adapter real'],
  },
  {
    ...server,
    name: 'running cluster',
    page: 'running-clusters.md',
    kind: 'running',
    worlds: ['real'],
    gate: ['adapter real'],
  },
  {
    ...server,
    name: 'YAML adapter',
    page: 'guide-raft.md#if-your-raft-is-a-server',
    gate: ['compare sim'],
  },
  {
    ...server,
    name: 'JavaScript adapter',
    page: 'clients.md#the-adapter',
    system: 'kv.ts',
    gate: ['compare sim'],
  },
  {
    ...server,
    name: 'client program',
    page: 'clients.md#client-programs',
    edits: [
      ...smallValues,
      ['kv.yaml', /^client:.*/ms, "client: { program: 'node client.js {host}:{port}' }"],
    ],
    gate: ['compare sim'],
  },
  {
    name: 'library with its own sockets',
    page: 'own-sockets.md',
    kind: 'server',
    sources: ['examples/basic-raft'],
    starter: 'typescript-sockets',
    edits: [
      ['dissent-node/node.mts', /.*/s, nodeOfGuide],
      ['dissent.yaml', /network: namespaces.*\n\n.*/, 'electionTimeoutMs: 500'],
      ['dissent.yaml', /# (leader|follower):/g, '$1:'],
      ['src/storage.js', 'this.#write({ index, entries });', '$& fs.fsyncSync(this.#file);'],
    ],
    bug: [
      'src/raft.js',
      "this.emit('commit', this.#storage.log[++this.#commitIndex].command);",
      "{ $& if (this.#role === 'leader') this.emit('commit', this.#storage.log[this.#commitIndex].command); }",
    ],
    gate: ['compare real'],
  },
  {
    name: 'stepped node',
    page: 'guide-node.md',
    kind: 'stepped',
    sources: ['examples/libraries/typescript'],
    bug: [
      'raft.ts',
      'store.apply(this.io, request)',
      'store.apply(this.io, { ...request, key: String(request.id) })',
    ],
    gate: ['compare sim'],
  },
  {
    name: 'async node in Go',
    page: 'sdk-go.md#async-nodes',
    kind: 'stepped',
    needs: 'go',
    starter: 'go-async',
    edits: starterEdits('dissent-node/main.go'),
    bug: ['dissent-node/main.go', 'n.Write(request)', '$&; n.store = Store{}'],
    gate: ['compare sim'],
  },
  {
    name: 'async node',
    page: 'stepped-nodes.md#async-nodes',
    kind: 'stepped',
    starter: 'typescript-async',
    edits: starterEdits('dissent-node/node.mts'),
    bug: ['dissent-node/node.mts', /(write\(request\);\s+)store/, '$1new Store()'],
    gate: ['compare sim'],
  },
  {
    name: 'node in Rust with threads',
    page: 'sdk-rust.md#threads',
    kind: 'maelstrom',
    needs: 'cargo',
    starter: 'rust-threads',
    edits: starterEdits('dissent-node/src/main.rs'),
    bug: ['dissent-node/src/main.rs', 'write(&request);', '$& store = Store::default();'],
    gate: ['adapter sim'],
  },
  {
    name: 'Maelstrom node',
    page: 'maelstrom.md',
    kind: 'maelstrom',
    sources: ['examples/maelstrom'],
    // A replay without the build would still test the bug.
    edits: [
      ['dissent.yaml', 'node raft.js', 'node built.js'],
      ['dissent.yaml', 'maelstrom:', 'build: cp raft.js built.js\n$&'],
    ],
    bug: ['raft.js', 'store.set(key, value ?? to);', 'if (!store.has(key)) $&'],
    gate: ['replay sim', 'compare real'],
  },
  {
    name: 'state machine',
    page: 'state-machine.md',
    kind: 'machine',
    uses: ['hunt', 'replay', 'chaos', 'compare'],
    sources: ['examples/machines/bank.ts'],
    system: 'bank.ts',
    bug: ['bank.ts', 'balanceOf(to) + amount', '$& + 1'],
    gate: ['hunt sim', 'chaos sim'],
  },
];

export const worldsOf = (way: Way): readonly World[] => way.worlds ?? ['sim', 'real'];
export const usesOf = (way: Way): readonly Use[] => way.uses ?? uses;
