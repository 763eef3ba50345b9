/**
 * Bundles the entry points of the package into `.cache/bundles/<id>`. The id changes with any
 * source file, so a bundle is never stale.
 */

import { hash } from 'node:crypto';
import {
  existsSync,
  globSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { withoutRepeatedImports } from '../../../tools/chunk-imports.ts';
import {
  entryPoints,
  inliningOptions,
  root,
  write,
  writeViewers,
} from '../../../tools/contents.ts';
import { isSalted, salt, saltedModule } from '../salt.ts';

const bundles = join(root, '.cache', 'bundles');
const sourceFolders =
  'src packages nemesis workloads checkers reports study sdk/typescript tools test/support'.split(
    ' ',
  );
const launcher = 'test/support/bundle/launch.ts';

/** Longer than any suite that may still use the bundle. */
const keptMs = 3 * 3600_000;

function currentId(): string {
  const files = sourceFolders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && /(?<!\.test)\.(ts|js|css|json)$/.test(entry.name))
    .map(({ parentPath, name }) => join(parentPath, name));
  const stamps = [...files, join(root, 'package.json'), join(root, 'package-lock.json')].map(
    (file) => [file, statSync(file).ctimeMs],
  );
  return hash('sha256', JSON.stringify([salt, stamps])).slice(0, 16);
}

const salting: Plugin = {
  name: 'salting',
  setup(bundler) {
    bundler.onResolve({ filter: /random/ }, ({ path, importer }) =>
      isSalted(path, importer) ? { path: saltedModule } : undefined,
    );
  },
};

async function buildInto(folder: string): Promise<void> {
  const entries = [...entryPoints(), 'reports/viewers.ts'];
  const options = inliningOptions([...entries, launcher], folder, [salting]);
  const { metafile, outputFiles } = await build({ ...options, metafile: true, write: false });
  for (const { path, text } of withoutRepeatedImports(outputFiles)) write(path, text);
  const built = (source: string, extension = '.js'): string =>
    join(folder, source.replace(/\.ts$/, extension));
  const programs = entries.filter(
    (source) => metafile.outputs[relative(root, built(source))].exports.length === 0,
  );
  for (const source of programs) {
    renameSync(built(source), built(source, '.bundled.js'));
    const path = relative(dirname(built(source)), built(launcher));
    write(
      built(source),
      `import { launch } from '${path}';\nawait launch('${source}', import.meta.url);\n`,
    );
  }
  // Each mocha worker would otherwise bundle the viewers again.
  const redirected = { entries, programs: [...programs, 'reports/viewers.ts'] };
  write(join(folder, 'entries.json'), JSON.stringify(redirected));
  writeViewers(folder);
}

/** Returns the id of the bundle of the current sources, which it builds if necessary. */
export async function ensureBundle(): Promise<string> {
  const id = currentId();
  const folder = join(bundles, id);
  if (!existsSync(folder)) {
    // Two suites may start at once, so the folder appears atomically.
    const partial = `${folder}.${process.pid}`;
    await buildInto(partial);
    try {
      renameSync(partial, folder);
    } catch (error) {
      if (!existsSync(folder)) throw error;
    }
  }
  utimesSync(folder, new Date(), new Date());
  for (const name of globSync('*', { cwd: bundles })) {
    const usedMs = statSync(join(bundles, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - usedMs > keptMs) rmSync(join(bundles, name), { recursive: true, force: true });
  }
  return id;
}
