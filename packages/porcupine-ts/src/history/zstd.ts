/**
 * Decompresses multi-frame zstd, as written by parallel compressors or by concatenation. Node's
 * stream stops at the first frame that ends inside an input chunk, and drops the rest.
 */

import { pipeline, Readable } from 'node:stream';
import zlib from 'node:zlib';

/** Older versions of Node lack it. */
export const canUnpackZstd = (): boolean => typeof zlib.createZstdDecompress === 'function';

/** Feeds chunks to the decompressor, and retains those that it may not have consumed. */
class Input {
  readonly #source: AsyncIterator<Uint8Array>;
  #buffered: Uint8Array[] = [];
  /** Bytes of the current frame that precede `#buffered`. */
  #discardedBytes = 0;
  #leftover: Uint8Array | undefined;
  #pendingRead: Promise<unknown> = Promise.resolve();

  constructor(source: AsyncIterable<Uint8Array>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  async *chunks(usedBytes: () => number): AsyncGenerator<Uint8Array> {
    for (;;) {
      this.#discard(usedBytes());
      const read = this.#next();
      this.#pendingRead = read;
      const chunk = await read;
      if (chunk === undefined) return;
      yield chunk;
    }
  }

  async #next(): Promise<Uint8Array | undefined> {
    const left = this.#leftover;
    this.#leftover = undefined;
    const chunk = left ?? (await this.#source.next()).value;
    if (chunk !== undefined) this.#buffered.push(chunk);
    return chunk;
  }

  #discard(usedBytes: number): void {
    for (let first = this.#buffered[0]; first !== undefined; first = this.#buffered[0]) {
      if (this.#discardedBytes + first.length > usedBytes) return;
      this.#discardedBytes += first.length;
      this.#buffered.shift();
    }
  }

  /** Saves the unconsumed input for the next frame. Returns false if there is none. */
  async endFrame(usedBytes: number): Promise<boolean> {
    await this.#pendingRead;
    const rest = Buffer.concat(this.#buffered).subarray(usedBytes - this.#discardedBytes);
    this.#buffered = [];
    this.#discardedBytes = 0;
    this.#leftover = rest.length === 0 ? undefined : rest;
    return rest.length > 0;
  }
}

/** Yields the bytes of all frames. Errors have a `code`, like those of Node's stream. */
export async function* unpackZstd(
  compressed: AsyncIterable<Uint8Array>,
  chunkSize: number,
): AsyncGenerator<Uint8Array> {
  const input = new Input(compressed);
  let used = 0;
  do {
    const frame = zlib.createZstdDecompress({ chunkSize });
    pipeline(Readable.from(input.chunks(() => frame.bytesWritten)), frame, () => {});
    yield* frame;
    used = frame.bytesWritten;
  } while (await input.endFrame(used));
}
