/** The main packages of a Go module or workspace. */

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
import { type Candidate, output, sourceText, type Toolchain, type Tree } from './toolchain.ts';

/** The text of the go.mod that governs a folder. */
function moduleOf(tree: Tree, folder: string): string {
  const file = join(folder, 'go.mod');
  if (existsSync(join(tree.root, file))) return sourceText(tree, file);
  return folder === '.' ? '' : moduleOf(tree, dirname(folder));
}

function presetOf(module: string): Candidate['preset'] {
  const direct = module.replace(/^.*\/\/ *indirect.*|\/\/.*/gm, '');
  if (/github\.com\/hashicorp\/raft["\s]/.test(direct)) return 'hashicorp-raft';
  return /go\.etcd\.io\/(?:etcd\/)?raft\b/.test(direct) ? 'etcd' : undefined;
}

const isMain = (text: string): boolean =>
  /^package main\b/m.test(text) &&
  /^func main\(/m.test(text) &&
  !/^\/\/(?:go:build| \+build) (?:ignore|tools)\b/m.test(text);

/** Badger compiles for WebAssembly, but cannot open its files there. */
const nativeOnly = /github\.com\/dgraph-io\/badger\b/;

export function nativeGo(path: string, name: string): Omit<Candidate, 'source'> {
  const binary = join(output, name);
  return {
    words: [binary],
    build: `go build -C ${shellWord(path)} -o "$PWD"/${shellWord(binary)}`,
  };
}

function programOf(tree: Tree, folder: string): Omit<Candidate, 'source'> {
  const [path, name] = [folder === '.' ? '.' : `./${folder}`, basename(resolve(tree.root, folder))];
  if (!nativeOnly.test(moduleOf(tree, folder))) return { go: path, words: [name] };
  return nativeGo(path, name);
}

export const go: Toolchain = {
  manifests: ['go.mod', 'go.work'],
  placeholder: { words: ['server'], go: './cmd/server' },
  inspect(tree) {
    const path = /^[ \t]*module\s+"?([^\s"]+)/m.exec(moduleOf(tree, '.'))?.[1];
    const mains = tree.files.filter(
      (file) => /(?<!_test)\.go$/.test(file) && isMain(sourceText(tree, file)),
    );
    const byPackage = new Map(mains.map((source) => [dirname(source), source]));
    return {
      name: path && basename(path.replace(/\/v\d+$/, '')),
      candidates: [...byPackage].map(([folder, source]) => ({
        source,
        ...programOf(tree, folder),
        preset: presetOf(moduleOf(tree, folder)),
      })),
    };
  },
};
