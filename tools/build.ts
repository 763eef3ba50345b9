/**
 * Builds `dist` for the package, as part of `npm pack`: declarations by `tsc -p tsconfig.build.json`, JavaScript by esbuild, which joins
 * it to few files, and the scripts and style sheets of report pages. `porcupine-ts` is carried along, so that nothing has to be found
 * elsewhere.
 */

import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { buildSync, transformSync } from 'esbuild';
import {
  entryPoints,
  exported,
  type Manifest,
  manifestIn,
  root,
  write,
  writeViewers,
} from './contents.ts';

const dist = join(root, 'dist');
const carried = 'checkers/porcupine-ts';

/** An import by name of what `dist` holds: `porcupine-ts`, `porcupine-ts/history` or `#src/errors`. */
const named = /(\bfrom\s*|\bimport\s*\(?\s*)(["'])(porcupine-ts|#)([^"']*)\2/g;

/** Gives such an import the path of its file, which TypeScript finds in every mode. Throws an Error for what porcupine-ts does not export. */
function redirect(text: string, file: string, { exports }: Manifest): string {
  return text.replace(named, (_, before: string, quote: string, name: string, rest: string) => {
    const source = name === '#' ? `${rest}.ts` : exports[`.${rest}`];
    if (source === undefined) throw new Error(`${file}: porcupine-ts exports no .${rest}`);
    const target = name === '#' ? source : posix.join(carried, source);
    const path = posix.relative(posix.dirname(file), target.replace(/\.ts$/, '.js'));
    return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
  });
}

/** Declarations name types of Node, which TypeScript 6 and newer load only when they are told to. */
const nodeTypes = '/// <reference types="node" />\n';

function declare(): void {
  execFileSync('tsc', ['-p', 'tsconfig.build.json'], { cwd: root, stdio: 'inherit' });
  const manifest = manifestIn(carried);
  for (const file of globSync('**/*.d.ts', { cwd: dist })) {
    if (file.startsWith(carried)) continue;
    const text = redirect(readFileSync(join(dist, file), 'utf8'), file, manifest);
    writeFileSync(join(dist, file), `${nodeTypes}${text}`);
  }
}

/** A relative import, also as a type. */
const relative = /(?:\bfrom\s*|\bimport\s*\(?\s*)["'](\.[^"']*)["']/g;

/** Removes the declarations that no export leads to: two thirds of them, which nobody could use. */
function prune(entries: readonly string[]): void {
  const needed = new Set<string>();
  const visit = (file: string): void => {
    if (needed.has(file)) return;
    needed.add(file);
    for (const [, path = ''] of readFileSync(join(dist, file), 'utf8').matchAll(relative)) {
      visit(posix.join(posix.dirname(file), path.replace(/\.[jt]s$/, '.d.ts')));
    }
  };
  for (const source of entries) visit(source.replace(/\.ts$/, '.d.ts'));
  for (const file of globSync('**/*.d.ts', { cwd: dist })) {
    if (!needed.has(file)) rmSync(join(dist, file));
  }
}

/** For programs; the command line says it without a stack. */
const refusal =
  'if (Number.parseInt(globalThis.process.versions.node) < 24) throw new Error("dissent needs Node 24 or newer, and this is "' +
  ' + globalThis.process.version + ": `npm install node@24` brings one into your folder.");';

/** esbuild drops comments only together with the whitespace, so the code is printed twice. Users read the comments in the declarations. */
function withoutComments(code: string): string {
  const options = { charset: 'utf8', target: 'node24' } as const;
  return transformSync(transformSync(code, { ...options, minifyWhitespace: true }).code, options)
    .code;
}

/**
 * Joins the modules that are always loaded together, because Node needs a third of a millisecond for each file. Every module stays one
 * instance, however it is reached. Throws an Error for code that looks for files beside its own, which is in another place then.
 */
function bundle(entries: readonly string[], { dependencies, peerDependencies }: Manifest): void {
  const { outputFiles } = buildSync({
    absWorkingDir: root,
    entryPoints: [...entries],
    outdir: dist,
    outbase: root,
    chunkNames: 'shared/[name]-[hash]',
    bundle: true,
    splitting: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node24',
    external: Object.keys({ ...dependencies, ...peerDependencies }),
    charset: 'utf8',
    // Keeps names and line breaks, so stack traces stay readable.
    minifySyntax: true,
    banner: { js: refusal },
  });
  for (const { path, text } of outputFiles) {
    const [place] = /\bimport\.meta\.(url|dirname|filename|main)\b.*/.exec(text) ?? [];
    if (place !== undefined) throw new Error(`use import.meta.resolve('#...') instead of ${place}`);
    write(path, withoutComments(text));
  }
}

const manifest = manifestIn('.');
rmSync(dist, { recursive: true, force: true });
declare();
prune(exported(manifest));
bundle(entryPoints(), manifest);
writeViewers(dist);
