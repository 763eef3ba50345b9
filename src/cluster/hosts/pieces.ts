/** Encodes file chunks for the line-based RPC protocol: deflate, then base64. */

import { deflateSync, inflateSync } from 'node:zlib';

export const pieceBytes = 2 ** 20;

/** Compressed, because databases preallocate large, mostly empty files. */
export const packed = (chunk: Uint8Array): string =>
  chunk.length === 0 ? '' : deflateSync(chunk, { level: 1 }).toString('base64');

export const unpacked = (text: string): Buffer =>
  text === '' ? Buffer.alloc(0) : inflateSync(Buffer.from(text, 'base64'));
