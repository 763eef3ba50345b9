/**
 * An append-only list that moves its older items to a file, so that a long run's events and logs
 * take no memory. Items must survive a round trip through JSON, and must not change once they may
 * have been moved.
 */

import { randomUUID } from 'node:crypto';
import { appendFileSync, closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { outside } from './kernel/running.ts';

/** The place of `chunkLength` compressed items. */
interface Chunk {
  readonly file: string;
  readonly position: number;
  readonly bytes: number;
}

/** The content of a `SpooledList`, in a form that can be sent to another process. */
export interface Spooled<T> {
  readonly chunks: readonly Chunk[];
  readonly latest: readonly T[];
}

/** The number of items in a chunk. The buffers of larger ones would outlive their use for long. */
export const chunkLength = 1000;

/** The number of the latest items that stay in memory. A short run thus needs no file. */
export const itemsKept = 5000;

const read = <T>({ file, position, bytes }: Chunk): T[] =>
  outside(() => {
    const [descriptor, data] = [openSync(file, 'r'), Buffer.alloc(bytes)];
    try {
      readSync(descriptor, data, { position });
    } finally {
      closeSync(descriptor);
    }
    return JSON.parse(inflateRawSync(data).toString()) as T[];
  });

/** Yields the items in order, and reads one chunk at a time. */
export function* batchesOf<T>({ chunks, latest }: Spooled<T>): Generator<readonly T[]> {
  for (const chunk of chunks) yield read(chunk);
  yield latest;
}

export class SpooledList<T> implements Spooled<T> {
  readonly chunks: Chunk[] = [];
  readonly latest: T[] = [];
  #file: string | undefined;
  #fileBytes = 0;

  /**
   * `spool` is a directory for the list's file, which the caller creates and removes. Without it,
   * all items stay in memory.
   */
  constructor(spool?: string) {
    this.#file = spool && outside(() => join(spool, randomUUID()));
  }

  get length(): number {
    return this.chunks.length * chunkLength + this.latest.length;
  }

  push(item: T): void {
    const file = this.#file;
    if (this.latest.push(item) >= itemsKept + chunkLength && file)
      outside(() => this.#moveTo(file));
  }

  /** Forgets the oldest items. `count` is a multiple of `chunkLength`. */
  drop(count: number): void {
    const dropped = this.chunks.splice(0, count / chunkLength);
    this.latest.splice(0, count - dropped.length * chunkLength);
  }

  *[Symbol.iterator](): Generator<T> {
    for (const batch of batchesOf(this)) yield* batch;
  }

  /** Yields the items from the last to the first, and reads only the chunks that are reached. */
  *reversed(): Generator<T> {
    for (let at = this.latest.length - 1; at >= 0; at -= 1) yield this.latest[at] as T;
    for (const chunk of this.chunks.toReversed()) yield* read<T>(chunk).reverse();
  }

  #moveTo(file: string): void {
    const data = deflateRawSync(JSON.stringify(this.latest.slice(0, chunkLength)), { level: 1 });
    try {
      appendFileSync(file, data);
    } catch {
      // A full disk must neither reach the node that printed a line, nor cost the run its verdict.
      this.#file = undefined;
      return;
    }
    this.chunks.push({ file, position: this.#fileBytes, bytes: data.length });
    this.#fileBytes += data.length;
    this.latest.splice(0, chunkLength);
  }
}
