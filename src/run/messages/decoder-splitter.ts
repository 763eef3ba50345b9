/** Lets a user's decoder split a plain TCP stream during a run, if its content shows no format. */

import { Backlog } from './backlog.ts';
import { type Direction, framesIn, inputOf } from './decoder-program.ts';
import type { DecoderSession } from './decoder-session.ts';
import { type Frame, noBytes, type Splitter } from './frame.ts';

/**
 * A longer incomplete message is retried only once it has grown by half, to keep the cost linear.
 */
const eagerBytes = 64 * 1024;

export class DecoderSplitter implements Splitter {
  readonly #byContent: Splitter;
  readonly #decoder: DecoderSession;
  readonly #direction: Direction;
  readonly #backlog = new Backlog();
  /**
   * The stream's first frame, which precedes the backlog in every later input. A decoder expects a
   * stream from its start, since that may be a handshake.
   */
  #first: Buffer = noBytes;
  #triedBytes = 0;
  /** Whether the decoder has seen the whole backlog, and found no complete message in it. */
  #isIncomplete = false;

  constructor(byContent: Splitter, decoder: DecoderSession, direction: Direction) {
    this.#byContent = byContent;
    this.#decoder = decoder;
    this.#direction = direction;
  }

  get end(): number {
    return this.#isDecoded ? this.#backlog.offset : this.#byContent.end;
  }

  get doubtfulBytes(): number {
    if (!this.#isDecoded) return this.#byContent.doubtfulBytes;
    return this.#isIncomplete ? 0 : this.#backlog.bytes.length;
  }

  split(chunk: Buffer): Frame[] {
    const detected = this.#isDecoded ? [] : this.#byContent.split(chunk);
    if (this.#byContent.end > 0) return detected;
    this.#backlog.add(chunk);
    const { bytes, offset } = this.#backlog;
    const frames = this.#framesIn(bytes);
    this.#isIncomplete = frames !== undefined;
    const last = frames?.at(-1);
    if (frames === undefined || last === undefined) return [];
    if (offset === 0) this.#first = bytes.subarray(0, frames[0]?.end);
    this.#backlog.drop(last.end);
    this.#triedBytes = 0;
    // Mappings need fields, so a frame with only a text counts as undecoded.
    return frames.map(({ end, payload, value }) => ({
      end: offset + end,
      payload,
      isLate: end <= bytes.length - chunk.length,
      ...(typeof value === 'object' && { value }),
    }));
  }

  get #isDecoded(): boolean {
    return this.#first.length > 0;
  }

  /** Returns the complete frames of the backlog, or undefined if the decoder did not list them. */
  #framesIn(backlog: Buffer): Frame[] | undefined {
    if (backlog.length > eagerBytes && backlog.length < 1.5 * this.#triedBytes) return undefined;
    this.#triedBytes = backlog.length;
    const bytes = Buffer.concat([this.#first, backlog]);
    const reply = this.#decoder(inputOf({ ...this.#direction, bytes }));
    const frames = 'line' in reply ? framesIn(bytes, reply.line) : undefined;
    if (!this.#isDecoded) return frames;
    const [first, ...others] = frames ?? [];
    if (first?.end !== this.#first.length) return undefined;
    return others.map((frame) => ({ ...frame, end: frame.end - first.end }));
  }
}
