/** A message as its transport delimits it. */

/** One message of a byte stream, as its transport delimits it. */
export interface Frame {
  /** The offset in its stream just after it. */
  readonly end: number;
  readonly payload: Buffer;
  /** What the transport calls it, such as a gRPC method or an HTTP route. */
  readonly name?: string | undefined;
  /** Of the HTTP or gRPC request. */
  readonly path?: string | undefined;
  /** The compression that its transport declares. */
  readonly encoding?: string | undefined;
  readonly isGrpc?: true;
  /** Its name is its method. Without `exchange`, the nth response belongs to the nth request. */
  readonly isRpc?: true;
  /** A request and its response have the same. */
  readonly exchange?: number | undefined;
  /** It was complete before the chunk in which it was found. */
  readonly isLate?: boolean;
  /** If the payload had to be decoded to find its end. */
  readonly value?: unknown;
  /** Why it has no value although its format is known. It continues "some traffic is". */
  readonly problem?: string | undefined;
  /** The size of the raw data that follows it, such as a snapshot. */
  readonly attachedBytes?: number;
}

export type Decoded = Pick<Frame, 'name' | 'value' | 'problem'>;

/** Where the next frame begins. */
export const offsetAfter = (frame: Frame | undefined): number =>
  (frame?.end ?? 0) + (frame?.attachedBytes ?? 0);

/** One direction of a connection. */
export interface Framed {
  /** In order. */
  readonly frames: readonly Frame[];
  /** How much of the stream was understood. */
  readonly end: number;
}

/** Splits one direction of a connection, as it arrives or all at once. */
export interface Splitter {
  /** Returns the frames that the chunk completes. With `isWhole`, it is the entire stream. */
  split(chunk: Buffer, isWhole?: boolean): Frame[];
  /** How much of the stream was understood. */
  readonly end: number;
  /** How many of the last bytes may hold a message that is complete, but was not found. */
  readonly doubtfulBytes: number;
}

/** Returns the frames with the offset at which the last one ends. */
export const framed = (frames: readonly Frame[]): Framed => ({
  frames,
  end: frames.at(-1)?.end ?? 0,
});

export const noBytes: Buffer = Buffer.alloc(0);

/** Returns the frame that begins at an offset, if there is a whole one. */
export type ReadFrame = (bytes: Buffer, at: number) => Frame | undefined;

/** Of one stream. A few megabytes of zeros would otherwise be millions of empty messages. */
const framesMax = 250_000;

/**
 * Reads consecutive frames from `start`, until one is incomplete or their number reaches a limit.
 */
export function readFrames(bytes: Buffer, read: ReadFrame, start = 0): Frame[] {
  const frames: Frame[] = [];
  for (let at = start; at < bytes.length && frames.length < framesMax;) {
    const frame = read(bytes, at);
    if (frame === undefined) break;
    frames.push(frame);
    at = offsetAfter(frame);
  }
  return frames;
}
