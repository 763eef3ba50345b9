/**
 * A node's simulated data directory, with power loss semantics.
 *
 *     write           goes to the page cache
 *     sync            makes a file's contents durable, but not its name
 *     create, rename  go to the directory's journal
 *     syncDirectory   makes the journal durable
 *
 * Only the WAL's directory entry is modelled here. SimDisk holds its contents.
 */

import type { Unsynced } from '#nemesis/world/world';
import { mix } from '../../sim/mix.ts';
import type { Files } from '../node/durable-file.ts';

interface Inode {
  bytes: Uint8Array;
  durable: Uint8Array;
}

type Change =
  | { readonly kind: 'create'; readonly path: string; readonly inode: Inode }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string };

const salts = { journal: 11, bytes: 12 } as const;

const nothing = new Uint8Array();

function apply(names: Map<string, Inode>, change: Change): void {
  if (change.kind === 'create') {
    names.set(change.path, change.inode);
    return;
  }
  const inode = names.get(change.from);
  if (inode === undefined) throw new Error(`ENOENT: no such file, rename '${change.from}'`);
  names.delete(change.from);
  names.set(change.to, inode);
}

export class SimFolder implements Files {
  /** This directory's 32-bit random key, derived from the seed. */
  readonly #key: number;
  #names = new Map<string, Inode>();
  readonly #durable = new Map<string, Inode>();
  /** Unsynced directory operations, in order. */
  #journal: Change[] = [];
  #losses = 0;

  constructor(key: number) {
    this.#key = key;
  }

  exists(path: string): boolean {
    return this.#names.has(path);
  }

  read(path: string): Uint8Array {
    return this.#find(path).bytes;
  }

  write(path: string, bytes: Uint8Array): void {
    const there = this.#names.get(path);
    if (there === undefined) {
      this.#change({ kind: 'create', path, inode: { bytes, durable: nothing } });
    } else there.bytes = bytes;
  }

  sync(path: string): void {
    const inode = this.#find(path);
    inode.durable = inode.bytes;
  }

  rename(from: string, to: string): void {
    this.#change({ kind: 'rename', from, to });
  }

  /** The only directory always exists. */
  makeDirectory(): void {}

  syncDirectory(): void {
    for (const change of this.#journal) apply(this.#durable, change);
    this.#journal = [];
  }

  /** Describes the directory operations that are not durable. */
  get unsynced(): string[] {
    return this.#journal.map((change) =>
      change.kind === 'create'
        ? `creation of ${change.path}`
        : `rename of ${change.from} to ${change.to}`,
    );
  }

  /**
   * Applies a process crash or power loss. With `torn`, a prefix of the journal and some files'
   * contents survive.
   */
  crash(unsynced: Unsynced): void {
    if (unsynced === 'kept') return;
    this.#losses += 1;
    const bits = mix(this.#key, this.#losses);
    if (unsynced === 'torn') {
      const written = mix(bits, salts.journal) % (this.#journal.length + 1);
      for (const change of this.#journal.slice(0, written)) apply(this.#durable, change);
    }
    this.#journal = [];
    this.#names = new Map(this.#durable);
    let number = 0;
    for (const inode of this.#names.values()) {
      number += 1;
      const isWritten = unsynced === 'torn' && mix(mix(bits, salts.bytes), number) % 2 === 0;
      if (isWritten) inode.durable = inode.bytes;
      else inode.bytes = inode.durable;
    }
  }

  #change(change: Change): void {
    apply(this.#names, change);
    this.#journal.push(change);
  }

  #find(path: string): Inode {
    const inode = this.#names.get(path);
    if (inode === undefined) throw new Error(`ENOENT: no such file, open '${path}'`);
    return inode;
  }
}

/** The process was killed between two calls. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

/** Simulates a kill: after `calls` mutating calls, the next one throws Interrupted. */
export function interruptedAfter(calls: number, files: Files): Files {
  let left = calls;
  const counted = <T>(call: () => T): T => {
    if (left === 0) throw new Interrupted();
    left -= 1;
    return call();
  };
  return {
    exists: (path) => files.exists(path),
    read: (path) => files.read(path),
    write: (path, bytes) => counted(() => files.write(path, bytes)),
    sync: (path) => counted(() => files.sync(path)),
    rename: (from, to) => counted(() => files.rename(from, to)),
    makeDirectory: (directory) => files.makeDirectory(directory),
    syncDirectory: (directory) => counted(() => files.syncDirectory(directory)),
  };
}
