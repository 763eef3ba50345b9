/**
 * Remeasures every figure of the README. Run it on an idle machine before a release. It needs Go,
 * x86-64 Linux, and Porcupine's histories in DISSENT_CORPUS.
 *
 *     npm run bench -- readme
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const commands = [
  ['transactions', '--only', '(rw-register|list-append).* strict-serializable'],
  ['porcupine', '--only', 'warm', '--rounds', '3'],
  ['catalogue', '--part', 'held-out', '--cpu', '45', '--seeds', '6100019'],
  ['catalogue', '--part', 'held-out-servers', '--cpu', '90', '--seeds', '33300007'],
] as const;

for (const [name, ...args] of commands) {
  console.log(`\n${name} ${args.join(' ')}`);
  const file = join(import.meta.dirname, `${name}.ts`);
  const { status } = spawnSync(process.execPath, [file, ...args], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}
