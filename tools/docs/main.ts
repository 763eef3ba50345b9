/**
 * `npm run docs`: regenerates the reference pages of the manual. With `--check` it only names those
 * that are out of date.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { generators, regenerated } from './pages.ts';
import { closeProject } from './project.ts';

using _ = { [Symbol.dispose]: closeProject };

for (const page of Object.keys(generators)) {
  const text = await regenerated(page);
  if (text === readFileSync(page, 'utf8')) continue;
  if (process.argv.includes('--check')) {
    console.log(`${page} is out of date`);
    process.exitCode = 1;
  } else {
    writeFileSync(page, text);
    console.log(`updated ${page}`);
  }
}
