/**
 * Removes the Node requirements from package-lock.json that would make `npm ci` warn on Node 20.
 * npm compares them with its own Node, but a checkout runs on the Node 26 that it installs.
 * Requirements of Node 26 or newer stay. `--check` only reports.
 */

import { readFileSync, writeFileSync } from 'node:fs';

const file = new URL('../package-lock.json', import.meta.url);
const lock: { packages: Record<string, { engines?: { node?: string } }> } = JSON.parse(
  readFileSync(file, 'utf8'),
);
const satisfied = Object.values(lock.packages).filter(({ engines }) =>
  /^>= ?2[1-5]\b/.test(engines?.node ?? ''),
);

if (!process.argv.includes('--check')) {
  for (const entry of satisfied) delete entry.engines;
  writeFileSync(file, `${JSON.stringify(lock, null, 2)}\n`);
} else if (satisfied.length > 0) {
  console.error('package-lock.json makes `npm ci` warn on Node 20; run `npm run format`');
  process.exitCode = 1;
}
