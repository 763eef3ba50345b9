/** Splits a stream that has no known transport, by its declared framing or else by its content. */

import type { Framing } from '../../system-kind/message-format.ts';
import { Backlog } from './backlog.ts';
import { type Frame, type ReadFrame, readFrames, type Splitter } from './frame.ts';
import { jsonAt } from './json.ts';
import { prefixedAt } from './length-prefix.ts';
import { detectValues, hasFieldNames } from './values.ts';

/** After this many writes without a message, attempts become rarer, to keep their cost linear. */
const eagerAttempts = 8;
const eagerBytes = 64 * 1024;
const [closeBrace, closeBracket, newline] = Buffer.from('}]\n');

const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;

export class ValueSplitter implements Splitter {
  readonly #backlog = new Backlog();
  readonly #isDeclared: boolean;
  readonly #requests: ValueSplitter | undefined;
  #read: ReadFrame | undefined;
  #misses = 0;
  #triedBytes = 0;

  /** `requests` reads the other direction, if this one has the responses. */
  constructor(framing?: Framing, requests?: ValueSplitter) {
    this.#requests = requests;
    this.#isDeclared = framing !== undefined;
    this.#read = framing && ((bytes, at) => prefixedAt(bytes, at, framing));
  }

  get end(): number {
    return this.#backlog.offset;
  }

  split(chunk: Buffer, isWhole = false): Frame[] {
    this.#backlog.add(chunk);
    const { bytes, offset } = this.#backlog;
    const frames =
      isWhole && !this.#isDeclared ? detectValues(bytes).frames : this.#completeFrames(bytes);
    this.#misses = frames.length > 0 ? 0 : this.#misses + 1;
    this.#backlog.drop(frames.at(-1)?.end ?? 0);
    return frames.map((frame) => ({
      ...frame,
      end: offset + frame.end,
      isLate: frame.end <= bytes.length - chunk.length,
    }));
  }

  #completeFrames(bytes: Buffer): Frame[] {
    const isDue = this.#misses < eagerAttempts || bytes.length > 1.5 * this.#triedBytes;
    if (isDue) this.#triedBytes = bytes.length;
    // Detection would take an object within an incomplete one for a message.
    const isJson = !this.#isDeclared && /^\s*\{\s*"/.test(bytes.toString('latin1', 0, 16));
    const read = isJson ? (this.#read ?? jsonAt) : this.#read;
    const last = bytes.at(-1);
    const mayEnd = last === closeBrace || last === closeBracket || last === newline;
    const isCheap = this.#isDeclared || bytes.length < eagerBytes;
    const known = read && (isDue || mayEnd || isCheap) ? readFrames(bytes, read) : [];
    if (known.length > 0 || this.#isDeclared || isJson) return known;
    // A response such as `{}` is too short to show its format.
    const alike = this.#requests && isCheap ? this.#requests.#read?.(bytes, 0) : undefined;
    if (alike?.end === bytes.length && isEmpty(alike.value)) return [alike];
    if (!isDue && !(mayEnd && bytes.length < 1024)) return [];
    const found = detectValues(bytes, this.end === 0);
    const isCertain = found.frames.length > 1 || found.frames[0]?.end === bytes.length;
    if (!isCertain || !found.frames.some(hasFieldNames)) return [];
    this.#read = found.read;
    return found.frames;
  }
}

/** For the requests and the responses of a connection. */
export function valueSplitters(framing?: Framing): Splitter[] {
  const requests = new ValueSplitter(framing);
  return [requests, new ValueSplitter(framing, requests)];
}
