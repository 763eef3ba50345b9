/** Parses one line of a Dissent history directly from its bytes. */

import type { Operation } from '../operation.ts';
import { absent, type LongHistory, type Row } from './long-history.ts';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

const [quote, backslash, comma, closing, zero, nine] = [0x22, 0x5c, 0x2c, 0x7d, 0x30, 0x39];
const [openList, closeList, openObject] = [0x5b, 0x5d, 0x7b];

const tokens = {
  index: bytesOf('{"index":'),
  time: bytesOf(',"time":'),
  type: bytesOf(',"type":"'),
  process: bytesOf('","process":'),
  nemesis: bytesOf('"nemesis"'),
  f: bytesOf(',"f":'),
  key: bytesOf(',"key":'),
  value: bytesOf(',"value":'),
  error: bytesOf(',"error":'),
  node: bytesOf(',"node":'),
  due: bytesOf(',"due":'),
  rawResponse: bytesOf(',"rawResponse":'),
} as const;

/** Indexed by `Row.type`. */
const types = ['invoke', 'ok', 'fail', 'info'].map(bytesOf);

const largestProcess = 2 ** 31 - 1;

const isText = (value: unknown): boolean => typeof value === 'string';
const isKey = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';

/**
 * Parses the bytes of a line field by field. It does not advance over anything unexpected, so the
 * line then fails at its end.
 */
export class LineParser {
  readonly row: Row = {
    time: 0,
    type: 0,
    process: 0,
    f: absent,
    key: absent,
    value: absent,
    error: absent,
    node: absent,
    late: 0,
  };
  readonly #history: LongHistory;
  #bytes: Uint8Array = new Uint8Array();
  #at = 0;

  constructor(history: LongHistory) {
    this.#history = history;
  }

  /**
   * Parses bytes [start, end) into `row`. Returns `other` unless the line has the exact layout of
   * `serializeOperation` and the next index.
   */
  read(bytes: Uint8Array, start: number, end: number): 'client' | 'nemesis' | 'other' {
    const { row } = this;
    this.#bytes = bytes;
    this.#at = start;
    if (!this.#skip(tokens.index) || this.#number() !== this.#history.length) return 'other';
    if (!this.#skip(tokens.time)) return 'other';
    row.time = this.#number();
    if (!this.#skip(tokens.type)) return 'other';
    row.type = types.findIndex((token) => this.#skip(token));
    if (row.type < 0 || !this.#skip(tokens.process)) return 'other';
    if (this.#skip(tokens.nemesis)) return 'nemesis';
    row.process = this.#number();
    if (!(row.process <= largestProcess) || !this.#skip(tokens.f)) return 'other';
    row.f = this.#value(isText);
    if (row.f === absent) return 'other';
    row.key = this.#skip(tokens.key) ? this.#value(isKey) : absent;
    row.value = this.#skip(tokens.value) ? this.#value() : absent;
    row.error = this.#skip(tokens.error) ? this.#value(isText) : absent;
    row.node = this.#skip(tokens.node) ? this.#value(isText) : absent;
    row.late = 0;
    if (this.#skip(tokens.due)) {
      row.late = row.time - this.#number();
      if (!(row.late > 0)) return 'other';
    }
    // Raw responses are mostly unique, and would take more memory than all other fields.
    if (this.#skip(tokens.rawResponse)) this.#at = this.#endOfValue();
    return this.#at === end - 1 && bytes[this.#at] === closing ? 'client' : 'other';
  }

  #skip(token: Uint8Array): boolean {
    const { length } = token;
    for (let i = 0; i < length; i += 1) {
      if (this.#bytes[this.#at + i] !== token[i]) return false;
    }
    this.#at += length;
    return true;
  }

  /** Parses a non-negative safe integer; otherwise NaN. */
  #number(): number {
    let value = 0;
    const start = this.#at;
    for (let byte = this.#bytes[start]; ; byte = this.#bytes[this.#at]) {
      if (byte === undefined || byte < zero || byte > nine) break;
      value = value * 10 + byte - zero;
      this.#at += 1;
    }
    return this.#at > start && value <= Number.MAX_SAFE_INTEGER ? value : Number.NaN;
  }

  /**
   * Interns the value at the cursor and returns its id. If it is invalid, returns `absent` without
   * advancing.
   */
  #value(isValid?: (value: unknown) => boolean): number {
    const { texts } = this.#history;
    const end = this.#endOfValue();
    const number = texts.numberOf(this.#bytes, this.#at, end);
    if (number === undefined || isValid?.(texts.valueOf(number)) === false) return absent;
    this.#at = end;
    return number;
  }

  /** Only finds the end; the JSON parser validates the contents. */
  #endOfValue(): number {
    const bytes = this.#bytes;
    let at = this.#at;
    if (bytes[at] === quote) return this.#endOfString(at);
    if (bytes[at] !== openList && bytes[at] !== openObject) {
      while (at < bytes.length && bytes[at] !== comma && bytes[at] !== closing) at += 1;
      return at;
    }
    let depth = 0;
    do {
      const byte = bytes[at];
      if (byte === quote) {
        at = this.#endOfString(at);
        continue;
      }
      if (byte === openList || byte === openObject) depth += 1;
      else if (byte === closeList || byte === closing) depth -= 1;
      at += 1;
    } while (depth > 0 && at < bytes.length);
    return at;
  }

  #endOfString(start: number): number {
    const bytes = this.#bytes;
    let at = start + 1;
    while (at < bytes.length && bytes[at] !== quote) at += bytes[at] === backslash ? 2 : 1;
    return at + 1;
  }
}

const known: ReadonlySet<string> = new Set([
  'index',
  'time',
  'type',
  'process',
  'f',
  'value',
  'error',
  'node',
]);

/** Validates a nemesis event; undefined unless it has only the fields that a run writes. */
export function nemesisEventIn(value: unknown): Operation | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const { time, f, error = '', node = '' } = value as Partial<Operation>;
  const isPlain =
    Number.isSafeInteger(time) &&
    [f, error, node].every(isText) &&
    Object.keys(value).every((name) => known.has(name));
  return isPlain ? (value as Operation) : undefined;
}
