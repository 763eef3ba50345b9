/** Follows a growing file line by line. */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

const chunk = Buffer.allocUnsafe(256 * 1024);

/** The rest of a longer line is dropped. */
const maxLineLength = 16 * 1024 * 1024;

/**
 * If this many bytes before the offset have changed, the file was truncated and has grown again.
 */
const rememberedBytes = 64;

export const sizeOf = (path: string): number =>
  statSync(path, { throwIfNoEntry: false })?.size ?? 0;

export class Tail {
  readonly #decoder = new StringDecoder('utf8');
  #offset = 0;
  #last = Buffer.alloc(0);
  #rest = '';

  static after(path: string, size: number): Tail {
    const tail = new Tail();
    if (size === 0) return tail;
    const fd = openSync(path, 'r');
    try {
      tail.skip(fd, size);
      return tail;
    } finally {
      closeSync(fd);
    }
  }

  /** Passes over the first `size` bytes. */
  skip(fd: number, size: number): void {
    this.#offset = size;
    this.#last = this.#bytesBefore(fd);
  }

  /** The lines completed since the last call, in an open file of this size. */
  *linesIn(fd: number, size: number): Generator<readonly string[]> {
    if (size === this.#offset) return;
    if (!this.#bytesBefore(fd).equals(this.#last)) {
      this.skip(fd, 0);
      this.takeUnfinished();
    }
    while (this.#offset < size) {
      const bytes = readSync(fd, chunk, 0, chunk.length, this.#offset);
      if (bytes === 0) return;
      this.#offset += bytes;
      const end = chunk.subarray(Math.max(0, bytes - rememberedBytes), bytes);
      this.#last = Buffer.concat([this.#last, end]).subarray(-rememberedBytes);
      const lines = this.#decoder.write(chunk.subarray(0, bytes)).split('\n');
      lines[0] = this.#rest.length > maxLineLength ? this.#rest : this.#rest + lines[0];
      this.#rest = lines.pop() ?? '';
      yield lines;
    }
  }

  /** The same for a file that may not exist yet. */
  *linesAt(path: string): Generator<string> {
    const size = sizeOf(path);
    if (size === 0) [this.#offset, this.#last, this.#rest] = [0, Buffer.alloc(0), ''];
    if (size === this.#offset) return;
    const fd = openSync(path, 'r');
    try {
      for (const lines of this.linesIn(fd, size)) yield* lines;
    } finally {
      closeSync(fd);
    }
  }

  takeUnfinished(): string {
    const rest = this.#rest + this.#decoder.end();
    this.#rest = '';
    return rest;
  }

  #bytesBefore(fd: number): Buffer<ArrayBuffer> {
    const bytes = Buffer.alloc(Math.min(this.#offset, rememberedBytes));
    return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, this.#offset - bytes.length));
  }
}
