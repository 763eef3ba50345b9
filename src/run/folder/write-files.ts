/** Writes the files of a simulated run, which produces its data much faster than a real one. */

import { appendFileSync } from 'node:fs';
import { HarnessFailure } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import { LineEncoder } from './line-encoder.ts';

const chunkBytes = 1024 * 1024;

/** Appends to text files in large chunks. */
export class BufferedFiles {
  readonly #waiting = new Map<string, string[]>();
  readonly #sizes = new Map<string, number>();

  append(path: string, text: string): void {
    const lines = this.#waiting.get(path) ?? [];
    lines.push(text);
    this.#waiting.set(path, lines);
    const size = (this.#sizes.get(path) ?? 0) + text.length;
    this.#sizes.set(path, size);
    if (size > chunkBytes) this.#write(path);
  }

  close(): void {
    for (const path of this.#waiting.keys()) this.#write(path);
  }

  #write(path: string): void {
    const lines = this.#waiting.get(path) ?? [];
    this.#waiting.set(path, []);
    this.#sizes.set(path, 0);
    append(path, lines.join(''));
  }
}

/** Appends to a file. Throws HarnessFailure. */
export function append(path: string, text: string | Uint8Array): void {
  try {
    appendFileSync(path, text);
  } catch (error) {
    throw new HarnessFailure(
      `cannot write ${path}: ${(error as Error).message}.\nnext: make room, or name another folder with --out, and run it again: the same seed gives the same run`,
      { cause: error },
    );
  }
}

export function writeHistory(path: string, history: History): void {
  const encoder = new LineEncoder(chunkBytes);
  append(path, '');
  for (const operation of history) {
    encoder.line(operation);
    if (encoder.length >= chunkBytes) append(path, encoder.take());
  }
  append(path, encoder.take());
}
