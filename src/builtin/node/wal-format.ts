/**
 * The on-disk format of a write-ahead log.
 *
 *     file   = magic (8) version (4) crc (4)  batch*  zeros
 *     batch  = magic (4) crc (4) number (6) synced (6) bytes (4) records (4)  record*
 *     record = length (4) crc (4)  JSON in UTF-8
 *
 * Integers are big-endian. A batch is one write, numbered from 1 without gaps. The next write
 * starts only after the one before has returned, and `synced` is the number of the last batch that
 * was known to be on disk when this one was written.
 *
 * Version 2, a later generation of a log, begins with batches of pieces (highest bit of `records`):
 * JSON values which make up its first records, however large those are (consensus/pieces.ts). The
 * file is renamed into place only after these are synced.
 *
 * An invalid batch is a *torn tail* if no later batch header has a `synced` that covers it. It is
 * then taken as unacknowledged and is truncated whole, so batches are atomic. Otherwise it had been
 * durable: the log is *corrupt*, and a node that started without those records could break its
 * promises. It must not start.
 *
 * The search for a later header cannot match client data: the numbers in a header have leading zero
 * bytes, and JSON text has none. Corruption or loss of the last batch, before another batch or seal
 * is written, is indistinguishable from a torn write.
 */

import { crc32 } from 'node:zlib';
import { batchHeaderBytes, recordHeaderBytes, WalCorrupt } from './log-file.ts';
import { LogRecords } from './log-records.ts';

export { WalCorrupt } from './log-file.ts';

const fileMagic = Buffer.from('DISSWAL\n', 'latin1');
const batchMagic = Buffer.from('BTC\0', 'latin1');
/** 1 for a log's first file, 2 for later generations. */
export type FormatVersion = 1 | 2;
const piecesFlag = 2 ** 31;
export const fileHeaderBytes = 16;

/** The start of every log file. */
export function encodeFileHeader(version: FormatVersion = 1): Buffer {
  const out = Buffer.alloc(fileHeaderBytes);
  fileMagic.copy(out);
  out.writeUInt32BE(version, 8);
  out.writeUInt32BE(crc32(out.subarray(0, 12)), 12);
  return out;
}

/**
 * The CRC is seeded with the batch number and length, to detect a misplaced record or a wrong
 * length.
 */
const recordCrc = (payload: Buffer, batch: number): number =>
  crc32(payload, ((batch ^ payload.length) & 0xffffffff) >>> 0);

/**
 * One batch of JSON texts. `synced` is the last batch known to be on disk. A batch without records
 * is a seal.
 */
export function encodeBatch(
  number: number,
  synced: number,
  texts: readonly string[],
  arePieces = false,
): Buffer {
  let bytes = 0;
  for (const text of texts) bytes += recordHeaderBytes + Buffer.byteLength(text);
  const out = Buffer.allocUnsafe(batchHeaderBytes + bytes);
  batchMagic.copy(out);
  out.writeUIntBE(number, 8, 6);
  out.writeUIntBE(synced, 14, 6);
  out.writeUInt32BE(bytes, 20);
  out.writeUInt32BE(texts.length + (arePieces ? piecesFlag : 0), 24);
  out.writeUInt32BE(crc32(out.subarray(8, batchHeaderBytes)), 4);
  let at = batchHeaderBytes;
  for (const text of texts) {
    const start = at + recordHeaderBytes;
    const length = out.write(text, start);
    out.writeUInt32BE(length, at);
    out.writeUInt32BE(recordCrc(out.subarray(start, start + length), number), at + 4);
    at = start + length;
  }
  return out;
}

interface BatchHeader {
  readonly number: number;
  readonly synced: number;
  readonly bytes: number;
  readonly records: number;
  readonly arePieces: boolean;
}

function readBatchHeader(log: Buffer, at: number): BatchHeader | undefined {
  if (log.length - at < batchHeaderBytes) return undefined;
  if (batchMagic.compare(log, at, at + batchMagic.length) !== 0) return undefined;
  if (log.readUInt32BE(at + 4) !== crc32(log.subarray(at + 8, at + batchHeaderBytes))) {
    return undefined;
  }
  const records = log.readUInt32BE(at + 24);
  return {
    number: log.readUIntBE(at + 8, 6),
    synced: log.readUIntBE(at + 14, 6),
    bytes: log.readUInt32BE(at + 20),
    records: records % piecesFlag,
    arePieces: records >= piecesFlag,
  };
}

type ReadBatch =
  | {
      readonly kind: 'good';
      readonly end: number;
      readonly payloads: readonly Buffer[];
      readonly arePieces: boolean;
    }
  | { readonly kind: 'bad'; readonly offset: number; readonly reason: string };

