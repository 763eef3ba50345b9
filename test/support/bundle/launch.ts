/**
 * Makes a process or thread resolve entry points to a bundle. This file is itself part of the
 * bundle.
 */

import { readFileSync } from 'node:fs';
import { flushCompileCache, registerHooks } from 'node:module';
import { pinDefaultSeeds } from '../default-seeds.ts';
import { watchStarts } from '../pool/watch.ts';

const sourceUrl = (source: string, bundle: URL): string =>
  new URL(`../../../${source}`, bundle).href;

/**
 * `programs` are the entry points that start a process or a thread, and the viewers; `entries` adds
 * the package's exports.
 */
export function redirect(which: 'entries' | 'programs', bundle: URL): void {
  const sources: string[] = JSON.parse(readFileSync(new URL('entries.json', bundle), 'utf8'))[
    which
  ];
  const targets = new Map(
    sources.map((source) => [
      sourceUrl(source, bundle),
      new URL(source.replace(/\.ts$/, '.js'), bundle).href,
    ]),
  );
  registerHooks({
    resolve(specifier, context, nextResolve) {
      // Chunks need no look at the file system.
      if (/^\..*\.js$/.test(specifier) && String(context.parentURL).startsWith(bundle.href))
        return {
          url: new URL(specifier, context.parentURL).href,
          format: 'module',
          shortCircuit: true,
        };
      const resolved = nextResolve(specifier, context);
      const url = targets.get(resolved.url);
      return url === undefined ? resolved : { url, format: 'module' };
    },
  });
}

/**
 * Runs a program for its stub. A preload, such as a mutant, patches source files, so with one the
 * sources run.
 */
export async function launch(source: string, stub: string): Promise<void> {
  const bundle = new URL(stub.slice(0, -source.length));
  const hasPreload = [process.env['NODE_OPTIONS'], ...process.execArgv]
    .join(' ')
    .includes('--import');
  if (!hasPreload) redirect('entries', bundle);
  if (/^src\/(cli|batch)\//.test(source)) watchStarts();
  // Paths are temporary, so they cannot name the seeds.
  if (source.startsWith('src/cli/'))
    pinDefaultSeeds(process.argv.filter((word) => !word.includes('/')).join(' '));
  await import(hasPreload ? sourceUrl(source, bundle) : stub.replace(/\.js$/, '.bundled.js'));
  // Many of these programs are killed, and would never write it.
  flushCompileCache();
}
