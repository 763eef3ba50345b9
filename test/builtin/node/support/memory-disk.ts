/**
 * An in-memory file whose I/O the test completes step by step. `bytes` is the current content, and
 * `durable` what would survive a power loss.
 */

import type { Done } from '#src/builtin/node/wal';
import type { ByteFile } from '#src/builtin/node/wal-files';

/** A pending call. */
interface Waiting {
  readonly kind: 'write' | 'sync';
  readonly perform: () => void;
}

export class MemoryDisk implements ByteFile {
  readonly syncsMax = 2;
  bytes: Buffer;
  durable: Buffer;
  closed = false;
  writes = 0;
  syncs = 0;
  /** The number of the sync that last set `durable`. */
  #synced = 0;
  readonly #waiting: Waiting[];
  #failure: { readonly kind: 'write' | 'sync'; readonly error: Error } | undefined;

  /** Files that share `waiting` complete their calls in submission order. */
  constructor(bytes: Buffer, waiting: Waiting[] = []) {
    this.bytes = bytes;
    this.durable = bytes;
    this.#waiting = waiting;
  }

  write(bytes: Buffer, position: number, done: Done): void {
    this.writes += 1;
    this.later('write', done, () => {
      const behind = this.bytes.subarray(position + bytes.length);
      this.bytes = Buffer.concat([this.bytes.subarray(0, position), bytes, behind]);
    });
  }

  sync(done: Done): void {
    this.syncs += 1;
    const [number, covered] = [this.syncs, this.bytes];
    this.later('sync', done, () => {
      if (number < this.#synced) return;
      this.#synced = number;
      this.durable = covered;
    });
  }

  close(): void {
    this.closed = true;
  }

  /** The next call of this kind fails. */
  failNext(kind: 'write' | 'sync', error: Error): void {
    this.#failure = { kind, error };
  }

  get inFlight(): number {
    return this.#waiting.length;
  }

  /** Completes the oldest call, or the newest. False when there is none. */
  step(which: 'oldest' | 'newest' = 'oldest'): boolean {
    const next = which === 'oldest' ? this.#waiting.shift() : this.#waiting.pop();
    next?.perform();
    return next !== undefined;
  }

  /** Completes all calls, including those issued meanwhile. */
  drain(): void {
    while (this.step());
  }

  later(kind: 'write' | 'sync', done: Done, effect: () => void): void {
    const perform = (): void => {
      const failure = this.#failure;
      if (failure?.kind === kind) {
        this.#failure = undefined;
        done(failure.error);
        return;
      }
      effect();
      done(null);
    };
    this.#waiting.push({ kind, perform });
  }
}
