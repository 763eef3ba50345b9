/** Names in the folder below: lookups, and changes with the way back. What is removed is kept aside until its removal is durable. */

import {
  type BigIntStats,
  chmodSync,
  closeSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { Inodes } from './inodes.ts';
import type { CrashModel } from './model/crash-model.ts';
import { type DirectoryEntry, Refusal } from './protocol.ts';

export interface Found {
  readonly inode: number;
  readonly stats: BigIntStats;
}

/** Who asks, and thus owns what is made. */
export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export class Names {
  readonly #root: string;
  readonly #kept: string;
  readonly #model: CrashModel<number>;
  readonly #inodes: Inodes;
  #keptCount = 0;

  /** `kept` is a folder on the same file system as `root`, and outside it. Both exist. */
  constructor(root: string, kept: string, model: CrashModel<number>) {
    this.#root = root;
    this.#kept = kept;
    this.#model = model;
    this.#inodes = new Inodes(lstatSync(root, { bigint: true }).ino);
  }

  /** Where it is in the folder below. Throws Refusal ESTALE for what has no name. */
  path(inode: number): string {
    const path = this.#inodes.path(inode);
    if (path === undefined) throw new Refusal('ESTALE');
    return join(this.#root, path);
  }

  /** From the root of the folder; undefined for a file without a name. */
  relativePath(inode: number): string | undefined {
    return this.#inodes.path(inode);
  }

  hasName(inode: number): boolean {
    return this.#inodes.path(inode) !== undefined;
  }

  lookup(parent: number, name: string): Found {
    const stats = lstatSync(join(this.path(parent), name), { bigint: true });
    return { inode: this.#inodes.known(parent, name, stats.ino), stats };
  }

  forget(inode: number, lookups: number): void {
    this.#inodes.forget(inode, lookups);
  }

  entries(inode: number): readonly DirectoryEntry[] {
    const dot = (name: string): DirectoryEntry => ({ name, type: 4 });
    const inside = readdirSync(this.path(inode), { withFileTypes: true }).map((entry) => ({
      name: entry.name,
      type: entry.isDirectory() ? 4 : entry.isSymbolicLink() ? 10 : entry.isFile() ? 8 : 0,
    }));
    return [dot('.'), dot('..'), ...inside];
  }

  readlink(inode: number): string {
    return readlinkSync(this.path(inode));
  }

  makeFile(parent: number, name: string, mode: number, owner: Owner): Found {
    return this.#make(parent, name, owner, (path) =>
      closeSync(openSync(path, 'wx', mode & 0o7777)),
    );
  }

  makeDirectory(parent: number, name: string, mode: number, owner: Owner): Found {
    return this.#make(parent, name, owner, (path) => {
      mkdirSync(path);
      chmodSync(path, mode & 0o7777);
    });
  }

  makeSymlink(parent: number, name: string, target: string, owner: Owner): Found {
    return this.#make(parent, name, owner, (path) => symlinkSync(target, path));
  }

  link(inode: number, parent: number, name: string): Found {
    return this.#make(parent, name, undefined, (path) => linkSync(this.path(inode), path));
  }

  removeFile(parent: number, name: string): void {
    const path = join(this.path(parent), name);
    if (lstatSync(path).isDirectory()) throw new Refusal('EISDIR');
    this.#remove(parent, name);
  }

  removeDirectory(parent: number, name: string): void {
    const path = join(this.path(parent), name);
    if (!lstatSync(path).isDirectory()) throw new Refusal('ENOTDIR');
    if (readdirSync(path).length > 0) throw new Refusal('ENOTEMPTY');
    this.#remove(parent, name);
  }

  /** `mustBeNew`: RENAME_NOREPLACE. */
  move(
    from: { readonly parent: number; readonly name: string },
    to: { readonly parent: number; readonly name: string },
    mustBeNew: boolean,
  ): void {
    const source = join(this.path(from.parent), from.name);
    const target = join(this.path(to.parent), to.name);
    const moving = lstatSync(source, { bigint: true });
    const there = lstatSync(target, { bigint: true, throwIfNoEntry: false });
    if (there !== undefined && mustBeNew) throw new Refusal('EEXIST');
    // POSIX: two names of one file stay as they are.
    if (there?.ino === moving.ino) return;
    if (there !== undefined) refuseToReplace(moving, there, target);
    const kept = there === undefined ? undefined : this.#keep(to.parent, to.name);
    renameSync(source, target);
    this.#model.recordOperation({
      kind: 'rename',
      paths: [this.#relative(from.parent, from.name), this.#relative(to.parent, to.name)],
      directories: [from.parent, to.parent],
      inode: this.#inodes.named(from.parent, from.name),
      replaces: kept !== undefined,
      undo() {
        renameSync(target, source);
        kept?.undo();
      },
      onDurable: () => kept?.onDurable(),
    });
    this.#inodes.moved(from, to);
  }

  /** Invalidates all inode numbers, because the backing directory has changed without the kernel's knowledge. */
  reset(): void {
    this.#inodes.reset();
  }

  #make(
    parent: number,
    name: string,
    owner: Owner | undefined,
    make: (path: string) => void,
  ): Found {
    const path = join(this.path(parent), name);
    make(path);
    if (
      owner !== undefined &&
      (owner.uid !== process.getuid?.() || owner.gid !== process.getgid?.())
    ) {
      lchownSync(path, owner.uid, owner.gid);
    }
    const found = this.lookup(parent, name);
    this.#model.recordOperation({
      kind: 'creation',
      paths: [this.#relative(parent, name)],
      directories: [parent],
      inode: found.inode,
      undo: () => (found.stats.isDirectory() ? rmdirSync : unlinkSync)(path),
    });
    return found;
  }

  #remove(parent: number, name: string): void {
    const path = this.#relative(parent, name);
    const kept = this.#keep(parent, name);
    this.#model.recordOperation({ kind: 'removal', paths: [path], directories: [parent], ...kept });
  }

  /** Moves what has this name aside. */
  #keep(parent: number, name: string): { undo(): void; onDurable(): void } {
    const path = join(this.path(parent), name);
    const { nlink } = lstatSync(path);
    this.#keptCount += 1;
    const kept = join(this.#kept, String(this.#keptCount));
    renameSync(path, kept);
    const inode = this.#inodes.named(parent, name);
    this.#inodes.unnamed(parent, name);
    if (inode !== undefined && nlink === 1) this.#inodes.gone(inode);
    return {
      undo: () => renameSync(kept, path),
      onDurable: () => rmSync(kept, { recursive: true, force: true }),
    };
  }

  #relative(parent: number, name: string): string {
    return join(this.#inodes.path(parent) ?? '', name);
  }
}

/** What rename(2) refuses, before anything has been moved. */
function refuseToReplace(moving: BigIntStats, there: BigIntStats, path: string): void {
  if (there.isDirectory()) {
    if (!moving.isDirectory()) throw new Refusal('EISDIR');
    if (readdirSync(path).length > 0) throw new Refusal('ENOTEMPTY');
  } else if (moving.isDirectory()) {
    throw new Refusal('ENOTDIR');
  }
}
