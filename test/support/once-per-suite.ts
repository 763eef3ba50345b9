/** Costly set-ups that files of both pools share, such as an installed package. */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inspect } from 'node:util';

function createRoot(): string {
  const path = fs.mkdtempSync(join(tmpdir(), 'dissent-suite-'));
  fs.chmodSync(path, 0o755);
  process.on('exit', () => {
    // The installed archive is read-only.
    execFileSync('chmod', ['-R', 'u+w', path]);
    fs.rmSync(path, { recursive: true });
  });
  return path;
}

process.env['DISSENT_TEST_SET_UPS'] ??= createRoot();
const root = process.env['DISSENT_TEST_SET_UPS'];

/** The first caller fills the folder, and the others wait for it. All throw if that fails. */
export async function oncePerSuite(
  name: string,
  fill: (folder: string) => unknown,
): Promise<string> {
  const folder = join(root, name);
  const [done, failure] = [`${folder}.done`, `${folder}.failure`];
  // Returns the path only to the process that has created it.
  if (fs.mkdirSync(folder, { recursive: true }) !== undefined) {
    await Promise.try(fill, folder).catch((error) => fs.writeFileSync(failure, inspect(error)));
    fs.writeFileSync(done, '');
  }
  while (!fs.existsSync(done)) await delay(200);
  if (fs.existsSync(failure)) throw new Error(fs.readFileSync(failure, 'utf8'));
  return folder;
}
