/** The glue that `init` can write for a library, and the evidence that selects each. */

import { join } from 'node:path';
import { parse } from 'smol-toml';
import { nodeFolder as folder } from '../../adapter/sdk/files.ts';
import { hasLabService, isVersionedLab, labMain, tinyKvMain, tinyKvParts } from './courses.ts';
import { libraryName, nodeCrate } from './node-crate.ts';
import { type ServerDraft, socketGlues } from './sockets.ts';
import { copies, example } from './starter-files.ts';
import { fields, lineOf } from './text.ts';
import { has, type Tree } from './toolchain.ts';

export const languages = {
  go: { manifests: /^go\./, sources: /\.go$/ },
  python: { manifests: /^(?:pyproject|setup|requirements)\./, sources: /\.py$/ },
  rust: { manifests: /^Cargo\./, sources: /\.rs$/ },
  typescript: { manifests: /^package\./, sources: /(?<!\.d)\.[cm]?[jt]s$/ },
} as const;

export type Language = keyof typeof languages;

export interface MaelstromDraft {
  readonly build?: string | undefined;
  readonly command: string;
  readonly workload: string;
  /** The fields `events` and `logs` of a durable node, in YAML. */
  readonly events?: string | undefined;
  readonly isDurable: boolean;
}

export interface Draft {
  readonly build?: string;
  /** The field of `stepped` that names the program, a Maelstrom node or a server. */
  readonly program: string | MaelstromDraft | ServerDraft;
  /** Their contents, by their path within the folder. The last is the node to fill in. */
  readonly files: Readonly<Record<string, string>>;
  /** The adapter's lines from `operations` on, if the node does not serve just the glue's Store. */
  readonly abilities?: readonly string[];
  /** The adapter's `options` that the node reads, in YAML. */
  readonly options?: string;
}

export interface Glue {
  /** A value of `--stepped`. */
  readonly name: string;
  readonly language: Language;
  /** Completes "the glue for". */
  readonly purpose: string;
  /** Its page in docs. */
  readonly page: string;
  /** Whether the library keeps its sockets. The name of a language alone does not select it. */
  readonly isServer?: true;
  /** Selects it, if a line of the library's code matches. Omitted for the language's default. */
  readonly evidence?: RegExp;
  /** A further condition for `evidence`. */
  fits?(tree: Tree): boolean;
  /** Matches a use of the real clock, which this glue controls. Any `evidence` takes precedence. */
  readonly clockEvidence?: RegExp;
  /** Whether its node counts ten ticks for an election timeout, so that any value is right. */
  readonly hasTicks?: boolean;
  /** If its libraries have a usual one. */
  readonly electionTimeoutMs?: number;
  /** `library` is the folder of the package that has the algorithm. */
  draft(tree: Tree, library: string): Draft;
}

const goDraft = (glue: string, main: string): Draft => ({
  build: `go build -o ${folder}/node ${folder}/*.go`,
  program: `command: ${folder}/node`,
  files: { ...copies(glue), 'main.go': main },
});

const snapshotOption = (every: number): string =>
  `{ snapshotEvery: ${every} }     # entries between snapshots: -1 varies them, and 0 takes none`;

function labServiceDraft(tree: Tree): Draft {
  const call = 'ServeLabService(raft.Make, kvraft.StartKVServer, kvraft.MakeClerk)';
  return {
    ...goDraft('dissent_lab_service.go', labMain(tree, ['kvraft', 'raft'], call)),
    abilities: [
      "  client: { network: rpc }     # the course's network; stream is a real one, in which requests arrive late",
      ...(isVersionedLab(tree)
        ? ['  operations: [read, write, cas, add, append]     # each a Get and a versioned Put']
        : ['  operations: [read, write, append]', 'workloads: [register, set-full]']),
    ],
    options: '{ maxraftstate: 0 }     # 0 varies it, and -1 takes no snapshots',
  };
}

function tinyKvDraft(tree: Tree): Draft {
  const { hasSnapshots, hasTransfers } = tinyKvParts(tree);
  const all = 'read, write, cas, delete, add, append';
  return {
    ...goDraft('dissent.go', tinyKvMain(tree, example('starters/go-tinykv/main.go'))),
    abilities: [
      hasTransfers
        ? `  operations: [${all}, transfer]`
        : `  operations: [${all}]     # add transfer after part 3A`,
    ],
    options: snapshotOption(hasSnapshots ? -1 : 0),
  };
}

const serde = ['serde = { version = "1", features = ["derive"] }', 'serde_json = "1"'];

function cargoManifest(name: string | undefined, library: string, needed: string): string {
  return [
    `[package]\nname = "${folder}"\nversion = "0.1.0"\nedition = "2024"\n\n[dependencies]`,
    name === undefined
      ? '# TODO: add your crate, such as my-raft = { path = ".." }'
      : `${JSON.stringify(name)} = { path = ${JSON.stringify(join('..', library))} }`,
    needed,
    '\n[profile.dev]\nopt-level = 1\n\n[workspace]\n',
  ].join('\n');
}

const cargoBuild = `cargo build --manifest-path ${folder}/Cargo.toml --target-dir ${folder}/target`;
const cargoBinary = `${folder}/target/debug/${folder}`;

const threadsNode = (): MaelstromDraft => ({
  build: cargoBuild,
  command: cargoBinary,
  workload: 'lin-kv',
  isDurable: true,
  events: example('starters/rust-threads/events.yaml'),
});

