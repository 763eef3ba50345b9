/** Installs and runs Zensical. It stays out of `npm ci`, because only the site needs it. */

import { hash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
} from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';

const cache = join(import.meta.dirname, '../../.cache');
const requirements = join(import.meta.dirname, 'requirements.txt');

/** The search runs in a worker, which a page from the file system cannot start without this. */
const shim = 'iframe-worker@1.0.4';

async function installed(): Promise<string> {
  const pip = await execa({ reject: false })`python3 -m pip --version`;
  if (pip.failed) throw new Error('the site needs python3 (3.11.5 or newer) with pip');
  const key = hash('sha256', pip.stdout + shim + readFileSync(requirements, 'utf8'));
  const folder = join(cache, `site-${key.slice(0, 12)}`);
  if (existsSync(folder)) return folder;

  console.error('Installing the generator of the site in .cache');
  mkdirSync(cache, { recursive: true });
  using partial = mkdtempDisposableSync(`${folder}-`);
  await execa`python3 -m pip install --quiet --no-compile --target ${partial.path} -r ${requirements}`;
  await execa`npm install --no-audit --no-fund --ignore-scripts --prefix ${partial.path} ${shim}`;
  // Another build may have finished first.
  if (!existsSync(folder)) renameSync(partial.path, folder);
  return folder;
}

/** Builds `site` from `mkdocs.yml` and `docs` in the folder. Rejects if a link is dead. */
export async function generate(cwd: string): Promise<void> {
  const tools = await installed();
  for (const file of ['shim/index.js', 'LICENSE']) {
    cpSync(join(tools, 'node_modules/iframe-worker', file), join(cwd, 'docs/iframe-worker', file));
  }
  await execa({ cwd, env: { PYTHONPATH: tools } })`python3 -m zensical build --strict`;
}
