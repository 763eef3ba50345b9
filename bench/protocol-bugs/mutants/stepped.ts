/** The stepped nodes of examples/libraries, as programs whose option `bug` selects a mutant. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { adapterName, type Files, type Program, readCrate } from '../build.ts';
import type { Server } from '../plant.ts';
import { goServer, readModule } from './build-go.ts';

const examples = join(import.meta.dirname, '..', '..', '..', 'examples', 'libraries');

function edit(files: Files, path: string, anchor: string, text: string): void {
  const source = String(files.get(path));
  if (!source.includes(anchor)) throw new Error(`${path} has no "${anchor}"`);
  files.set(path, Buffer.from(source.replace(anchor, text)));
}

function adapter(server: Server, path: string, binary: string): [string, Buffer] {
  const text = readFileSync(join(examples, path), 'utf8')
    .replace(/^build: .*\n/m, '')
    .replace(/command: .*/, `command: ./${binary}`)
    .replace(/^options: \{/m, '$& bug: none,');
  return [adapterName(server, 'events'), Buffer.from(text)];
}

export function steppedRust(): Program {
  const sources = new Map([
    ...readCrate('server', join(examples, 'rust')),
    ...readCrate('server/switches', join(import.meta.dirname, '..', 'server', 'switches')),
  ]);
  edit(sources, 'server/Cargo.toml', '[dependencies]', '$&\nswitches = { path = "switches" }');
  const select = 'switches::select(&[options["bug"].as_str().unwrap()]); $&';
  edit(sources, 'server/src/dissent.rs', '*io = Io {', select);
  const adapters = new Map([
    adapter('raft', 'rust/dissent.yaml', 'raft-rs'),
    adapter('operations', 'rust/dissent.yaml', 'raft-rs'),
    adapter('paxos', 'rust/omnipaxos.yaml', 'omni-paxos'),
  ]);
  return { sources, adapters, binaries: ['raft-rs', 'omni-paxos'] };
}

export function steppedGo(): Program {
  const server = goServer();
  const sources = new Map([
    ...readModule('server', join(examples, 'go')),
    ...[...server.sources].filter(([path]) => /^server\/(go\.|sites\/|switches\/)/.test(path)),
  ]);
  edit(sources, 'server/dissent.go', 'package main', '$&; import "server/switches"');
  const select = 'switches.Select(input.Options["bug"].(string)); $&';
  edit(sources, 'server/dissent.go', 'io.node = start(', select);
  return { ...server, sources, adapters: new Map([adapter('etcd', 'go/dissent.yaml', 'server')]) };
}
