/** Finds a MessagePack message in a stream. */

import { Decoder } from '@msgpack/msgpack';
import { integerOf } from '../../system-kind/messages/values.ts';
import type { Frame, ReadFrame } from './frame.ts';

/** Encoders of the old specification, such as Go's, write binary data as strings. */
const decoder = new Decoder({ rawStrings: true, useBigInt64: true, mapKeyConverter: String });

/** For the formats 0xc0 to 0xdf: the size of the length field, and of what follows regardless. */
const lengthBytes = [
  0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4,
];
const fixedBytes = [0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17];

const valuesMax = 1_000_000;

/** The library reports no offsets, and allocates arrays before it knows that their items exist. */
function valueEnd(bytes: Buffer, start: number): number | undefined {
  let at = start;
  for (let seen = 0, values = 1; seen < values; seen += 1) {
    const head = bytes[at++];
    if (head === undefined || values > valuesMax) return undefined;
    if (head < 0x80 || head >= 0xe0) continue;
    if (head < 0x90) values += 2 * (head & 0x0f);
    else if (head < 0xa0) values += head & 0x0f;
    else if (head < 0xc0) at += head & 0x1f;
    else {
      const size = lengthBytes[head - 0xc0] as number;
      if (at + size > bytes.length) return undefined;
      const length = size === 0 ? 0 : bytes.readUIntBE(at, size);
      at += size + (fixedBytes[head - 0xc0] ?? 0);
      if (head < 0xdc) at += length;
      else values += head < 0xde ? length : 2 * length;
    }
  }
  return at <= bytes.length ? at : undefined;
}

const isContainer = (head = 0): boolean =>
  (head >= 0x80 && head < 0xa0) || (head >= 0xdc && head <= 0xdf);

/** Whether a struct begins after at most a tag and a length, and has not ended. */
export function isUnfinishedMsgpack(bytes: Buffer): boolean {
  const start = bytes
    .toString('latin1', 0, 16)
    .search(/(?:[\x81-\x8f]|\xde..)[\xa2-\xbf][A-Za-z_]{2}/s);
  return start >= 0 && valueEnd(bytes, start) === undefined;
}

/** By the byte that precedes a request in hashicorp/raft's `net_transport.go`. */
const hashicorpRpcs = [
  'AppendEntries',
  'RequestVote',
  'InstallSnapshot',
  'TimeoutNow',
  'RequestPreVote',
];

/** The fields that identify the sender of every message. */
const hashicorpHeader = new Set(['ProtocolVersion', 'ID', 'Addr', 'Leader', 'Candidate']);

/** A response has an error string in place of the type. */
function hashicorpMessage(
  tag: unknown,
  message: object,
): Pick<Frame, 'name' | 'value' | 'attachedBytes'> {
  const fields = Object.entries(message).filter(([name]) => !hashicorpHeader.has(name));
  if (tag instanceof Uint8Array && tag.length > 0) fields.unshift(['Error', tag]);
  const name = typeof tag === 'number' ? hashicorpRpcs[tag] : undefined;
  const value = Object.fromEntries(fields);
  const size = name === 'InstallSnapshot' ? (integerOf(value['Size']) ?? 0) : 0;
  return { name, value, attachedBytes: Math.max(0, size) };
}

/** Reads a MessagePack map or array as a frame, with the scalar that may precede it as a tag. */
export const msgpackAt: ReadFrame = (bytes, at) => {
  const start = isContainer(bytes[at]) ? at : valueEnd(bytes, at);
  const end = start !== undefined && isContainer(bytes[start]) ? valueEnd(bytes, start) : undefined;
  if (end === undefined) return undefined;
  const payload = bytes.subarray(at, end);
  try {
    const value = decoder.decode(bytes.subarray(start, end)) as object;
    if (start === at) return { end, payload, value };
    const tag = decoder.decode(bytes.subarray(at, start));
    if ('ProtocolVersion' in value)
      return { end, payload, ...hashicorpMessage(tag, value), isRpc: true };
    return { end, payload, value: [tag, value] };
  } catch {
    return undefined;
  }
};
