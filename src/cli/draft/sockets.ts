/** The glue for a library that opens its own sockets, which makes it an ordinary server. */

import { join } from 'node:path';
import { nodeFolder as folder } from '../../adapter/sdk/files.ts';
import type { Draft, Glue } from './glues.ts';
import { nodeCrate } from './node-crate.ts';
import { environmentOf } from './python-environment.ts';
import { copies, example } from './starter-files.ts';
import { has, type Tree } from './toolchain.ts';

export interface ServerDraft {
  /** The command, without the arguments of the glue. */
  readonly words: readonly string[];
  readonly go?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** A comment on the command. */
  readonly note?: string;
}

const common = {
  purpose: 'a library with its own sockets',
  page: 'own-sockets.md',
  isServer: true,
} as const;

function pythonDraft(tree: Tree, library: string): Draft {
  const { interpreter, build } = environmentOf(tree, library, '');
  const paths = [...new Set(['.', 'src', library, join(library, 'src')])].filter(
    (one) => one === '.' || has(tree, one),
  );
  return {
    ...(build && { build }),
    program: {
      words: [interpreter, `${folder}/node.py`],
      env: { PYTHONPATH: paths.map((one) => join('{home}', one)).join(':') },
    },
    files: {
      ...copies('dissent_server.py'),
      'node.py': example('starters/python-sockets/node.py'),
    },
  };
}

function typescriptDraft(tree: Tree): Draft {
  const entry = `${folder}/node.mts`;
  // Node alone rejects enums and imports without an extension.
  const program = has(tree, 'tsconfig.json')
    ? {
        words: ['node_modules/.bin/tsx', '--tsconfig', 'tsconfig.json', entry],
        note: 'real processes need `npm install -D tsx`',
      }
    : { words: ['node', entry] };
  const glue = 'dissent-server.mts';
  const node = example('starters/typescript-sockets/node.ts').replace(
    /(?<=from ')[^']+/,
    `./${glue}`,
  );
  return { program, files: { ...copies(glue), 'node.mts': node } };
}

export const socketGlues: readonly Glue[] = [
  {
    ...common,
    name: 'go-sockets',
    language: 'go',
    evidence: /\b(?:net|tls)\.Listen\w*(?=\()|\bListenAndServe\b|\bgrpc\.NewServer\b/,
    draft: () => ({
      program: { go: `./${folder}`, words: [folder] },
      files: { ...copies('dissent_server.go'), 'main.go': example('starters/go-sockets/main.go') },
    }),
  },
  {
    ...common,
    name: 'python-sockets',
    language: 'python',
    evidence:
      /\bsocket\.socket\b|\bAF_INET\b|\bsocketserver\b|\bwebsockets\.serve\b|\b(?:create_server|start_server|create_datagram_endpoint|serve_forever)\b|\bgrpc\.(?:aio\.)?server\b|\bzmq\.(?:asyncio\.)?Context\b|\bweb\.Application\b|\b(?:Flask|FastAPI|\w*(?:TCP|UDP|HTTP|RPC|Threaded)Server)(?=\()/,
    draft: pythonDraft,
  },
  {
    ...common,
    name: 'rust-sockets',
    language: 'rust',
    evidence:
      /\b(?:TcpListener|TcpSocket|UdpSocket|HttpServer)\b|\b(?:axum|warp)::serve\b|\bServer::(?:builder|bind)\b|\btcp::listen\b|\b(?:rocket::build|tiny_http::Server|Endpoint::server)\b|\bzmq::Context\b/,
    draft: (tree, library) => ({
      build: `cargo build --manifest-path ${folder}/Cargo.toml --target-dir ${folder}/target`,
      program: { words: [`${folder}/target/debug/${folder}`] },
      files: {
        ...copies('dissent_server.rs', 'src/'),
        ...nodeCrate(tree, library, 'rust-sockets'),
      },
    }),
  },
  {
    ...common,
    name: 'typescript-sockets',
    language: 'typescript',
    evidence:
      /\bcreate(?:Server|Socket)(?=\()|\b(?:WebSocket\.?|grpc\.)Server\b|\.listen(?=\()|['"](?:zeromq|zmq|axon)['"]/,
    draft: typescriptDraft,
  },
];
