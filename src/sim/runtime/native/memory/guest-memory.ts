/** Reads and writes a program's memory through its shim. */

import { Buffer } from 'node:buffer';
import { address, command } from '#packages/syscall-shim/protocol';
import type { Memory } from '../call.ts';
import { check, fail } from '../errors.ts';
import { pageBytes } from '../platform.ts';
import { type Channel, chunkBytes, requests } from '../shim/channel.ts';
import { getWord, setWord } from '../words.ts';

const pathMax = 4096;
/** Up to this size, a loop copies faster than a view is made. */
const shortBytes = 128;
const word = Buffer.alloc(8);
const halfWord = word.subarray(0, 4);

export class GuestMemory implements Memory {
  /** The thread whose call fails if a write faults; 0 for none. */
  tid = 0;
  readonly #channel: Channel;
  /** The words of `requests` with the memory that came with the request in progress. */
  #attachedFrom = 0;
  #attachedTo = 0;
  /** Where the range ends that `#attachedAt` has found. */
  #rangeEnd = 0;

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  attach(from: number, to: number): void {
    this.#attachedFrom = from;
    this.#attachedTo = to;
  }

  /**
   * The byte of `requests` with the memory at this address, or -1 unless all `size` bytes are
   * there.
   */
  #attachedAt(at: number, size: number): number {
    for (let index = this.#attachedFrom; index < this.#attachedTo;) {
      const offset = at - requests.get(index);
      const length = requests.get(index + 1);
      this.#rangeEnd = 8 * (index + 2) + length;
      if (offset >= 0 && offset + size <= length) return 8 * (index + 2) + offset;
      index += 2 + ((length + 7) >> 3);
    }
    return -1;
  }

  /** At least `least` and at most `most` bytes, valid until the next exchange. */
  #view(at: number, least: number, most = least): Buffer {
    const start = this.#attachedAt(at, least);
    if (start >= 0) return requests.bytes.subarray(start, Math.min(this.#rangeEnd, start + most));
    check(this.#channel.ask(command.read, at, most));
    return this.#channel.data;
  }

  read(at: number, size: number): Buffer {
    if (size < 0 || size > 2 ** 31) fail('EFAULT');
    const bytes = Buffer.allocUnsafe(size);
    const start = size <= shortBytes ? this.#attachedAt(at, size) : -1;
    if (start >= 0) {
      for (let i = 0; i < size; i += 1) bytes[i] = requests.bytes[start + i] as number;
      return bytes;
    }
    for (let done = 0; done < size; done += chunkBytes) {
      bytes.set(this.#view(at + done, Math.min(chunkBytes, size - done)), done);
    }
    return bytes;
  }

  stringBytes(at: number, limit = pathMax): Buffer {
    const parts: Buffer[] = [];
    for (let size = 0; size < limit;) {
      const restOfPage = pageBytes - ((at + size) & (pageBytes - 1));
      const part = this.#view(at + size, 1, Math.min(restOfPage, limit - size));
      const end = part.indexOf(0);
      if (end >= 0) return Buffer.concat([...parts, part], size + end);
      parts.push(Buffer.from(part));
      size += part.length;
    }
    return fail('ENAMETOOLONG');
  }

  string(at: number): string {
    const start = this.#attachedAt(at, 1);
    for (let end = start; start >= 0 && end < this.#rangeEnd; end += 1) {
      if (requests.bytes[end] === 0) return requests.bytes.toString(undefined, start, end);
    }
    return this.stringBytes(at).toString();
  }

  int32(at: number): number {
    return this.#view(at, 4).readInt32LE();
  }

  int64(at: number): number {
    return getWord(this.#view(at, 8), 0);
  }

  write(at: number, bytes: Uint8Array): void {
    if (bytes.length > 0 && (at < pageBytes || at + bytes.length > address.shim)) fail('EFAULT');
    for (let done = 0; done < bytes.length; done += chunkBytes) {
      const chunk = bytes.length > chunkBytes ? bytes.subarray(done, done + chunkBytes) : bytes;
      this.#channel.queue(command.write, at + done, this.tid, 0, 0, chunk);
    }
  }

  setInt32(at: number, value: number): void {
    setWord(word, 0, value);
    this.write(at, halfWord);
  }

  setInt64(at: number, value: number): void {
    setWord(word, 0, value);
    this.write(at, word);
  }
}
