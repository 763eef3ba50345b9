/** Pipes and FIFOs. */

import { limit } from '#packages/syscall-shim/protocol';
import type { Inode } from '../../fs/inodes.ts';
import { type Call, type CallTable, hint } from '../call.ts';
import { fail, requireKnownFlags } from '../errors.ts';
import { ByteQueue } from './byte-queue.ts';
import { Description, type Direction, memoryInode } from './description.ts';
import { O, POLL, S } from './flags.ts';
import type { Forecast } from './forecast.ts';
import type { TaskIo } from './io.ts';
import { install, installPair } from './table.ts';
import type { Waker } from './waker.ts';

/** PIPE_BUF: a write of up to this size is never split. */
const atomicBytes = 4096;
const capacityMax = 2 ** 20;

export const pipeInode = (): Inode => memoryInode(S.IFIFO | 0o600, 'pipe:');

class Pipe {
  readonly queue = new ByteQueue();
  readonly ends = new Set<PipeEnd>();
  capacity = 65_536;

  get room(): number {
    return this.capacity - this.queue.size;
  }

  has(direction: Direction): boolean {
    for (const end of this.ends) if (end.allows(direction)) return true;
    return false;
  }
}

const pipes = new WeakMap<Inode, Pipe>();

export class PipeEnd extends Description {
  readonly pipe: Pipe;
  /** Whether the other end has ever been open since this one. */
  hadPeer: boolean;
  readonly #waker: Waker;

  constructor(inode: Inode, flags: number, waker: Waker) {
    super(inode, flags);
    this.#waker = waker;
    this.pipe = pipes.get(inode) ?? new Pipe();
    pipes.set(inode, this.pipe);
    this.pipe.ends.add(this);
    this.hadPeer = this.pipe.has('read') && this.pipe.has('write');
    for (const end of this.pipe.ends) end.hadPeer ||= this.hadPeer;
    this.announce(0);
  }

  override events(): number {
    const { pipe } = this;
    const input =
      (pipe.queue.size > 0 ? POLL.IN : 0) | (this.hadPeer && !pipe.has('write') ? POLL.HUP : 0);
    const output = (pipe.room >= atomicBytes ? POLL.OUT : 0) | (pipe.has('read') ? 0 : POLL.ERR);
    return (this.allows('read') ? input : 0) | (this.allows('write') ? output : 0);
  }

  override predict(forecast: Forecast, _fd: number, { table }: TaskIo): void {
    forecast.hints |= hint.isPipe;
    if (this.allows('read')) {
      if (this.#isWaiting()) forecast.hints |= hint.noInput;
      return;
    }
    if (!this.allows('write') || this.references > 1 || !this.pipe.has('read')) return;
    // Otherwise this process could notice that a write has yet to be performed.
    for (const end of this.pipe.ends) {
      if (end.watchers.size > 0) return;
      if (end !== this && end.descriptors.some((one) => one.table === table)) return;
    }
    forecast.room = Math.max(0, this.pipe.room);
  }

  override invalidate(): void {
    for (const end of this.pipe.ends) super.invalidate.call(end);
  }

  override wholeInput(): Buffer | undefined {
    const { queue, room } = this.pipe;
    const isSimple = this.events() === POLL.IN && room >= atomicBytes && this.pipe.has('write');
    return isSimple && queue.size <= limit.offeredBytes ? this.peek(queue.size) : undefined;
  }

  override peek(size: number): Buffer | undefined {
    return this.#isWaiting() ? undefined : this.pipe.queue.take(size, true);
  }

  override read(size: number): Buffer | undefined {
    if (this.#isWaiting()) return undefined;
    if (this.pipe.room < atomicBytes) this.announce(POLL.OUT);
    return this.pipe.queue.take(size, false);
  }

  override write(bytes: Buffer): number | undefined {
    const { room, queue } = this.pipe;
    if (bytes.length === 0) return 0;
    if (!this.pipe.has('read')) fail('EPIPE');
    if (room < Math.min(bytes.length, atomicBytes)) return undefined;
    queue.push(bytes.length > room ? bytes.subarray(0, room) : bytes);
    this.announce(POLL.IN);
    return Math.min(room, bytes.length);
  }

  override unreadBytes(): number {
    return this.pipe.queue.size;
  }

  resize(wanted: number): number {
    if (wanted > capacityMax) fail('EPERM');
    const capacity = Math.max(atomicBytes, 2 ** Math.ceil(Math.log2(wanted)));
    if (capacity < this.pipe.queue.size) fail('EBUSY');
    this.pipe.capacity = capacity;
    this.announce(POLL.OUT);
    return capacity;
  }

  protected announce(events: number): void {
    for (const end of this.pipe.ends) {
      end.notify(events);
      if (end.#waker !== this.#waker) end.#waker.schedule();
    }
  }

  protected override close(): void {
    this.pipe.ends.delete(this);
    if (this.pipe.ends.size === 0) pipes.delete(this.inode);
    this.announce(POLL.HUP);
  }

  #isWaiting(): boolean {
    return this.pipe.queue.size === 0 && this.pipe.has('write');
  }
}

/** Waits for the other end, unless an unnamed pipe is opened again through /proc. */
export function openFifo(call: Call, inode: Inode, flags: number): number | undefined {
  const end = new PipeEnd(inode, flags, call.io.waker);
  const fd = install(call, end, flags);
  end.hadPeer ||= inode.parent === undefined;
  if (end.hadPeer || (end.isNonblocking && end.allows('read'))) return fd;
  const abandon = (): 'restart' => {
    call.io.table.close(fd);
    return end.isNonblocking ? fail('ENXIO') : 'restart';
  };
  if (end.isNonblocking) abandon();
  return call.wait(() => (end.hadPeer ? fd : undefined), { onSignal: abandon });
}

function pipe2(call: Call, out: number, flags: number): number {
  requireKnownFlags(flags, O.CLOEXEC | O.NONBLOCK);
  const inode = pipeInode();
  const ends = [O.RDONLY, O.WRONLY].map((mode) => new PipeEnd(inode, mode | flags, call.io.waker));
  return installPair(call, out, ends, flags);
}

export const pipeCalls: CallTable = { pipe: (call, out) => pipe2(call, out, 0), pipe2 };
