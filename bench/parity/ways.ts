/** Connects the README's Raft in each way. All adapters get its mapping, options and faults. */

import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import type { Bug, Project } from '../catalogue/bug.ts';

/** `fifo` is the stepped node on links that keep the order of messages, as TCP does. */
export type Way = 'stepped' | 'fifo' | 'async-node' | 'own-sockets' | 'server';

export const checkout = join(import.meta.dirname, '..', '..');

const readYaml = (file: string) => parse(readFileSync(file, 'utf8'));
const nodeFile = (name: string): string => join(import.meta.dirname, 'nodes', name);
type Adapter = ReturnType<typeof readYaml>;

let drafted: Adapter;

/** The adapter comes from `init`, so that the benchmark measures what users get. */
function socketsAdapter(): Adapter {
  if (drafted) return drafted;
  using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-parity-'));
  const init = [join(checkout, 'bin/dissent.js'), 'init', '--stepped', 'typescript-sockets'];
  execFileSync(process.execPath, init, { cwd: folder.path, stdio: 'ignore' });
  const { command, ...rest } = readYaml(join(folder.path, 'dissent.yaml'));
  drafted = { ...rest, repros: undefined, command: command.replace(/\S+\.mts/, '{home}/main.ts') };
  return drafted;
}

function asServer(server: Adapter, { events, ...common }: Adapter): Adapter {
  const roles = {
    leader: 'event: leader in term (?<term>\\d+)',
    candidate: 'event: candidate in term (?<term>\\d+)',
    follower: 'event: follower in term',
  };
  return {
    ...server,
    ...common,
    stepped: undefined,
    env: { BATCH: '{batch}' },
    events: { ...server.events, ...roles, ...events },
  };
}

const adapters: Readonly<Record<Way, (original: Adapter) => Adapter>> = {
  stepped: (original) => original,
  fifo: (original) => ({ ...original, stepped: { ...original.stepped, fifo: true } }),
  'async-node': (original) => ({
    ...original,
    stepped: { ...original.stepped, module: './main.ts' },
  }),
  'own-sockets': (original) => asServer(socketsAdapter(), original),
  server: (original) => asServer(readYaml(nodeFile('server.yaml')), original),
};

/** Writes the project of a bug in the README's Raft into an existing folder. */
export function writeProject(bug: Bug, way: Way, folder: string): Project {
  const project = bug.write(folder, 'bug');
  writeFileSync(project.adapter, stringify(adapters[way](readYaml(project.adapter))));
  if (way === 'stepped' || way === 'fifo') return project;
  const specifier = (name: string): string => JSON.stringify(nodeFile(`${name}.ts`));
  writeFileSync(join(folder, 'node.ts'), `export * from ${specifier('library')};\n`);
  writeFileSync(
    join(folder, 'main.ts'),
    `import { run } from ${specifier(way)};\nimport raft from './raft.ts';\n\nexport default run(raft);\n`,
  );
  return project;
}
