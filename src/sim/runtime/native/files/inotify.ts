/** inotify. It reports what native programs do to files, but not the reading of directories. */

import type { Inode } from '../../fs/inodes.ts';
import type { Call, CallTable } from '../call.ts';
import { anonymousInode, Description } from '../descriptors/description.ts';
import { O, POLL } from '../descriptors/flags.ts';
import { ints } from '../descriptors/structs.ts';
import { install } from '../descriptors/table.ts';
import type { Waker } from '../descriptors/waker.ts';
import { errno, fail, requireKnownFlags } from '../errors.ts';
import { byLink, byPath, isDirectory, type Location } from './paths.ts';

// biome-ignore format: a table
export const IN = {
  ACCESS: 1, MODIFY: 2, ATTRIB: 4, CLOSE_WRITE: 8, CLOSE_NOWRITE: 0x10, OPEN: 0x20, MOVED_FROM: 0x40,
  MOVED_TO: 0x80, CREATE: 0x100, DELETE: 0x200, DELETE_SELF: 0x400, MOVE_SELF: 0x800, UNMOUNT: 0x2000,
  Q_OVERFLOW: 0x4000, IGNORED: 0x8000, ONLYDIR: 1 << 24, DONT_FOLLOW: 1 << 25, EXCL_UNLINK: 1 << 26,
  MASK_ADD: 1 << 29, ISDIR: 1 << 30, ONESHOT: 1 << 31,
} as const;

const knownFlags = Object.values(IN).reduce((all, flag) => all | flag, 0);
const queuedMax = 16_384;
const headerBytes = 16;

/** Each observer's watch descriptor and mask. */
const watches = new WeakMap<Inode, Map<Inotify, { readonly id: number; readonly mask: number }>>();

class Inotify extends Description {
  readonly #waker: Waker;
  readonly #watched = new Map<number, Inode>();
  readonly #queue: Buffer[] = [];
  #lastId = 0;

  constructor(waker: Waker, flags: number) {
    super(anonymousInode('inotify'), O.RDONLY | flags);
    this.#waker = waker;
  }

  add(inode: Inode, mask: number): number {
    const old = watches.get(inode)?.get(this);
    const watch = {
      id: old?.id ?? ++this.#lastId,
      mask: mask | (mask & IN.MASK_ADD && (old?.mask ?? 0)),
    };
    watches.set(inode, (watches.get(inode) ?? new Map()).set(this, watch));
    this.#watched.set(watch.id, inode);
    return watch.id;
  }

  remove(id: number): void {
    watches.get(this.#watched.get(id) ?? fail('EINVAL'))?.delete(this);
    this.#watched.delete(id);
    this.push(id, IN.IGNORED, '', 0);
  }

  /** Equal events in a row are merged. */
  push(id: number, mask: number, name: string, cookie: number): void {
    const size = name === '' ? 0 : (Buffer.byteLength(name) + 16) & ~15;
    const event =
      this.#queue.length < queuedMax
        ? Buffer.concat([ints(id, mask, cookie, size), Buffer.from(name)], headerBytes + size)
        : ints(-1, IN.Q_OVERFLOW, 0, 0);
    if (this.#queue.at(-1)?.equals(event)) return;
    this.#queue.push(event);
    this.notify(POLL.IN);
    this.#waker.schedule();
  }

  override events(): number {
    return this.#queue.length > 0 ? POLL.IN : 0;
  }

  override read(size: number): Buffer | undefined {
    if (this.#queue.length === 0) return undefined;
    let [count, left] = [0, size];
    for (const { length } of this.#queue) {
      left -= length;
      if (left < 0) break;
      count += 1;
    }
    return count === 0 ? fail('EINVAL') : Buffer.concat(this.#queue.splice(0, count));
  }

  override unreadBytes(): number {
    return this.#queue.reduce((sum, { length }) => sum + length, 0);
  }

  protected override close(): void {
    for (const inode of this.#watched.values()) watches.get(inode)?.delete(this);
  }
}

function emit(watched: Inode, event: number, name = '', cookie = 0): void {
  for (const [observer, { id, mask }] of watches.get(watched) ?? []) {
    const isWanted = mask & event & ~IN.ISDIR;
    if (isWanted) observer.push(id, event, name, cookie);
    if ((isWanted && mask & IN.ONESHOT) || event === IN.DELETE_SELF) observer.remove(id);
  }
}

const kindOf = (inode: Inode): number => (isDirectory(inode) ? IN.ISDIR : 0);

/** To the watches on the file and on its directory. */
export function reportUse(inode: Inode, event: number): void {
  if (inode.parent && inode.links > 0) emit(inode.parent, event | kindOf(inode), inode.name);
  emit(inode, event | kindOf(inode));
}

/**
 * After an entry was set to `inode`, or removed. Both halves of a rename have the same `cookie`,
 * and anything else has 0.
 */
export function reportEntry(
  { parent, name, inode: old }: Location,
  inode: Inode | undefined,
  cookie: number,
): void {
  if (inode) emit(parent, (cookie ? IN.MOVED_TO : IN.CREATE) | kindOf(inode), name, cookie);
  if (inode && cookie) emit(inode, IN.MOVE_SELF);
  if (old === undefined) return;
  if (!isDirectory(old) && (inode || !cookie)) emit(old, IN.ATTRIB);
  if (old.links === 0) emit(old, IN.DELETE_SELF);
  if (!inode) emit(parent, (cookie ? IN.MOVED_FROM : IN.DELETE) | kindOf(old), name, cookie);
}

function create(call: Call, flags: number): number {
  requireKnownFlags(flags, O.CLOEXEC | O.NONBLOCK);
  call.io.disk.isWatched = true;
  call.io.table.invalidateAll();
  return install(call, new Inotify(call.io.waker, flags), flags);
}

function inotifyOf(call: Call, fd: number): Inotify {
  const description = call.io.table.get(fd);
  return description instanceof Inotify ? description : fail('EINVAL');
}

export const inotifyCalls: CallTable = {
  inotify_init: (call) => create(call, 0),
  inotify_init1: create,
  inotify_add_watch(call, fd, at, mask) {
    requireKnownFlags(mask, knownFlags);
    const inode = mask & IN.DONT_FOLLOW ? byLink(call, at) : byPath(call, at);
    return mask & IN.ONLYDIR && !isDirectory(inode)
      ? errno.ENOTDIR
      : inotifyOf(call, fd).add(inode, mask);
  },
  inotify_rm_watch(call, fd, id) {
    inotifyOf(call, fd).remove(id | 0);
    return 0;
  },
};
