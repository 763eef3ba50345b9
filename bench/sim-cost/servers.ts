/** The simulated test that the manual gives for each shipped server. */

import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { simulatedAdapterFile } from '#src/systems/adapter-files';
import { systems } from '#src/systems/index';
import { withCpuTime } from '../tree-cpu.ts';

const root = join(import.meta.dirname, '..', '..');
const pages = ['systems.md', 'sql.md'];

/** Without a binary, these would be compiled to WebAssembly. */
const goServers: Readonly<Record<string, string>> = { etcd: 'etcd', nats: 'nats-server' };

export const servers: readonly string[] = [...systems.keys()].filter(simulatedAdapterFile);

export function documentedTest(server: string): readonly string[] {
  const text = pages.map((page) => readFileSync(join(root, 'docs', page), 'utf8')).join('\n');
  const [, command] = new RegExp(`^dissent (test ${server} --world sim .*)`, 'm').exec(text) ?? [];
  if (command === undefined) throw new Error(`the manual gives no simulated test of ${server}`);
  return command.split(' ');
}

/** The command simulates twice, and is inconclusive unless both runs have one trace hash. */
export async function simulateServer(server: string): ReturnType<typeof withCpuTime> {
  using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-servers-'));
  const program = goServers[server];
  const binary = program && executableIn(process.env['PATH'] ?? '', program);
  const options = binary ? ['--system-options', JSON.stringify({ binary })] : [];
  const words = [...documentedTest(server), ...options, '--seed', '1', '--out', out.path];
  return await withCpuTime(process.execPath, [join(root, 'bin/dissent.js'), ...words]);
}
