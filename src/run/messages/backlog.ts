/** The bytes of a stream that belong to no complete message yet. */

import { noBytes } from './frame.ts';

/** A stream with a longer message is not decoded any further. */
export const messageBytesMax = 32 * 2 ** 20;

export class Backlog {
  bytes: Buffer = noBytes;
  /** Of `bytes` in the stream. */
  offset = 0;
  /** Begins with `bytes`, and has room for more. Frames refer to it, so nothing is overwritten. */
  #store: Buffer = noBytes;

  add(chunk: Buffer): void {
    const { length } = this.bytes;
    if (length === 0) {
      this.bytes = this.#store = chunk;
      return;
    }
    if (length + chunk.length > this.#store.length) {
      this.#store = Buffer.allocUnsafe(2 * length + chunk.length);
      this.#store.set(this.bytes);
    }
    this.#store.set(chunk, length);
    this.bytes = this.#store.subarray(0, length + chunk.length);
  }

  drop(count: number): void {
    const isAll = count >= this.bytes.length;
    this.offset += count;
    this.bytes = isAll ? noBytes : this.bytes.subarray(count);
    this.#store = isAll ? noBytes : this.#store.subarray(count);
  }
}
