/**
 * A fast path for the long histories of runs: lines with their exact layout are parsed from bytes
 * into columns, ten times as fast.
 */

import { closeSync, openSync, readSync, statSync } from 'node:fs';
import type { Collected } from '../collector.ts';
import { parseJson } from '../json-text.ts';
import { tornLine } from '../jsonl.ts';
import { LineParser, nemesisEventIn } from './line.ts';
import { listOf } from './list.ts';
import { LongHistory } from './long-history.ts';

/** Smaller files fit into memory as plain objects. */
const longBytes = 64 * 2 ** 20;

const chunkBytes = 2 ** 22;
const lineFeed = 0x0a;

class LongReader {
  readonly history = new LongHistory();
  readonly #parser = new LineParser(this.history);

  /**
   * Parses the complete lines and returns the offset of the remainder; undefined if a line has
   * another layout.
   */
  read(bytes: Uint8Array): number | undefined {
    let start = 0;
    for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, start)) {
      if (!this.#line(bytes, start, end)) return undefined;
      start = end + 1;
    }
    return start;
  }

  #line(bytes: Uint8Array, start: number, end: number): boolean {
    const kind = this.#parser.read(bytes, start, end);
    if (kind === 'client') this.history.add(this.#parser.row);
    if (kind !== 'nemesis') return kind === 'client';
    const event = nemesisEventIn(parseJson(Buffer.from(bytes.subarray(start, end)).toString()));
    if (event !== undefined) this.history.addNemesisEvent(event);
    return event !== undefined;
  }
}

/**
 * Undefined if the file is smaller than `minBytes` or has another layout. The caller then uses
 * the general reader.
 */
export function readLong(file: string, minBytes = longBytes): Collected | undefined {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size < minBytes) return undefined;
  const reader = new LongReader();
  const fd = openSync(file, 'r');
  try {
    const buffer = Buffer.allocUnsafe(chunkBytes);
    let rest = 0;
    for (let read = -1; read !== 0;) {
      read = readSync(fd, buffer, rest, chunkBytes - rest, null);
      const bytes = buffer.subarray(0, rest + read);
      const start = reader.read(bytes);
      // Runs never write a line longer than the buffer.
      if (start === undefined || (start === 0 && bytes.length === chunkBytes)) return undefined;
      buffer.copyWithin(0, start, bytes.length);
      rest = bytes.length - start;
    }
    return collected(file, reader.history, buffer.toString('utf8', 0, rest));
  } finally {
    closeSync(fd);
  }
}

/** `rest` is the text after the last line feed. */
function collected(file: string, long: LongHistory, rest: string): Collected | undefined {
  const { length } = long;
  if (parseJson(rest) !== undefined) return undefined;
  return {
    history: listOf(long),
    lines: listOf({ length, at: (index) => index + 1 }),
    warnings: rest.trim() === '' ? [] : [tornLine(file, { text: rest, number: length + 1 })],
  };
}
