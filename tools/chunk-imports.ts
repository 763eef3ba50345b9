/**
 * esbuild lets every entry point import every chunk below it, and Node resolves each of those
 * imports through the file system.
 */

import { dirname, join } from 'node:path';

interface Chunk {
  readonly path: string;
  readonly text: string;
}

const chunkImport = /^import (\{[^}]*\} from )?"(\.[^"]*\/chunk-\w+\.js)";\n/gm;

/**
 * Drops each import without names whose chunk an earlier import has loaded. Chunks have no cycles,
 * so the order of evaluation stays the same.
 */
export function withoutRepeatedImports(chunks: readonly Chunk[]): readonly Chunk[] {
  const imports = new Map(
    chunks.map(({ path, text }) => [
      path,
      [...text.matchAll(chunkImport)].map(([, , target = '']) => join(dirname(path), target)),
    ]),
  );
  return chunks.map(({ path, text }) => {
    const loaded = new Set<string>();
    const load = (file: string): boolean => {
      if (loaded.has(file)) return false;
      loaded.add(file);
      for (const next of imports.get(file) ?? []) load(next);
      return true;
    };
    const kept = (statement: string, names: string | undefined, target: string): string =>
      load(join(dirname(path), target)) || names !== undefined ? statement : '';
    return { path, text: text.replace(chunkImport, kept) };
  });
}
