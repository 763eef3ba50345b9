/** Says once in a command that a node's copy of the SDK is old. */

import { basename, dirname, join, relative, resolve } from 'node:path';
import { upFrom } from '#packages/core/ancestors';
import { perCommand } from '#packages/core/command-scope';
import { printError } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { plain } from '#reports/kit/text';
import type { Copy } from './copies.ts';
import { nodeFolder } from './files.ts';
import { copiesInAny, copiesOfAdapter } from './find.ts';

const state = perCommand(() => ({ isSkipping: false, seen: new Set<string>() }));

/** A worker calls it, because its parent has checked the glue already. */
export function skipGlueNotices(): void {
  state().isSkipping = true;
}

function isFirstTime(path: string): boolean {
  const { isSkipping, seen } = state();
  if (isSkipping || seen.has(path)) return false;
  seen.add(path);
  return true;
}

export function updateCommand(adapter: string): string {
  const path = relative('.', adapter);
  return path === 'dissent.yaml' ? 'npx dissent init' : `npx dissent init ${shellWord(path)}`;
}

function noteOld(copies: readonly Copy[], adapter: string): void {
  const old = copies.filter(({ age, path }) => age === 'old' && isFirstTime(path));
  if (old.length === 0) return;
  const files = old.map(({ path }) => shortPath(path)).join(', ');
  printError(plain(`note: the glue is old (${files}); update it with: ${updateCommand(adapter)}`));
}

export function noteOldGlue(adapter: string): void {
  if (/\.ya?ml$/i.test(adapter) && isFirstTime(resolve(adapter)))
    noteOld(copiesOfAdapter(adapter), adapter);
}

/** For a Maelstrom node without an adapter. Its crate is the folder above Cargo's `target`. */
export function noteOldGlueOfBinary(bin: unknown): void {
  if (typeof bin !== 'string' || !isFirstTime(resolve(bin))) return;
  const target = upFrom(resolve(bin)).find((folder) => basename(folder) === 'target');
  if (target === undefined) return;
  const crate = dirname(target);
  const project = basename(crate) === nodeFolder ? dirname(crate) : crate;
  noteOld(copiesInAny([crate, join(project, nodeFolder)]), join(project, 'dissent.yaml'));
}
