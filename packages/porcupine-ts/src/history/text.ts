/**
 * Streams the text of a file or pipe, detecting its compression from the first bytes.
 */

import { isAscii } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { pipeline, Readable } from 'node:stream';
import { TextDecoder } from 'node:util';
import { createGunzip } from 'node:zlib';
import { BadInput } from '../errors.ts';
import { canUnpackZstd, unpackZstd } from './zstd.ts';

/** Lines and values may span chunks. */
export interface TextChunk {
  readonly text: string;
  /** Whether invalid bytes were replaced with U+FFFD. */
  readonly isDamaged: boolean;
}

/** The name of standard input. */
export const standardInput = '-';

/** Large enough to amortize event-loop turns, and small enough to be garbage-collected quickly. */
const chunkBytes = 1 << 18;

/** Enough to detect the compression. */
const magicBytes = 4;

const readError = (file: string, what: string, cause?: unknown): BadInput =>
  new BadInput(`cannot read ${JSON.stringify(file)}: ${what}.`, { cause });

/**
 * Streams a UTF-8 file, or stdin for `-`. Handles gzip and zstd, strips a byte order mark,
 * and converts CR-only line endings. Throws BadInput if it cannot be read.
 */
export async function* textOf(file: string): AsyncGenerator<TextChunk> {
  let decoder: Decoder | undefined;
  try {
    for await (const bytes of decompressed(file)) {
      decoder ??= decoderOf(file, bytes);
      const chunk = decoder(bytes);
      if (chunk.text !== '') yield chunk;
    }
  } catch (error) {
    throw unreadable(file, error);
  }
}

const streamOf = (file: string): Readable =>
  file === standardInput ? process.stdin : createReadStream(file, { highWaterMark: chunkBytes });

/** Rechunks a stream so that its first chunk has at least `magicBytes` bytes. */
async function* withFullMagic(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let first: Uint8Array | undefined = new Uint8Array();
  for await (const bytes of stream) {
    if (first === undefined) {
      yield bytes;
      continue;
    }
    first = first.length === 0 ? bytes : Buffer.concat([first, bytes]);
    if (first.length < magicBytes) continue;
    yield first;
    first = undefined;
  }
  if (first !== undefined && first.length > 0) yield first;
}

async function* decompressed(file: string): AsyncGenerator<Uint8Array> {
  const raw = withFullMagic(streamOf(file));
  const { value: first, done = false } = await raw.next();
  if (done || first === undefined) return;
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield first as Uint8Array;
    yield* raw;
  }
  yield* withFullMagic(decompress(file, first, whole()));
}

/** The magic numbers of unsupported archive formats, with advice. */
const archives: readonly (readonly [readonly number[], string])[] = [
  [
    [0x50, 0x4b, 0x03, 0x04],
    'it is a zip archive or an Excel workbook. Unpack it, or save the sheet as CSV',
  ],
  [[0xfd, 0x37, 0x7a, 0x58], 'it is compressed by xz. Unpack it first, such as with unxz'],
  [[0x04, 0x22, 0x4d, 0x18], 'it is compressed by lz4. Unpack it first, such as with unlz4'],
  [[0x42, 0x5a, 0x68], 'it is compressed by bzip2. Unpack it first, such as with bunzip2'],
];

const beginsWith = (bytes: Uint8Array, magic: readonly number[]): boolean =>
  magic.every((byte, i) => bytes[i] === byte);

/** A zstd frame, or the skippable frame that `pzstd` writes first. */
const isZstd = (first: Uint8Array): boolean =>
  beginsWith(first, [0x28, 0xb5, 0x2f, 0xfd]) ||
  (((first[0] ?? 0) & 0xf0) === 0x50 && beginsWith(first.subarray(1), [0x2a, 0x4d, 0x18]));

