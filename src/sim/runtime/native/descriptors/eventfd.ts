/** eventfd: a counter with which threads wake an event loop. */

import type { Call, CallTable } from '../call.ts';
import { fail, requireKnownFlags } from '../errors.ts';
import { anonymousInode, Description } from './description.ts';
import { O, POLL } from './flags.ts';
import { install } from './table.ts';

const EFD_SEMAPHORE = 1;
const countMax = 2n ** 64n - 2n;

function bytesOf(count: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigUInt64LE(count);
  return bytes;
}

export class EventCounter extends Description {
  readonly #isSemaphore: boolean;
  #count: bigint;

  constructor(count: number, flags: number) {
    super(anonymousInode('eventfd'), O.RDWR | (flags & O.NONBLOCK));
    this.#isSemaphore = (flags & EFD_SEMAPHORE) !== 0;
    this.#count = BigInt(count);
  }

  override events(): number {
    return (this.#count > 0n ? POLL.IN : 0) | (this.#count < countMax ? POLL.OUT : 0);
  }

  override read(size: number): Buffer | undefined {
    if (size < 8) fail('EINVAL');
    if (this.#count === 0n) return undefined;
    const taken = this.#isSemaphore ? 1n : this.#count;
    this.#count -= taken;
    this.notify(POLL.OUT);
    return bytesOf(taken);
  }

  override wholeInput(): Buffer | undefined {
    if (this.events() !== (POLL.IN | POLL.OUT)) return undefined;
    for (const { wanted = ~0 } of this.watchers) if (wanted & POLL.OUT) return undefined;
    return this.#isSemaphore ? undefined : bytesOf(this.#count);
  }

  override write(bytes: Buffer): number | undefined {
    const added = bytes.length === 8 ? bytes.readBigUInt64LE() : fail('EINVAL');
    if (added > countMax) fail('EINVAL');
    if (this.#count + added > countMax) return undefined;
    this.#count += added;
    this.notify(POLL.IN);
    return 8;
  }
}

function eventfd2(call: Call, count: number, flags: number): number {
  requireKnownFlags(flags, O.CLOEXEC | O.NONBLOCK | EFD_SEMAPHORE);
  return install(call, new EventCounter(count >>> 0, flags), flags);
}

export const eventfdCalls: CallTable = {
  eventfd: (call, count) => eventfd2(call, count, 0),
  eventfd2,
};
