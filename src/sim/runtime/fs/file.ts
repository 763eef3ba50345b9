/** The cached contents of a simulated file. Files are sparse: servers preallocate large ones. */

import { pageBytes } from '#packages/faulty-folder/model/failed-pages';
import type { Change, Extent, Step } from '#packages/faulty-folder/model/undo-steps';

/** Receives every range that may have changed, and an empty one after a resize. */
export type Watcher = (offset: number, length: number) => void;

export class Contents {
  size = 0;
  readonly watchers = new Set<Watcher>();
  /** By number. A missing page is a hole, and everything beyond `size` is zero. */
  readonly #pages = new Map<number, Buffer>();

  constructor(initial: Buffer = Buffer.alloc(0)) {
    this.#store(0, initial);
  }

  /** A copy. */
  get bytes(): Buffer {
    return this.slice(0, this.size);
  }

  /** The size without a hole at the end, rounded up to whole pages. */
  get dataEnd(): number {
    const last = this.#pages.keys().reduce((a, b) => Math.max(a, b), -1);
    return Math.min(this.size, (last + 1) * pageBytes);
  }

  get allocated(): number {
    return this.#pages.size * pageBytes;
  }

  /** Returns the number of bytes read. */
  read(offset: number, into: Uint8Array): number {
    const length = Math.max(0, Math.min(into.length, this.size - offset));
    into.fill(0, 0, length);
    for (const extent of this.extents(offset, offset + length)) {
      into.set(extent.bytes, extent.offset - offset);
    }
    return length;
  }

  /** A copy, shorter at the end of the file. */
  slice(offset: number, length: number): Buffer {
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, this.size - offset)));
    this.read(offset, bytes);
    return bytes;
  }

  /** `bytes` is not empty. */
  write(offset: number, bytes: Uint8Array): Change {
    const { size: sizeBefore, allocated } = this;
    const replaced = this.#copy(offset, offset + bytes.length);
    this.#store(offset, bytes);
    const allocates = this.allocated > allocated;
    return { replaced, offset, length: bytes.length, sizeBefore, sizeAfter: this.size, allocates };
  }

  truncate(size: number): Change {
    const sizeBefore = this.size;
    const replaced = this.#copy(size, sizeBefore);
    this.#resize(size);
    return { replaced, offset: size, length: 0, sizeBefore, sizeAfter: size };
  }

  /** Applies a step of a power loss or of corruption. Zeros restore holes. */
  apply(step: Step): void {
    if (step.kind === 'resize') this.#resize(step.size);
    else if (step.bytes.some((byte) => byte !== 0)) this.#store(step.offset, step.bytes);
    else this.#clear(step.offset, step.offset + step.bytes.length);
  }

  #copy(start: number, end: number): Extent[] {
    return this.extents(start, Math.min(end, this.size)).map(({ offset, bytes }) => ({
      offset,
      bytes: Buffer.from(bytes),
    }));
  }

  /** Views of the pages in a range. */
  extents(start: number, end: number): Extent[] {
    const first = Math.floor(start / pageBytes);
    const count = start < end ? Math.ceil(end / pageBytes) - first : 0;
    const extents: Extent[] = [];
    const add = (number: number): void => {
      const base = number * pageBytes;
      const offset = Math.max(start, base);
      const page = this.#pages.get(number);
      if (page === undefined) return;
      const isWhole = offset === base && end >= base + pageBytes;
      extents.push({ offset, bytes: isWhole ? page : page.subarray(offset - base, end - base) });
    };
    if (count > this.#pages.size) {
      for (const number of this.#pages.keys())
        if (number >= first && number < first + count) add(number);
    } else {
      for (let number = first; number < first + count; number += 1) add(number);
    }
    return extents;
  }

  #store(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const number = Math.floor((offset + done) / pageBytes);
      const within = offset + done - number * pageBytes;
      const page = this.#pages.get(number) ?? Buffer.alloc(pageBytes);
      this.#pages.set(number, page);
      page.set(bytes.subarray(done, done + pageBytes - within), within);
      done += pageBytes - within;
    }
    this.size = Math.max(this.size, offset + bytes.length);
    for (const watcher of this.watchers) watcher(offset, bytes.length);
  }

  #clear(start: number, end: number): void {
    for (const { offset, bytes } of this.extents(start, end)) {
      if (bytes.length === pageBytes) this.#pages.delete(offset / pageBytes);
      else bytes.fill(0);
      for (const watcher of this.watchers) watcher(offset, bytes.length);
    }
  }

  #resize(size: number): void {
    if (size < this.size) this.#clear(size, Math.ceil(this.size / pageBytes) * pageBytes);
    this.size = size;
    for (const watcher of this.watchers) watcher(size, 0);
  }
}