function decompress(
  file: string,
  first: Uint8Array,
  whole: AsyncIterable<Uint8Array>,
): AsyncIterable<Uint8Array> {
  if (beginsWith(first, [0x1f, 0x8b])) {
    const unzipped = createGunzip({ chunkSize: chunkBytes });
    // Errors of the source propagate through the gunzip stream.
    pipeline(Readable.from(whole), unzipped, () => {});
    return unzipped;
  }
  if (isZstd(first)) {
    if (canUnpackZstd()) return unpackZstd(whole, chunkBytes);
    throw readError(file, 'it is compressed by zstd. Unpack it first, such as with unzstd');
  }
  const archive = archives.find(([magic]) => beginsWith(first, magic));
  if (archive !== undefined) throw readError(file, archive[1]);
  return whole;
}

type Decoder = (bytes: Uint8Array) => TextChunk;

function decoderOf(file: string, first: Uint8Array): Decoder {
  // Without a byte order mark, ASCII characters in UTF-16 would pass for valid UTF-8.
  if (first.subarray(0, magicBytes).includes(0)) throw notText(file, 1);
  return utf8Decoder(lineFeeds());
}

/**
 * A character that spans two chunks goes with the second. One that is truncated at the end is
 * dropped.
 */
function utf8Decoder(normalize: (text: string) => string): Decoder {
  const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  let partial: Uint8Array = new Uint8Array();
  let isFirst = true;
  return (added) => {
    const bytes = partial.length === 0 ? added : Buffer.concat([partial, added]);
    const end = completeLength(bytes);
    partial = bytes.slice(end);
    const whole = bytes.subarray(0, end);
    const { text, isDamaged } = decoded(strict, whole);
    const start = isFirst && text.startsWith('\ufeff') ? 1 : 0;
    if (text !== '') isFirst = false;
    return { text: normalize(start === 0 ? text : text.slice(start)), isDamaged };
  };
}

function decoded(strict: TextDecoder, bytes: Uint8Array): TextChunk {
  // Most histories are plain ASCII, which needs no decoding.
  if (isAscii(bytes)) {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    return { text, isDamaged: false };
  }
  try {
    return { text: strict.decode(bytes), isDamaged: false };
  } catch {
    return { text: new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes), isDamaged: true };
  }
}

/** The length without a trailing incomplete UTF-8 sequence. */
function completeLength(bytes: Uint8Array): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back += 1) {
    const byte = bytes[bytes.length - back] as number;
    if (byte < 0x80) return bytes.length;
    if (byte < 0xc0) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
    return length > back ? bytes.length - back : bytes.length;
  }
  return bytes.length;
}

/** Converts CR to LF if the first line ends with a lone CR, as in old spreadsheets. */
function lineFeeds(): (text: string) => string {
  let isLone: boolean | undefined;
  return (text) => {
    if (isLone === undefined) {
      const at = text.search(/[\r\n]/);
      if (at >= 0 && at + 1 < text.length) isLone = text[at] === '\r' && text[at + 1] !== '\n';
    }
    return isLone === true ? text.replaceAll('\r', '\n') : text;
  };
}

/** Turns system and decompression errors into BadInput. Returns others unchanged. */
function unreadable(file: string, error: unknown): unknown {
  if (!(error instanceof Error) || !('code' in error)) return error;
  const { code } = error;
  if (typeof code === 'string' && /^(?:Z_|ZSTD_|ERR_ZSTD)/.test(code)) {
    return readError(file, `its compressed data is damaged or cut off (${error.message})`, error);
  }
  if (!('syscall' in error)) return error;
  const why = new Map<unknown, string>([
    ['ENOENT', 'there is no such file. Check the path'],
    ['EISDIR', 'it is a directory. Give one file in it'],
    ['EACCES', 'no permission to read it. Allow this user to read it'],
  ]);
  return readError(file, why.get(code) ?? error.message, error);
}

/** The error for invalid UTF-8, which first occurs on `line`. */
export const notText = (file: string, line: number): BadInput =>
  readError(
    file,
    `from line ${line} on there are bytes that are no UTF-8, so that values that differ could look equal. Save it as UTF-8, or convert it, such as with iconv`,
  );
