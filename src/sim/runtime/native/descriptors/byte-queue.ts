/** The unread bytes of a pipe or a connection. */

import { joined } from './structs.ts';

export class ByteQueue {
  size = 0;
  readonly #chunks: Buffer[] = [];

  push(bytes: Buffer): void {
    if (bytes.length > 0) this.#chunks.push(bytes);
    this.size += bytes.length;
  }

  /** Returns up to `size` bytes, and removes them unless it `peeks`. */
  take(size: number, peeks: boolean): Buffer {
    if (this.#chunks.length === 1 && this.size <= size) {
      if (peeks) return this.#chunks[0] as Buffer;
      this.size = 0;
      return this.#chunks.pop() as Buffer;
    }
    const parts: Buffer[] = [];
    let [left, whole] = [size, 0];
    for (const chunk of this.#chunks) {
      if (chunk.length > left) {
        parts.push(chunk.subarray(0, left));
        if (!peeks) this.#chunks[whole] = chunk.subarray(left);
        break;
      }
      parts.push(chunk);
      left -= chunk.length;
      whole += 1;
    }
    if (!peeks) {
      this.#chunks.splice(0, whole);
      this.size = Math.max(0, this.size - size);
    }
    return joined(parts);
  }
}
