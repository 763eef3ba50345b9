/** What `init` learns from a project's files. It only reads them, and runs no build tool. */

import fs, { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'smol-toml';
import { BadInput, messageOf } from '#packages/core/errors';
import { plainJsonOf } from '#packages/core/user-files/jsonc';
import { readUserText } from '#packages/core/user-files/text';
import type { PresetName } from '../../system-kind/events/events.ts';

export interface Tree {
  readonly root: string;
  /** Relative to the root, without build output and tests. */
  readonly files: readonly string[];
}

/** A program that may be the server. */
export interface Candidate {
  /** Its entry point, relative to the root. */
  readonly source: string;
  /** The start of its command. */
  readonly words: readonly string[];
  /** The rest of it, with placeholders, if a known server hosts the program on the client port. */
  readonly args?: string;
  /** The clients' protocol, if it is known. */
  readonly protocol?: 'redis';
  readonly build?: string | undefined;
  /** Further files that `build` needs, by name. */
  readonly files?: Readonly<Record<string, string>>;
  readonly go?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** For Python: the command that runs a script which imports the project. */
  readonly python?: readonly string[];
  readonly preset?: PresetName | undefined;
  /** Whether the manifest names it as the program to run. */
  readonly isDeclared?: boolean;
  /** The executable's name, if the path of its source does not tell it. */
  readonly name?: string;
}

export interface Toolchain {
  readonly manifests: readonly string[];
  /** The draft's program if the project has none. */
  readonly placeholder: Omit<Candidate, 'source'>;
  /** Default: a manifest always marks a project. */
  isProject?(tree: Tree): boolean;
  inspect(tree: Tree): { readonly name: unknown; readonly candidates: readonly Candidate[] };
}

/** For builds that must leave the user's own alone. */
export const output = 'build/dissent';

export const has = ({ root }: Tree, file: string): boolean => existsSync(join(root, file));

/** Whether a file is a test, an example or the like, and no part of the product. */
export const isAuxiliary = (file: string): boolean =>
  /(?:^|[/_.-])(?:tests?|spec|examples?|demos?|bench\w*|docs?|scripts?|tools?)[/_.-]/.test(file);

/** Returns a file's text for searching, in which bytes that are not UTF-8 do not matter. */
export function sourceText({ root }: Tree, file: string): string {
  return new TextDecoder().decode(readFileSync(join(root, file))).replace(/\r\n?/g, '\n');
}

export type Table = Readonly<Record<string, unknown>>;

/** Throws BadInput. */
export function readToml(file: string): Table {
  const text = readUserText(file, 'the manifest');
  try {
    return parse(text, { integersAsBigInt: 'asNeeded' });
  } catch (error) {
    throw new BadInput(`cannot read the manifest ${file}: ${messageOf(error).trimEnd()}`);
  }
}

/** Empty if the file is missing or unreadable, as a template is. By default it is JSON. */
export function tableIn(
  tree: Tree,
  file: string,
  decode = (text: string): unknown => JSON.parse(plainJsonOf(text)),
): Table {
  try {
    return tableAt(decode(sourceText(tree, file)));
  } catch {
    return {};
  }
}

/** Relative to the root, and outside `node_modules`. */
export const filesMatching = ({ root }: Tree, globs: readonly string[]): string[] =>
  fs.globSync(globs, { cwd: root, exclude: (path) => basename(path) === 'node_modules' });

/** The table at this path; empty if there is none. */
export function tableAt(value: unknown, ...path: readonly string[]): Table {
  const found = path.reduce((table, key) => Object(table)[key], value);
  return typeof found === 'object' && found !== null ? (found as Table) : {};
}

export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
