/** Splits a stream that has no known transport, by its declared framing or else by its content. */

import type { StreamFormat } from '../../system-kind/message-format.ts';
import { Backlog } from './backlog.ts';
import { type Frame, offsetAfter, type ReadFrame, readFrames, type Splitter } from './frame.ts';
import { gobReader, startsGob } from './gob/frames.ts';
import { isUnfinishedJson, jsonAt } from './json.ts';
import { isUnfinishedMsgpack } from './msgpack.ts';
import { raftReader } from './raftpb-frames.ts';
import { declaredReader, detectValues, hasFieldNames } from './values.ts';

/** After this many writes without a message, attempts become rarer, to keep their cost linear. */
const eagerAttempts = 8;
const eagerBytes = 64 * 1024;
/** For one binary message, whose last byte does not show that it has ended. */
const rereadBytesMax = 2 ** 27;
const emptyBytesMax = 64;
const [closeBrace, closeBracket, newline] = Buffer.from('}]\n');

const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && Object.keys(value).length === 0;

interface Known extends Pick<StreamFormat, 'library'> {
  readonly read?: ReadFrame | undefined;
  /** It reads the other direction, if this one has the responses. */
  readonly requests?: ValueSplitter;
}

export class ValueSplitter implements Splitter {
  readonly #backlog = new Backlog();
  /** Whether the format is certain, and tells the length of each message. */
  #isDelimited: boolean;
  readonly #requests: ValueSplitter | undefined;
  readonly #library: StreamFormat['library'];
  #read: ReadFrame | undefined;
  #attachedBytes = 0;
  #isUnfinished: boolean | undefined;
  /** Counts them once a library's reader is in use, which is certain after four. */
  #libraryFrames = -Infinity;
  #misses = 0;
  #triedBytes = 0;

  constructor({ read, library, requests }: Known = {}) {
    this.#requests = requests;
    this.#library = library;
    this.#isDelimited = read !== undefined;
    this.#read = read;
  }

  get end(): number {
    return this.#backlog.offset;
  }

  get doubtfulBytes(): number {
    const { bytes } = this.#backlog;
    if (this.#isDelimited || bytes.length === 0) return 0;
    this.#isUnfinished ??=
      this.#misses * bytes.length < rereadBytesMax &&
      (isUnfinishedMsgpack(bytes) || isUnfinishedJson(bytes));
    return this.#isUnfinished ? 0 : bytes.length;
  }

  split(chunk: Buffer, isWhole = false): Frame[] {
    this.#backlog.add(chunk);
    this.#isUnfinished = undefined;
    this.#skip(this.#attachedBytes);
    const { bytes, offset } = this.#backlog;
    if (this.#read === undefined) this.#recognize(bytes);
    const frames =
      isWhole && !this.#read ? detectValues(bytes).frames : this.#completeFrames(bytes);
    this.#libraryFrames += frames.length;
    this.#isDelimited ||= this.#libraryFrames >= 4;
    this.#misses = frames.length > 0 ? 0 : this.#misses + 1;
    if (frames.length > 0) this.#skip(offsetAfter(frames.at(-1)));
    return frames.map((frame) => ({
      ...frame,
      end: offset + frame.end,
      isLate: frame.end <= bytes.length - chunk.length,
    }));
  }

  #recognize(bytes: Buffer): void {
    this.#isDelimited = startsGob(bytes);
    if (this.#isDelimited) this.#read = gobReader();
    else if (this.#library && raftReader(this.#library)(bytes, 0)) {
      this.#read = raftReader(this.#library);
      this.#libraryFrames = 0;
    }
  }

  #skip(size: number): void {
    this.#attachedBytes = Math.max(0, size - this.#backlog.bytes.length);
    this.#backlog.drop(size - this.#attachedBytes);
  }

  #completeFrames(bytes: Buffer): Frame[] {
    const isDue = this.#misses < eagerAttempts || bytes.length > 1.5 * this.#triedBytes;
    if (isDue) this.#triedBytes = bytes.length;
    // Detection would take an object within an incomplete one for a message.
    const isJson = !this.#isDelimited && /^\s*\{\s*"/.test(bytes.toString('latin1', 0, 16));
    const read = isJson ? (this.#read ?? jsonAt) : this.#read;
    const last = bytes.at(-1);
    const mayEnd = last === closeBrace || last === closeBracket || last === newline;
    const isCheap =
      this.#isDelimited ||
      bytes.length < eagerBytes ||
      (!isJson && this.#misses * bytes.length < rereadBytesMax);
    const known = read && (isDue || mayEnd || isCheap) ? readFrames(bytes, read) : [];
    if (known.length > 0 || this.#isDelimited || isJson) return known;
    // A response such as `{}` is too short to show its format.
    const alike =
      this.#requests && !this.#requests.#isDelimited && bytes.length < emptyBytesMax
        ? this.#requests.#read?.(bytes, 0)
        : undefined;
    if (alike?.end === bytes.length && isEmpty(alike.value)) return [alike];
    if (!isDue && !(mayEnd && bytes.length < 1024)) return [];
    if (isUnfinishedMsgpack(bytes)) return [];
    const found = detectValues(bytes, this.end === 0);
    const [first, second] = found.frames;
    const isCertain = second !== undefined || first?.isRpc || first?.end === bytes.length;
    if (!isCertain || !found.frames.some(hasFieldNames)) return [];
    this.#read = found.read;
    return found.frames;
  }
}

/**
 * Returns the splitters for the requests and the responses of a connection without a known
 * transport.
 */
export function valueSplitters({ framing, library }: StreamFormat): Splitter[] {
  const known = (): Known => ({ library, read: framing && declaredReader(framing) });
  const requests = new ValueSplitter(known());
  return [requests, new ValueSplitter({ ...known(), requests })];
}
