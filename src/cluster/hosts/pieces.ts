/** Encodes file chunks for the line-based RPC protocol: deflate, then base64. */

import { deflateSync, inflateSync } from 'node:zlib';

export const chunkBytes = 2 ** 20;

/** Compressed, because databases preallocate large, mostly empty files. */
export const encodeChunk = (chunk: Uint8Array): string =>
  chunk.length === 0 ? '' : deflateSync(chunk, { level: 1 }).toString('base64');

export const decodeChunk = (text: string): Buffer =>
  text === '' ? Buffer.alloc(0) : inflateSync(Buffer.from(text, 'base64'));
