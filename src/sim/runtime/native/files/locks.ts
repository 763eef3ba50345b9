/** The advisory locks on files. */

import type { Inode } from '../../fs/inodes.ts';
import type { Waker } from '../descriptors/waker.ts';

export interface Lock {
  /** The two kinds never conflict with each other. */
  readonly kind: 'flock' | 'record';
  /** A descriptor table for a POSIX lock, and otherwise a description. */
  readonly owner: object;
  /** -1 unless it is a POSIX lock. */
  readonly pid: number;
  readonly mode: 'shared' | 'exclusive' | 'none';
  readonly start: number;
  readonly end: number;
}

export class FileLocks {
  readonly waiting = new Set<Waker>();
  #held: readonly Lock[] = [];

  conflictWith(wanted: Lock): Lock | undefined {
    if (wanted.mode === 'none') return undefined;
    return this.#held.find(
      ({ kind, owner, mode, start, end }) =>
        kind === wanted.kind &&
        owner !== wanted.owner &&
        start < wanted.end &&
        wanted.start < end &&
        (mode === 'exclusive' || wanted.mode === 'exclusive'),
    );
  }

  /** Replaces the owner's locks in the range, and merges neighbours of one mode. */
  set(lock: Lock): void {
    let { start, end } = lock;
    const kept = this.#held.flatMap((one) => {
      const touches = one.start <= lock.end && lock.start <= one.end;
      if (one.kind !== lock.kind || one.owner !== lock.owner || !touches) return one;
      if (one.mode !== lock.mode) {
        return [
          { ...one, end: lock.start },
          { ...one, start: lock.end },
        ].filter((part) => part.start < part.end);
      }
      [start, end] = [Math.min(start, one.start), Math.max(end, one.end)];
      return [];
    });
    this.#update(lock.mode === 'none' ? kept : [...kept, { ...lock, start, end }]);
  }

  release(owner: object): void {
    this.#update(this.#held.filter((one) => one.owner !== owner));
  }

  #update(held: Lock[]): void {
    this.#held = held.sort((a, b) => a.start - b.start);
    for (const waker of this.waiting) waker.schedule();
    this.waiting.clear();
  }
}

const byInode = new WeakMap<Inode, FileLocks>();

export function locksOf(inode: Inode): FileLocks {
  const locks = byInode.get(inode) ?? new FileLocks();
  byInode.set(inode, locks);
  return locks;
}

export const releaseLocks = (inode: Inode, owner: object): void =>
  byInode.get(inode)?.release(owner);
