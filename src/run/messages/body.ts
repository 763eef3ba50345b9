/** An HTTP body, whose parts lie scattered in a stream. */

import zlib from 'node:zlib';
import { partitionPoint } from '#packages/core/search';
import { messageBytesMax } from './backlog.ts';
import type { Frame } from './frame.ts';

/** Splits the joined parts into frames, whose ends are then offsets in the parts' stream. */
export function splitBody(
  parts: readonly Frame[],
  split: (body: Buffer) => readonly Frame[],
): Frame[] {
  let size = 0;
  const ends = parts.map(({ payload }) => (size += payload.length));
  return split(joined(parts)).map((frame) => {
    const last = partitionPoint(ends.length, (i) => (ends[i] as number) < frame.end);
    return { ...frame, end: (parts[last] as Frame).end - ((ends[last] as number) - frame.end) };
  });
}

/** Concatenates the payloads. */
export const joined = (parts: readonly Frame[]): Buffer =>
  Buffer.concat(parts.map(({ payload }) => payload));

/**
 * Decompresses gzip, deflate and zstd, which it recognizes by their first bytes. Returns anything
 * else as it is.
 */
export function inflated(bytes: Buffer): Buffer {
  if (bytes[0] !== 0x1f && bytes[0] !== 0x78 && bytes[0] !== 0x28) return bytes;
  const magic = bytes.toString('hex', 0, 4);
  const options = { maxOutputLength: messageBytesMax };
  try {
    if (/^(?:1f8b|78(?:01|5e|9c|da))/.test(magic)) return zlib.unzipSync(bytes, options);
    const whole = magic === '28b52ffd' ? zlib.zstdDecompressSync(bytes, options) : bytes;
    // A truncated zstd frame gives no error.
    return whole.length > 0 ? whole : bytes;
  } catch {
    return bytes;
  }
}

/**
 * Returns a frame's payload, decompressed if it is an HTTP body. Frames stay compressed until they
 * are read, so that only one is inflated at a time.
 */
export const payloadOf = ({ path, payload }: Frame): Buffer =>
  path === undefined ? payload : inflated(payload);

/**
 * Returns the first compression that the value of an encoding header names; undefined for
 * `identity`.
 */
export const encodingIn = (header = ''): string | undefined =>
  /^(?!identity)[\w-]{1,20}/.exec(header)?.[0];

/**
 * Returns a name such as `PUT /kv/*`: without the query, and with `*` for what may be a key or an
 * ID.
 */
export const routeOf = (method: string, path: string): string =>
  `${method} ${path.replace(/^https?:\/\/[^/]*|\?.*/g, '').replace(/[^/]+/g, (part) => (/\d/.test(part) && !/^v\d$/.test(part) ? '*' : part))}`;