function readBatch(log: Buffer, at: number, expected: number): ReadBatch {
  const header = readBatchHeader(log, at);
  if (header === undefined) {
    return { kind: 'bad', offset: at, reason: `the header of batch ${expected} is damaged` };
  }
  if (header.number !== expected) {
    // A torn write cannot produce an intact but misplaced header.
    throw new WalCorrupt(at, `batch ${header.number} where batch ${expected} belongs`);
  }
  const end = at + batchHeaderBytes + header.bytes;
  if (end > log.length) return { kind: 'bad', offset: at, reason: `batch ${expected} is cut off` };
  const payloads: Buffer[] = [];
  let offset = at + batchHeaderBytes;
  while (offset < end) {
    const start = offset + recordHeaderBytes;
    const length = start <= end ? log.readUInt32BE(offset) : 0;
    const payload = log.subarray(start, start + length);
    const whole = start + length <= end;
    if (!whole || log.readUInt32BE(offset + 4) !== recordCrc(payload, expected)) {
      const record = payloads.length + 1;
      return { kind: 'bad', offset, reason: `record ${record} of batch ${expected} is damaged` };
    }
    payloads.push(payload);
    offset = start + length;
  }
  if (payloads.length !== header.records) {
    throw new WalCorrupt(
      at,
      `batch ${expected} has ${payloads.length} of ${header.records} records`,
    );
  }
  return { kind: 'good', end, payloads, arePieces: header.arePieces };
}

/** The offset of a later header that proves that batch `number` was synced. */
function proofOnDisk(log: Buffer, from: number, number: number): number | undefined {
  let at = log.indexOf(batchMagic, from);
  while (at !== -1) {
    const header = readBatchHeader(log, at);
    if (header !== undefined && header.synced >= number) return at;
    at = log.indexOf(batchMagic, at + 1);
  }
  return undefined;
}

function checkFileHeader(log: Buffer): void {
  // The file is renamed into place after its header is synced, so a bad header is never a torn
  // write.
  if (log.length < fileHeaderBytes || fileMagic.compare(log, 0, fileMagic.length) !== 0) {
    throw new WalCorrupt(0, 'the file header is damaged, or this is not a write-ahead log');
  }
  if (log.readUInt32BE(12) !== crc32(log.subarray(0, 12))) {
    throw new WalCorrupt(0, 'the file header is damaged');
  }
  const found = log.readUInt32BE(8);
  if (found !== 1 && found !== 2) {
    throw new WalCorrupt(8, `the log has version ${found}; this program reads 1 and 2`);
  }
}

function parseRecord(log: Buffer, payload: Buffer): unknown {
  try {
    return JSON.parse(payload.toString('utf8'));
  } catch (error) {
    const offset = payload.byteOffset - log.byteOffset;
    throw new WalCorrupt(offset, 'a record with a right checksum is not JSON', { cause: error });
  }
}

/** Whether the rest of the file is preallocated zeros. */
function isUnused(log: Buffer, from: number): boolean {
  for (let at = from; at < log.length; at += 1) {
    if (log[at] !== 0) return false;
  }
  return true;
}

/** A batch's position and header fields. */
export interface BatchLocation {
  readonly number: number;
  /** The last batch known to be on disk when this one was written. */
  readonly synced: number;
  readonly start: number;
  readonly end: number;
  /** 0: a seal. */
  readonly records: number;
}

/** The leading intact batches, or none if the file header is corrupt. Never throws WalCorrupt. */
export function batchLocations(log: Buffer): readonly BatchLocation[] {
  const places: BatchLocation[] = [];
  try {
    checkFileHeader(log);
    for (let start = fileHeaderBytes; start < log.length;) {
      const header = readBatchHeader(log, start);
      if (header === undefined) break;
      const batch = readBatch(log, start, places.length + 1);
      if (batch.kind === 'bad') break;
      const { number, synced, records } = header;
      places.push({ number, synced, start, end: batch.end, records });
      start = batch.end;
    }
  } catch (error) {
    if (!(error instanceof WalCorrupt)) throw error;
  }
  return places;
}

export interface DecodedLog {
  readonly records: readonly unknown[];
  /** Number of the last whole batch; 0 when there is none. */
  readonly lastBatch: number;
  /** The end of the last intact batch, where a torn tail is truncated. */
  readonly end: number;
  /** The end of the compacted records, or 0 if the log was never compacted. */
  readonly compactedBytes: number;
  /** The torn tail, if any. */
  readonly torn?: { readonly offset: number; readonly bytes: number; readonly reason: string };
}

/** Decodes a log. Throws WalCorrupt unless every batch known to have been synced is intact. */
export function decodeLog(log: Buffer): DecodedLog {
  checkFileHeader(log);
  const records = new LogRecords();
  let compactedBytes = 0;
  let lastBatch = 0;
  let end = fileHeaderBytes;
  let torn: DecodedLog['torn'];
  while (end < log.length && !isUnused(log, end)) {
    const batch = readBatch(log, end, lastBatch + 1);
    if (batch.kind === 'bad') {
      const proof = proofOnDisk(log, end + 1, lastBatch + 1);
      if (proof !== undefined) {
        const why = `${batch.reason}, and the batch at offset ${proof} shows that it had been on disk`;
        throw new WalCorrupt(batch.offset, why);
      }
      torn = { offset: end, bytes: log.length - end, reason: batch.reason };
      break;
    }
    for (const payload of batch.payloads) records.add(parseRecord(log, payload), batch.arePieces);
    lastBatch += 1;
    end = batch.end;
    if (batch.arePieces) compactedBytes = end;
  }
  const found = { records: records.all(end), lastBatch, end, compactedBytes };
  return torn === undefined ? found : { ...found, torn };
}
