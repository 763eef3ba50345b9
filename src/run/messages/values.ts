/**
 * Recognizes the self-describing formats, JSON, MessagePack and gob, and how they are delimited.
 */

import { messageLabel } from '#reports/trace/event-log';
import { isText } from '#reports/trace/message-text';
import { type DeclaredFraming, type Framing, framings } from '../../system-kind/message-format.ts';
import { type Decoded, type Frame, type ReadFrame, readFrames } from './frame.ts';
import { gobPayloads, gobReader } from './gob/frames.ts';
import { jsonAt } from './json.ts';
import { prefixedAt } from './length-prefix.ts';
import { msgpackAt } from './msgpack.ts';

/** Decodes JSON, MessagePack or gob. Undefined unless the payload is exactly one value. */
export function decodeValue(payload: Buffer, gobIn = gobPayloads()): Decoded | undefined {
  const frame = jsonAt(payload, 0) ?? msgpackAt(payload, 0) ?? taggedJsonAt(payload, 0);
  return frame?.end === payload.length ? { name: frame.name, value: frame.value } : gobIn(payload);
}

/** A byte for the type of the message comes first. */
const tagged =
  (read: ReadFrame): ReadFrame =>
  (bytes, at) => {
    const frame = read(bytes, at + 1);
    return frame && { ...frame, name: `type ${bytes[at]}` };
  };

const taggedJsonAt = tagged(jsonAt);

function prefixed(framing: Framing, extraBytes = 0): ReadFrame {
  const gobIn = gobPayloads();
  return (bytes, at) => {
    const frame = prefixedAt(bytes, at, framing, extraBytes);
    return frame && { ...frame, ...decodeValue(frame.payload, gobIn) };
  };
}

/**
 * Returns a reader for frames with the declared framing. Leaves the payloads to the adapter's
 * schemas, except for gob, whose types are sent only once.
 */
export function declaredReader(framing: DeclaredFraming): ReadFrame {
  const gobIn = gobPayloads();
  return (bytes, at) => {
    const frame =
      framing === 'connection'
        ? { end: bytes.length, payload: bytes.subarray(at) }
        : prefixedAt(bytes, at, framing);
    return frame && { ...frame, ...gobIn(frame.payload) };
  };
}

/** Other lines, such as `PING`, may stand between those of JSON. */
const lineAt: ReadFrame = (bytes, at) => {
  const end = bytes.indexOf('\n', at) + 1;
  const payload = bytes.subarray(at, end);
  if (end === 0 || !isText(payload)) return undefined;
  return { end, payload, ...(decodeValue(payload) ?? { name: messageLabel(payload.toString()) }) };
};

/** Of two that explain a stream equally well, the earlier one is used. */
const newReaders = (): ReadFrame[] => [
  jsonAt,
  gobReader(),
  ...framings.map((framing) => prefixed(framing)),
  msgpackAt,
  taggedJsonAt,
  lineAt,
  ...framings.map((framing) => tagged(prefixed(framing))),
  // A length that counts itself, or that does not count the type after it.
  ...[-4, 1].flatMap((extra) => [prefixed('u32be', extra), prefixed('u32le', extra)]),
];

/** The usual sizes of a handshake, such as a magic number or the sender's identifier. */
const handshakeBytes = [0, 1, 2, 4, 8];
const handshakeLineMax = 256;

const fieldName = /^(?!null$|true$|false$)[a-z_]{3,}$/i;

const isStruct = (value: unknown): boolean =>
  value?.constructor === Object && Object.keys(value).some((name) => fieldName.test(name));

/** Whether a decoded frame is an RPC or contains a struct, as opposed to bare values. */
export const hasFieldNames = ({ value, isRpc }: Pick<Frame, 'value' | 'isRpc'>): boolean =>
  isRpc ?? [value].flat().some(isStruct);

/** Gives up unless an early frame has a value. Others may be keep-alives or scalars. */
function attempt(bytes: Buffer, read: ReadFrame, start: number): Frame[] {
  let [hits, misses] = [0, 0];
  const frames = readFrames(
    bytes,
    (_, at) => {
      const frame = misses > 2 + 1000 * hits ? undefined : read(bytes, at);
      if (frame?.value === undefined) misses += 1;
      else hits += 1;
      return frame;
    },
    start,
  );
  // Almost any bytes begin with valid MessagePack.
  const isWhole = start === 0 && misses === 0 && frames.at(-1)?.end === bytes.length;
  return isWhole || hits > 3 || frames.some(hasFieldNames) ? frames : [];
}

const decodedCount = (frames: readonly Frame[]): number =>
  frames.filter(({ value }) => value !== undefined).length;

interface Detected {
  /** Empty for a stream in any other format. */
  readonly frames: Frame[];
  readonly read?: ReadFrame;
}

/**
 * Tries each known format on a stream, also after a handshake. Returns the reader that decodes the
 * most, and its frames.
 */
export function detectValues(bytes: Buffer, mayHaveHandshake = true): Detected {
  let best: Detected = { frames: [] };
  const lineEnd = bytes.subarray(0, handshakeLineMax).indexOf('\n') + 1;
  for (const start of mayHaveHandshake ? new Set([...handshakeBytes, lineEnd]) : [0]) {
    for (const read of newReaders()) {
      const frames = attempt(bytes, read, start);
      if (frames.at(-1)?.end === bytes.length && decodedCount(frames) === frames.length) {
        return frames.length >= decodedCount(best.frames) ? { frames, read } : best;
      }
      if (frames.length > 0 && decodedCount(frames) > decodedCount(best.frames))
        best = { frames, read };
    }
    if (best.frames.length > 3) break;
  }
  return best;
}
