/** Messages that begin with their length. */

import type { Framing } from '../../system-kind/message-format.ts';
import type { Frame } from './frame.ts';

const varintBytesMax = 5;

function prefixAt(
  bytes: Buffer,
  at: number,
  framing: Framing,
): { size: number; length: number } | undefined {
  let length = 0;
  if (framing === 'varint') {
    for (const [i, byte] of bytes.subarray(at, at + varintBytesMax).entries()) {
      length += (byte & 0x7f) * 0x80 ** i;
      if (byte < 0x80) return { size: i + 1, length };
    }
    return undefined;
  }
  const size = Number(framing.slice(1, 3)) / 8;
  if (at + size > bytes.length) return undefined;
  const isBigEndian = framing.endsWith('be');
  for (let i = 0; i < size; i += 1) {
    length = length * 0x100 + (bytes[at + (isBigEndian ? i : size - 1 - i)] as number);
  }
  return { size, length };
}

/**
 * Reads the length-prefixed frame at an offset. Undefined if the stream ends first. `extraBytes` is
 * added to the length.
 */
export function prefixedAt(
  bytes: Buffer,
  at: number,
  framing: Framing,
  extraBytes = 0,
): Frame | undefined {
  const prefix = prefixAt(bytes, at, framing);
  if (prefix === undefined) return undefined;
  const start = at + prefix.size;
  const end = start + prefix.length + extraBytes;
  return end < start || end > bytes.length
    ? undefined
    : { end, payload: bytes.subarray(start, end) };
}
