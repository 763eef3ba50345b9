/** Finds the messages of gob, and the calls of Go's net/rpc, in streams and payloads. */

import { isRecord } from '#reports/trace/message-text';
import { batchFields } from '../../../system-kind/messages/message.ts';
import { type Decoded, type Frame, noBytes, type ReadFrame, readFrames } from '../frame.ts';
import { Cursor, GobError } from './cursor.ts';
import { type Encoded, GobDecoder } from './decoder.ts';

const problems = {
  incomplete: 'gob that is cut short, by its sender or by a wrong `framing`',
  malformed:
    'invalid gob: it may be damaged, mixed with other bytes, written by two threads at once, or use types that were defined elsewhere',
  excessive: 'gob with too many values, types or levels of nesting in one message',
};

/**
 * In hexadecimal: a length, perhaps the name in an interface, and the beginning of a definition,
 * which is a negative ID, a kind of type and its common part.
 */
const opening =
  /^(?:[0-7].|ff..|fe....)(?:1000..(?:[2-7].)+?)?(?:7f|(?:ff.|fe...)[13579bdf])0[1-7]010[12]/;

/**
 * The size of an integer or a short string that was encoded by itself, or 0. It has a length, a
 * predefined type and a zero.
 */
function tagSizeAt(bytes: Buffer, at: number): number {
  const [length = 0, type, zero, head = 0] = bytes.subarray(at, at + 4);
  const rest = type === 0x0c ? head : head < 0x80 ? 0 : 0x100 - head;
  const isTag = [0x04, 0x06, 0x0c].includes(type ?? 0) && zero === 0 && length === 3 + rest;
  return isTag && length < 0x80 ? 1 + length : 0;
}

/** Whether a gob stream begins at this offset, possibly after a tag. */
export function startsGob(bytes: Buffer, at = 0): boolean {
  const start = at + tagSizeAt(bytes, at);
  return opening.test(bytes.toString('hex', start, start + 140));
}

/** Without `_type`, a struct that only holds a collection would look like a variant of an enum. */
function contentOf({ name, value, collection }: Encoded): Partial<Frame> {
  const isAmbiguous = name && collection !== undefined && !batchFields.includes(collection);
  return { name, value: isAmbiguous ? { ...(value as object), _type: name } : value };
}

/** A word names the struct that follows it. Any other tag, such as a node's ID, is a field. */
function tagged(tag: unknown, body: Encoded): Partial<Frame> {
  if (typeof tag === 'string' && /^[a-z][\w.]*(?<!\d)$/i.test(tag))
    return contentOf({ ...body, name: tag });
  const value = isRecord(body.value) ? { _tag: tag, ...body.value } : [tag, body.value];
  return { name: body.name, value };
}

/** net/rpc sends a header, and then the arguments or the result. */
function messageAt(decoder: GobDecoder, from: Cursor, hasTag: boolean): Partial<Frame> {
  const first = decoder.next(from);
  if (hasTag) return tagged(first.value, decoder.next(from));
  const {
    ServiceMethod: method,
    Seq: seq,
    Error: error,
  } = isRecord(first.value) ? first.value : {};
  const isHeader = first.name === 'Request' || first.name === 'Response';
  if (!isHeader || typeof method !== 'string' || seq === undefined) return contentOf(first);
  const { value } = decoder.next(from);
  const call = { isRpc: true, exchange: Number(seq) } as const;
  if (error) return { ...call, name: `${method} error`, value: error, payload: noBytes };
  return { ...call, name: error === undefined ? method : `${method} reply`, value };
}

/** `hasTags`: whether the stream began with a tag. Otherwise a scalar is a message by itself. */
function readerOf(decoder: GobDecoder, hasTags: boolean): ReadFrame {
  let awaitedBytes = 0;
  return (bytes, at) => {
    if (bytes.length - at < awaitedBytes) return undefined;
    awaitedBytes = 0;
    const from = new Cursor(bytes, at);
    const frameOf = (content: Partial<Frame>): Frame => ({
      end: from.segmentEnd,
      payload: bytes.subarray(at, from.segmentEnd),
      ...content,
    });
    try {
      return frameOf(messageAt(decoder, from, hasTags && tagSizeAt(bytes, at) > 0));
    } catch (error) {
      if (!(error instanceof GobError)) throw error;
      // Where the next message begins is unknown.
      if (error.kind !== 'incomplete')
        return { end: bytes.length, payload: bytes.subarray(at), problem: problems[error.kind] };
      awaitedBytes = from.segmentEnd - at;
      return undefined;
    }
  };
}

/**
 * Returns a reader for the gob messages of one stream. Call it in their order, since it keeps their
 * types.
 */
export function gobReader(): ReadFrame {
  let read: ReadFrame | undefined;
  return (bytes, at) => {
    read ??= startsGob(bytes, at)
      ? readerOf(new GobDecoder(), tagSizeAt(bytes, at) > 0)
      : undefined;
    return read?.(bytes, at);
  };
}

/**
 * Returns a decoder for gob payloads that may share an encoder. Several values in one payload give
 * a list.
 */
export function gobPayloads(): (payload: Buffer) => Decoded | undefined {
  let decoder: GobDecoder | undefined;
  return (payload) => {
    decoder ??= startsGob(payload) ? new GobDecoder() : undefined;
    if (decoder === undefined || payload.length === 0) return undefined;
    // A tag may also be a payload of its own.
    const tagSize = tagSizeAt(payload, 0);
    const frames = readFrames(payload, readerOf(decoder, tagSize > 0 && tagSize < payload.length));
    const last = frames.at(-1);
    if (last?.end !== payload.length) return { problem: problems.incomplete };
    if (last.problem !== undefined) return { problem: last.problem };
    return frames.length > 1
      ? { value: frames.map(({ value }) => value) }
      : { name: last.name, value: last.value };
  };
}
