/**
 * Builds `dist` for the package, as part of `npm pack`: declarations by
 * `tsc -p tsconfig.build.json`, JavaScript by esbuild, which bundles it into a few files, and the
 * scripts and style sheets of report pages. The workspaces `porcupine-ts` and `dissent-study` are
 * bundled too, so the package does not depend on them.
 */

import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync, transformSync } from 'esbuild';
import { withoutRepeatedImports } from './chunk-imports.ts';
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
const carried = 'packages/porcupine-ts';

/** A bare import of a module in `dist`: `#src/errors`, or an export of a workspace. */
const named = /(\bfrom\s*|\bimport\s*\(?\s*)(["'])((?:porcupine-ts|dissent-study|#)[^"']*)\2/g;

/**
 * Rewrites such imports to relative paths, which work in every module resolution mode. Throws for a
 * path that a workspace does not export.
 */
function redirect(text: string, file: string): string {
  return text.replace(named, (_, before: string, quote: string, specifier: string) => {
    const source = posix.relative(root, fileURLToPath(import.meta.resolve(specifier)));
    const path = posix.relative(posix.dirname(file), source.replace(/\.ts$/, '.js'));
    return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
  });
}

/** The declarations use Node's types, which TypeScript 6 and newer load only on request. */
const nodeTypes = '/// <reference types="node" />\n';

function declare(): void {
  // One thread, so that the order of inferred properties is the same in every build.
  execFileSync('tsc', ['-p', 'tsconfig.build.json', '--singleThreaded'], {
    cwd: root,
    stdio: 'inherit',
  });
  for (const file of globSync('**/*.d.ts', { cwd: dist })) {
    if (file.startsWith(carried)) continue;
    const text = redirect(readFileSync(join(dist, file), 'utf8'), file);
    writeFileSync(join(dist, file), `${nodeTypes}${text}`);
  }
}

/** A relative import, also as a type. */
const relative = /(?:\bfrom\s*|\bimport\s*\(?\s*)["'](\.[^"']*)["']/g;

/** Removes the declarations that are unreachable from the exports, about two thirds of them. */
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

/** For library users. The CLI reports the same without a stack trace. */
const versionCheck =
  'if (Number.parseInt(globalThis.process.versions.node) < 26) throw new Error("dissent needs Node 26 or newer, and this is "' +
  ' + globalThis.process.version + ": `npm install node@26` brings one into your folder.");';

/**
 * Drops comments and whitespace; users read the declarations. Names and short lines keep stack
 * traces readable.
 */
const compacted = (code: string): string =>
  transformSync(code, { charset: 'utf8', target: 'node26', minifyWhitespace: true, lineLimit: 120 })
    .code;

/**
 * Bundles the modules that are always loaded together, because Node needs a third of a millisecond
 * for each file. Every module stays one instance, however it is reached. Throws an Error for code
 * that locates files relative to itself, because bundling moves it.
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
    target: 'node26',
    // An older Node must parse the code to reach the version check.
    supported: { using: false },
    external: Object.keys({ ...dependencies, ...peerDependencies }),
    charset: 'utf8',
    minifySyntax: true,
    banner: { js: versionCheck },
  });
  for (const { path, text } of withoutRepeatedImports(outputFiles)) {
    const [place] = /\bimport\.meta\.(url|dirname|filename|main)\b.*/.exec(text) ?? [];
    if (place !== undefined) throw new Error(`use import.meta.resolve('#...') instead of ${place}`);
    write(path, compacted(text));
  }
}

/**
 * Jest has its own `require`, which cannot load ES modules, and its own `process`. So a CommonJS
 * entry point asks Node's, and gets the same instance as an `import` does.
 */
function writeCommonEntry(source: string): void {
  const stem = join(dist, source.replace(/\.ts$/, ''));
  const target = `'./${posix.basename(source, '.ts')}.js'`;
  write(
    `${stem}.cjs`,
    `${versionCheck}
const host = require('node:vm').runInThisContext('process');
module.exports = host.getBuiltinModule('node:module').createRequire(__filename)(${target});
`,
  );
  write(`${stem}.d.cts`, `// @ts-ignore: older compilers reject this\nexport * from ${target};\n`);
}

const manifest = manifestIn('.');
rmSync(dist, { recursive: true, force: true });
declare();
prune(exported(manifest));
bundle(entryPoints(), manifest);
for (const source of exported(manifest)) writeCommonEntry(source);
writeViewers(dist);
