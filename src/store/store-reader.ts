/** Reads the documents of a store, and never follows a link or path out of it. */

import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readFileSync,
  realpathSync,
} from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import type { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { migratedDocument } from '../run/folder/migrate/index.ts';

/** Larger documents are not indexed. */
const bytesMax = 64_000_000;

/** A file's modification time and size; empty if it does not exist. */
export type Stamp = string;

export function stampOf(path: string): Stamp {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isFile() === true ? `${found.mtimeMs} ${found.size}` : '';
}

/** Whether a path is in or below a folder. Both must be real paths. */
export function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return way !== '..' && !way.startsWith(`..${sep}`) && !way.startsWith(sep) && !/^\w:/.test(way);
}

/** The real path, if it exists and is within one of these real folders. */
export function realWithin(path: string, folders: readonly string[]): string | undefined {
  try {
    const real = realpathSync.native(path);
    return folders.some((folder) => isWithin(folder, real)) ? real : undefined;
  } catch {
    return undefined;
  }
}

/** The same for regular files only. */
export function fileWithin(path: string, folders: readonly string[]): string | undefined {
  const real = realWithin(path, folders);
  const isFile = real !== undefined && lstatSync(real, { throwIfNoEntry: false })?.isFile();
  return isFile ? real : undefined;
}

export class StoreReader {
  /** The store's real path. */
  readonly root: string;
  /**
   * The files that were read, relative to the store. An entry is current while these are unchanged.
   */
  readonly stamps: Record<string, Stamp> = {};
  /** Caches whether folders are in the store. */
  readonly #folders = new Map<string, boolean>();

  constructor(root: string) {
    this.root = root;
  }

  /** A path relative to the store, with `/` as the separator. */
  nameOf(path: string): string {
    const start = `${this.root}${sep}`;
    const way = path.startsWith(start) ? path.slice(start.length) : relative(this.root, path);
    return sep === '/' ? way : way.replaceAll(sep, '/');
  }

  /** Empty for anything but a regular file in the store. */
  #stampOf(path: string): Stamp {
    const folder = dirname(path);
    const isInside = this.#folders.get(folder) ?? realWithin(folder, [this.root]) !== undefined;
    this.#folders.set(folder, isInside);
    return isInside ? stampOf(path) : '';
  }

  /**
   * A document; undefined where there is no such file in the store. Throws BadInput for one that is
   * damaged, or of a newer Dissent.
   */
  document<Value>(path: string, schema: z.ZodType<Value>): Value | undefined {
    const name = this.nameOf(path);
    const stamp = this.#stampOf(path);
    this.stamps[name] = stamp;
    if (stamp === '') return undefined;
    let value: unknown;
    try {
      value = JSON.parse(textOf(path));
    } catch (error) {
      if (error instanceof BadInput) throw error;
      throw new BadInput(`${name} cannot be read: ${(error as Error).message}`);
    }
    const parsed = schema.safeParse(migratedDocument(value, name));
    if (parsed.success) return parsed.data;
    const [issue] = parsed.error.issues;
    throw new BadInput(`${name} is damaged: ${issue?.path.join('.')}: ${issue?.message}`);
  }

  /** The path relative to the store, if there is a file; for links. */
  page(...parts: readonly string[]): string | undefined {
    const path = join(...parts);
    const name = this.nameOf(path);
    if (this.#stampOf(path) !== '') return name;
    // It may be written later. Only its existence matters.
    this.stamps[name] = '';
    return undefined;
  }
}

/** Does not block on a pipe that has replaced the file. */
function textOf(path: string): string {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const { size } = fstatSync(fd);
    if (size > bytesMax) throw new BadInput(`${path} is larger than ${bytesMax / 1e6} MB`);
    return readFileSync(fd, 'utf8');
  } finally {
    closeSync(fd);
  }
}
