/** Text files, line by line, without ever holding the whole file. */

import { BadInput } from '../errors.ts';
import type { Collected } from './collector.ts';
import type { FormatReader } from './reader.ts';
import { notText, textOf } from './text.ts';

/** One line of a text, without its line break. */
export interface Line {
  readonly text: string;
  /** Counts from 1, as editors do. */
  readonly number: number;
  /** False for a last line without a line break, which may be truncated. */
  readonly terminated: boolean;
}

export interface LinesOptions {
  /**
   * Replaces invalid UTF-8 with U+FFFD instead of refusing it. Only for logs, since distinct values
   * could become equal. Default false.
   */
  readonly lenient?: boolean;
}

// biome-ignore lint/suspicious/noConfusingVoidType: most visitors return nothing, and should not have to say so
type Visit = (line: Line) => boolean | void;

/** The maximum length of a line or value: half of V8's limit for a string. */
export const longestPart = 2 ** 28;

/** The error for exceeding `longestPart`. */
export const tooLong = (file: string, line: number, part: 'line' | 'value'): BadInput =>
  new BadInput(
    `${file}:${line}: a ${part} of more than ${longestPart} characters. Allowed: shorter ones; check that it is the right file.`,
  );

/** Splits a stream of chunks into lines. */
export class LineSplitter {
  /** The number of the next line. */
  number = 1;
  readonly #file: string;
  readonly #visit: Visit;
  #bufferedLength = 0;
  // The chunks of an unfinished line. They are joined once, to avoid quadratic time.
  #chunks: string[] = [];

  constructor(file: string, visit: Visit) {
    this.#file = file;
    this.#visit = visit;
  }

  /** Visits every line that ends in this chunk. Returns false if the visitor stopped. */
  write(chunk: string): boolean {
    let start = 0;
    for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', start)) {
      let text = chunk.slice(start, end);
      if (this.#chunks.length > 0) {
        this.#chunks.push(text);
        text = this.#chunks.join('');
        this.#chunks = [];
        this.#bufferedLength = 0;
      }
      start = end + 1;
      if (this.#visit({ text, number: this.number, terminated: true }) === false) return false;
      this.number += 1;
    }
    if (start === chunk.length) return true;
    this.#chunks.push(chunk.slice(start));
    this.#bufferedLength += chunk.length - start;
    if (this.#bufferedLength > longestPart) throw tooLong(this.#file, this.number, 'line');
    return true;
  }

  /** Visits the last line if it is unterminated. */
  end(): void {
    if (this.#chunks.length === 0) return;
    this.#visit({ text: this.#chunks.join(''), number: this.number, terminated: false });
    this.#chunks = [];
    this.number += 1;
  }
}

/** The line of the first undecodable character in a chunk that starts on line `from`. */
export const damagedLine = (chunk: string, from: number): number =>
  from + chunk.slice(0, Math.max(0, chunk.indexOf('\ufffd'))).split('\n').length - 1;

/**
 * Calls `visit` for each line of a file until it returns false. It skips a byte order mark and
 * decompresses gzip and zstd.
 *
 * Throws BadInput when there is no such file, when it is a directory, when it cannot be read, and
 * when it is not text.
 */
export async function forEachLine(
  file: string,
  visit: Visit,
  { lenient = false }: LinesOptions = {},
): Promise<void> {
  const lines = new LineSplitter(file, visit);
  for await (const { text, isDamaged } of textOf(file)) {
    if (isDamaged && !lenient) throw notText(file, damagedLine(text, lines.number));
    if (!lines.write(text)) return;
  }
  lines.end();
}

/** A reader that visits each line. `finish` gets the number of lines. */
export function lineReader(
  file: string,
  visit: Visit,
  finish: (lines: number) => Collected,
): FormatReader {
  const lines = new LineSplitter(file, visit);
  return {
    get line() {
      return lines.number;
    },
    write: (chunk) => void lines.write(chunk),
    finish() {
      lines.end();
      return finish(lines.number - 1);
    },
  };
}
