/** The CRC-32 of zlib. For the short names and values of messages, a native call costs more. */

import { crc32 as native } from 'node:zlib';

const shortMax = 64;

/** By byte: its remainder, without the inversions before and after. */
const table = Int32Array.from(
  { length: 256 },
  (_, byte) => ~native(Uint8Array.of(byte), 0xffffffff),
);

export function crc32(data: string | Uint8Array, initial = 0): number {
  if (data.length > shortMax) return native(data, initial);
  const isText = typeof data === 'string';
  let crc = ~initial;
  for (let at = 0; at < data.length; at += 1) {
    const byte = isText ? data.charCodeAt(at) : (data[at] as number);
    if (isText && byte > 0x7f) return native(data, initial);
    crc = (table[(crc ^ byte) & 0xff] as number) ^ (crc >>> 8);
  }
  return ~crc >>> 0;
}
