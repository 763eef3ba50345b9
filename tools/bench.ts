/** Runs a benchmark: `npm run bench -- NAME [ARGUMENTS]`. Without a name, lists them. */

import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { writeExampleGlue } from './example-glue.ts';

const folder = join(import.meta.dirname, '..', 'bench');

// A file with exports is a module that benchmarks share.
const names = globSync('*.ts', { cwd: folder })
  .filter((file) => !/^export /m.test(readFileSync(join(folder, file), 'utf8')))
  .map((file) => basename(file, '.ts'))
  .toSorted();
const usage = `usage: npm run bench -- NAME [ARGUMENTS]\n\nbenchmarks:\n  ${names.join('\n  ')}`;

const [name, ...args] = process.argv.slice(2);
if (name === undefined || name === '--help') {
  console.log(usage);
} else if (names.includes(name)) {
  writeExampleGlue();
  const file = join(folder, `${name}.ts`);
  process.exitCode = spawnSync(process.execPath, [file, ...args], { stdio: 'inherit' }).status ?? 1;
} else {
  console.error(`There is no benchmark "${name}".\n${usage}`);
  process.exitCode = 1;
}