function rustFiles(
  tree: Tree,
  library: string,
  [starter, glue]: readonly [string, string],
  dependencies: readonly string[] = [],
): Draft['files'] {
  const [name, needed] = [libraryName(tree, library), [...serde, ...dependencies].join('\n')];
  if (name === undefined && has(tree, join(library, 'src/main.rs')))
    return { ...copies(glue, 'src/'), ...nodeCrate(tree, library, starter, parse(needed)) };
  return {
    'Cargo.toml': cargoManifest(name, library, needed),
    ...copies(glue, 'src/'),
    'src/main.rs': example(`starters/${starter}/main.rs`),
  };
}

function pythonProgram(tree: Tree, library: string): string {
  const python = ['.venv/bin/python', 'venv/bin/python'].find((one) => has(tree, one)) ?? 'python3';
  const paths = [...new Set(['.', 'src', library, join(library, 'src')])].filter(
    (one) => one === '.' || has(tree, one),
  );
  return fields({
    command: `env PYTHONPATH=${lineOf([paths.join(':')])} ${python} ${folder}/node.py`,
  });
}

const stepped = { purpose: 'a stepped node', page: 'stepped-nodes.md', hasTicks: true };
const asyncPage = 'stepped-nodes.md#async-nodes';

/** Within a language, the first that fits is chosen. */
export const glues: readonly Glue[] = [
  {
    name: 'go-mit-kv',
    language: 'go',
    purpose: "MIT's key-value lab, with its Raft and Clerk",
    page: 'courses.md',
    evidence: /\bfunc StartKVServer\b/,
    fits: hasLabService,
    electionTimeoutMs: 300,
    draft: labServiceDraft,
  },
  {
    name: 'go-mit-lab',
    language: 'go',
    purpose: "MIT's Raft lab",
    page: 'courses.md',
    evidence: /\[\]\*labrpc\.ClientEnd/,
    electionTimeoutMs: 300,
    draft: (tree) => ({
      ...goDraft('dissent_lab.go', labMain(tree, ['raft'], 'ServeLab(raft.Make)')),
      options: snapshotOption(-1),
    }),
  },
  {
    name: 'go-tinykv',
    language: 'go',
    purpose: "TinyKV's package raft",
    page: 'courses.md',
    evidence: /\/proto\/pkg\/eraftpb(?=")/,
    hasTicks: true,
    draft: tinyKvDraft,
  },
  ...socketGlues,
  {
    name: 'go-async',
    language: 'go',
    purpose: 'goroutines and timers',
    page: 'sdk-go.md',
    evidence: /^\s*go [\w.]+(?=\()|\btime\.(?:After|AfterFunc|NewTicker|NewTimer|Sleep|Tick)\b/,
    draft: () => goDraft('dissent_async.go', example('starters/go-async/main.go')),
  },
  {
    ...stepped,
    name: 'go-sync',
    language: 'go',
    draft: () => goDraft('dissent.go', example('starters/go/main.go')),
  },
  {
    name: 'python-async',
    language: 'python',
    purpose: 'an async node on asyncio',
    page: asyncPage,
    evidence: /\b(?:import|from) asyncio\b|\basync def\b/,
    draft: (tree, library) => ({
      program: pythonProgram(tree, library),
      files: {
        ...copies('dissent_async.py'),
        'node.py': example('starters/python-async/node.py'),
      },
    }),
  },
  {
    ...stepped,
    name: 'python-sync',
    language: 'python',
    draft: (tree, library) => ({
      program: pythonProgram(tree, library),
      files: {
        ...copies('dissent.py'),
        'node.py': example('starters/python/node.py'),
      },
    }),
  },
  {
    name: 'rust-tokio',
    language: 'rust',
    purpose: 'an async node on tokio',
    page: asyncPage,
    evidence: /\btokio::\w*|\basync fn\b/,
    clockEvidence: /\b(?:Instant|SystemTime|Utc|Local)::now\b/,
    draft: (tree, library) => ({
      build: `RUSTFLAGS="$RUSTFLAGS --cfg tokio_unstable" ${cargoBuild}`,
      program: `command: ${cargoBinary}`,
      files: rustFiles(
        tree,
        library,
        ['rust-tokio', 'dissent_tokio.rs'],
        [
          'libc = "0.2"',
          'tokio = { version = "1", features = ["rt", "sync", "test-util", "time"] }',
        ],
      ),
    }),
  },
  {
    name: 'rust-threads',
    language: 'rust',
    purpose: 'a node with threads and channels',
    page: asyncPage,
    // A thread that never blocks needs no scheduler, and `spawn` may be a mere convenience.
    evidence:
      /\bthread::(?:sleep|park\w*)\b|\.recv(?:_timeout|_deadline)?\(|\bCondvar\b|\bselect!|\.join\(\)/,
    draft: (tree, library) => ({
      program: threadsNode(),
      files: rustFiles(
        tree,
        library,
        ['rust-threads', 'dissent_threads.rs'],
        ['crc32fast = "1"', 'libc = "0.2"'],
      ),
    }),
  },
  {
    ...stepped,
    name: 'rust-sync',
    language: 'rust',
    draft: (tree, library) => ({
      build: cargoBuild,
      program: `command: ${cargoBinary}`,
      files: rustFiles(tree, library, ['rust', 'dissent.rs']),
    }),
  },
  {
    name: 'typescript-async',
    language: 'typescript',
    purpose: 'an async node with promises and timers',
    page: asyncPage,
    evidence: /\b(?:setTimeout|setInterval|await|new Promise)\b/,
    draft: () => ({
      program: `module: ${folder}/node.mts`,
      files: {
        // With .mts, it is an ES module in a CommonJS project too.
        'node.mts': example('starters/typescript-async/node.ts'),
      },
    }),
  },
  {
    ...stepped,
    name: 'typescript-sync',
    language: 'typescript',
    draft: () => ({
      program: `module: ${folder}/node.mts`,
      files: {
        'node.mts': example('starters/typescript/node.ts'),
      },
    }),
  },
];
