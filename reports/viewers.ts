/**
 * The script and style sheet of each kind of page, bundled from its `viewer` folder. The published
 * package has them prebuilt, so that users need no bundler.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { BuildOptions } from 'esbuild';

const entryIn = (folder: string, script = 'main.ts', style = 'style.css') => ({
  script: `${folder}/viewer/${script}`,
  style: `${folder}/viewer/${style}`,
});

/** Entry points, relative to this file. A new kind of page is one more line. */
export const viewers = {
  run: entryIn('run', 'main.ts', 'run.css'),
  history: entryIn('run', 'history.ts', 'run.css'),
  comparison: entryIn('compare'),
  curves: entryIn('curves'),
  scorecard: entryIn('scorecard'),
  store: entryIn('store'),
  scenario: entryIn('scenario'),
  // The playground bundles the built-in algorithms, so its sources are in a higher layer.
  playground: entryIn('../study/playground'),
} as const;

export type ViewerName = keyof typeof viewers;

/** The text of a bundled script and a bundled style sheet. */
export interface Viewer {
  readonly script: string;
  readonly style: string;
}

/** By name, because the published package has this code in a file of another folder. */
const here = import.meta.resolve('#reports/viewers');
const isPublished = here.endsWith('.js');
const loaded = new Map<ViewerName, Viewer>();

/** Read or bundled once per process. Throws esbuild's error when the viewer does not compile. */
export function viewer(name: ViewerName): Viewer {
  const known = loaded.get(name);
  if (known !== undefined) return known;
  const found = isPublished ? readViewer(name) : bundleViewer(name);
  loaded.set(name, found);
  return found;
}

const viewerFile = (name: string): string => fileURLToPath(new URL(name, here));

/** Compressed, which makes the package smaller by a seventh. */
const readText = (file: string): string =>
  gunzipSync(readFileSync(viewerFile(`viewer/${file}.gz`))).toString();

const readViewer = (name: ViewerName): Viewer => ({
  script: readText(`${name}.js`),
  style: readText(`${name}.css`),
});

/** From its sources. Throws esbuild's error when they do not compile. */
export function bundleViewer(name: ViewerName): Viewer {
  const { script, style } = viewers[name];
  return {
    script: bundle(viewerFile(script), { format: 'iife' }),
    style: bundle(viewerFile(style), {}),
  };
}

/**
 * Ctrl-C also kills esbuild's service process, and an interrupted command still writes its report.
 */
function build(options: BuildOptions) {
  // A development dependency: only the sources need it.
  const { buildSync, stop } = createRequire(here)('esbuild') as typeof import('esbuild');
  const attempt = () => buildSync({ ...options, write: false, metafile: true });
  try {
    return attempt();
  } catch (error) {
    if (!/The service (is no longer running|was stopped)/.test(String(error))) throw error;
    void stop();
    return attempt();
  }
}

function bundle(file: string, options: { readonly format?: 'iife' }): string {
  const { outputFiles, metafile } = build({
    ...options,
    // By default esbuild keeps the working directory of its first use, which may be gone.
    absWorkingDir: viewerFile('.'),
    entryPoints: [file],
    bundle: true,
    minify: true,
    charset: 'utf8',
    target: 'es2022',
    legalComments: 'none',
    logLevel: 'silent',
  });
  const code = outputFiles.map(({ text }) => text.trim());
  return [...licencesOf(Object.keys(metafile.inputs)), ...code].join('\n');
}

/**
 * The licences of bundled packages, as comments, because sharing a report redistributes their code.
 */
function licencesOf(files: readonly string[]): readonly string[] {
  const folders = files.map((file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0]);
  return [...new Set(folders)]
    .filter((folder) => folder !== undefined)
    .map(
      (folder) =>
        `/*\n${readFileSync(resolve(viewerFile('.'), folder, 'LICENSE'), 'utf8').trim()}\n*/`,
    );
}
