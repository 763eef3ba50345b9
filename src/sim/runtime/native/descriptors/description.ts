/**
 * An open file description: what one or more descriptors refer to. No method blocks; undefined
 * means that the caller would have to.
 */

import { File, type Inode } from '../../fs/inodes.ts';
import type { Call, TaskView } from '../call.ts';
import { fail } from '../errors.ts';
import { O, POLL } from './flags.ts';
import type { Forecast } from './forecast.ts';
import type { TaskIo } from './io.ts';
import type { Descriptor } from './table.ts';

export interface Watcher {
  /** The events that it reacts to; by default all. */
  readonly wanted?: number;
  /** Of an epoll interest. */
  readonly fd?: number;
  readonly epoll?: { readonly id: number };
  onChange(events: number): void;
  onClose(): void;
}

export type Direction = 'read' | 'write';

/** An inode that is not on the disk. `name` is shown in /proc/self/fd. */
export const memoryInode = (mode: number, name = ''): File =>
  Object.assign(new File(), { mode, name, isVolatile: true });

export const anonymousInode = (kind: string): File => memoryInode(0o600, `anon_inode:[${kind}]`);

export class Description {
  readonly inode: Inode;
  readonly watchers = new Set<Watcher>();
  /** In all processes. */
  readonly descriptors: Descriptor[] = [];
  /** How epoll learns of events: from `notify`, by calling `events` each time, or not at all. */
  readonly readiness: 'notified' | 'polled' | 'none' = 'notified';
  /** The access mode and the status flags. */
  flags: number;
  references = 0;

  constructor(inode: Inode, flags: number) {
    this.inode = inode;
    this.flags = flags & ~O.CLOEXEC;
  }

  get isNonblocking(): boolean {
    return (this.flags & O.NONBLOCK) !== 0;
  }

  /** Whether EPIPE comes with SIGPIPE. */
  get isStream(): boolean {
    return true;
  }

  allows(direction: Direction): boolean {
    const mode = this.flags & O.ACCMODE;
    return mode === O.RDWR || mode === (direction === 'read' ? O.RDONLY : O.WRONLY);
  }

  /** The poll events that apply now. */
  events(_caller?: TaskView): number {
    return POLL.IN | POLL.OUT;
  }

  /** Adds to a forecast that so far has only the flags. */
  predict(_forecast: Forecast, _fd: number, _io: TaskIo): void {}

  /** Call it when `predict` may promise less. `notify` and each call on a descriptor do so. */
  invalidate(): void {
    for (const { table, fd } of this.descriptors) table.invalidate(fd);
  }

  /** See `forecast.epoll`. */
  protected epollWatching(fd: number): number {
    if (this.watchers.size > 1) return -1;
    for (const one of this.watchers) return one.fd === fd ? (one.epoll?.id ?? -1) : -1;
    return 0;
  }

  /** All its input, if one read would take that and change no other forecast. */
  wholeInput(): Buffer | undefined {
    return undefined;
  }

  timeoutNs(_direction: Direction): number {
    return Infinity;
  }

  read(_size: number, _call: Call): Buffer | undefined {
    return fail('EINVAL');
  }

  /** What `read` would return. */
  peek(_size: number): Buffer | undefined {
    return fail('EINVAL');
  }

  /** May keep `bytes`, and may take only a prefix. */
  write(_bytes: Buffer, _call: Call): number | undefined {
    return fail('EINVAL');
  }

  seek(_offset: number, _whence: number): number {
    return fail('ESPIPE');
  }

  unreadBytes(): number {
    return fail('ENOTTY');
  }

  /** Announces that these events may have begun: an edge, for epoll. */
  notify(events = ~0): void {
    this.invalidate();
    for (const watcher of this.watchers) watcher.onChange(events);
  }

  retain(): this {
    this.references += 1;
    this.invalidate();
    return this;
  }

  release(): void {
    this.references -= 1;
    if (this.references > 0) return this.invalidate();
    for (const watcher of this.watchers) watcher.onClose();
    this.close();
  }

  protected close(): void {}
}
