/** `npm run site`: builds the manual as a static site in `site/`, which also works offline. */

import { cpSync, mkdtempDisposableSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { manifestIn, root, write } from '../contents.ts';
import { generate } from './generator.ts';
import { sidebarOf, sourcesOf } from './sources.ts';

/** Replaces the folder `out` with the site of the checkout's manual. */
export async function buildSite(out: string, checkout: string = root): Promise<void> {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'dissent-site-'));
  for (const [path, text] of sourcesOf(checkout)) write(join(scratch.path, 'docs', path), text);
  cpSync(join(import.meta.dirname, 'site.css'), join(scratch.path, 'docs/site.css'));
  write(
    join(scratch.path, 'mkdocs.yml'),
    readFileSync(join(import.meta.dirname, 'mkdocs.yml'), 'utf8') +
      stringify({ site_name: `Dissent ${manifestIn('.').version}`, nav: sidebarOf(checkout) }),
  );
  await generate(scratch.path);
  rmSync(out, { recursive: true, force: true });
  cpSync(join(scratch.path, 'site'), out, { recursive: true });
}

if (import.meta.main) {
  try {
    await buildSite(join(root, 'site'));
    console.log(join(root, 'site/index.html'));
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  }
}
