/** JSON that is not one object per line: a list, or objects over several lines each. */

import { isObject } from '../unknown-values.ts';
import { Mapping } from './field-map.ts';
import { itemLines, syntaxErrorIn } from './json-lines-of.ts';
import { isTooDeep, parseJson, tooDeep } from './json-text.ts';
import { longestPart, tooLong } from './lines.ts';
import { refuseIfFull } from './memory.ts';
import type { FormatReader } from './reader.ts';
import { type RecordSink, Records } from './records.ts';
import { badLine, pythonHint, show } from './source.ts';

const ascii = { feed: 10, quote: 34, comma: 44, backslash: 92 } as const;
const opening: ReadonlySet<number> = new Set([0x5b, 0x7b]);
const closing: ReadonlySet<number> = new Set([0x5d, 0x7d]);
const isBlank = (code: number): boolean => code === 32 || (code >= 9 && code <= 13);

/** Estimated memory for buffering and parsing an object. */
const bytesPerCharacter = 3;

/** Streams the objects of a JSON list, or a sequence of objects. */
class Objects {
  line = 1;
  readonly #file: string;
  readonly #visit: (text: string, line: number) => void;
  #chunks: string[] = [];
  #bufferedLength = 0;
  /** The nesting depth, not counting the top-level list. */
  #depth = 0;
  #inString = false;
  #isEscaped = false;
  #list: 'none' | 'open' | 'closed' = 'none';
  #hasObjects = false;
  #startLine = 1;

  constructor(file: string, visit: (text: string, line: number) => void) {
    this.#file = file;
    this.#visit = visit;
  }

  write(chunk: string): void {
    let start = 0;
    for (let i = 0; i < chunk.length; i += 1) {
      const code = chunk.charCodeAt(i);
      if (code === ascii.feed) this.line += 1;
      if (this.#depth === 0) {
        start = i;
        this.#between(code, chunk, i);
      } else if (this.#isEnd(code)) {
        this.#chunks.push(chunk.slice(start, i + 1));
        this.#visit(this.#chunks.join(''), this.#startLine);
        this.#chunks = [];
        this.#bufferedLength = 0;
      }
    }
    if (this.#depth === 0) return;
    this.#chunks.push(chunk.slice(start));
    this.#bufferedLength += chunk.length - start;
    refuseIfFull(this.#file, 0, bytesPerCharacter * this.#bufferedLength);
    if (this.#bufferedLength > longestPart) throw tooLong(this.#file, this.#startLine, 'value');
  }

  end(): void {
    if (this.#depth === 0 && this.#list !== 'open') return;
    throw badLine(this.#file, this.#depth > 0 ? this.#startLine : this.line, {
      problem: 'the text ends in the middle: the file is truncated',
      allowed: 'a whole list, or whole objects',
      next: 'To check what is there, take out what is incomplete and close the list with ]',
    });
  }

  /** Handles a character between objects. */
  #between(code: number, chunk: string, at: number): void {
    if (isBlank(code) || code === ascii.comma) return;
    if (code === 0x7b && this.#list !== 'closed') {
      this.#depth = 1;
      this.#startLine = this.line;
      this.#hasObjects = true;
    } else if (code === 0x5b && this.#list === 'none' && !this.#hasObjects) {
      this.#list = 'open';
    } else if (code === 0x5d && this.#list === 'open') {
      this.#list = 'closed';
    } else {
      const rest = chunk.slice(at).split('\n', 1)[0] as string;
      throw badLine(this.#file, this.line, {
        problem: `not a JSON object: ${show(rest)}`,
        allowed: 'a list of objects, or objects one after another',
      });
    }
  }

  /** Handles a character inside an object. Returns true at its closing brace. */
  #isEnd(code: number): boolean {
    if (this.#inString) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (code === ascii.backslash) this.#isEscaped = true;
      else if (code === ascii.quote) this.#inString = false;
      return false;
    }
    if (code === ascii.quote) this.#inString = true;
    else if (opening.has(code)) this.#depth += 1;
    else if (closing.has(code)) this.#depth -= 1;
    return this.#depth === 0;
  }
}

/** Reads one list of objects, or objects one after another, of which only one is held at a time. */
export function jsonReader(
  file: string,
  mapping = new Mapping(),
  records: RecordSink = new Records(file, mapping),
): FormatReader {
  const objects = new Objects(file, (text, line) => {
    if (isTooDeep(text)) throw tooDeep(file, line);
    const fields = parseJson(text);
    if (!isObject(fields)) {
      const next = /^\{\s*'/.test(text) ? { next: pythonHint } : {};
      const error = syntaxErrorIn(text, line);
      const errorLine = error?.line ?? line;
      const shown = show(
        text
          .split('\n', errorLine - line + 1)
          .at(-1)
          ?.trim(),
      );
      throw badLine(file, errorLine, {
        problem: `not JSON: ${shown}${error === undefined ? '' : `: ${error.problem}`}`,
        allowed: 'JSON objects',
        ...next,
      });
    }
    records.add(fields, line, (name) => itemLines(text, name, line));
  });
  return {
    get line() {
      return objects.line;
    },
    write: (chunk) => objects.write(chunk),
    finish() {
      objects.end();
      return records.finish();
    },
  };
}
