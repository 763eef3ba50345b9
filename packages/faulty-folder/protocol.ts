/** Decodes FUSE requests and encodes responses: protocol 7.31 as in Linux's include/uapi/linux/fuse.h, little-endian. */

import { constants } from 'node:os';
import { limits } from './limits.ts';

/** The supported operations. All others get ENOSYS, after which the kernel stops sending them or falls back. */
export const opcodes = {
  lookup: 1,
  forget: 2,
  getattr: 3,
  setattr: 4,
  readlink: 5,
  symlink: 6,
  mknod: 8,
  mkdir: 9,
  unlink: 10,
  rmdir: 11,
  rename: 12,
  link: 13,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  fsync: 20,
  flush: 25,
  init: 26,
  opendir: 27,
  readdir: 28,
  releasedir: 29,
  fsyncdir: 30,
  create: 35,
  interrupt: 36,
  destroy: 38,
  batchForget: 42,
  fallocate: 43,
  rename2: 45,
} as const;

/** A request holds at most one write of this size, and its headers. */
export const maxWriteBytes = 128 * 1024;
export const requestBytesMax = maxWriteBytes + 4096;

export const inHeaderBytes = 40;
export const outHeaderBytes = 16;

/** Fails a request with an errno. */
export class ErrnoError extends Error {
  override readonly name = 'ErrnoError';
  readonly errno: number;

  constructor(code: keyof typeof constants.errno) {
    super(code);
    this.errno = constants.errno[code];
  }
}

export interface Header {
  readonly opcode: number;
  /** The request ID, which the response repeats. */
  readonly unique: bigint;
  readonly inode: number;
  readonly uid: number;
  readonly gid: number;
  /** The calling thread; 0 for the kernel's own write-back. */
  readonly thread: number;
}

export function decodeHeader(request: Buffer): Header {
  return {
    opcode: request.readUInt32LE(4),
    unique: request.readBigUInt64LE(8),
    inode: number(request, 16),
    uid: request.readUInt32LE(24),
    gid: request.readUInt32LE(28),
    thread: request.readUInt32LE(32),
  };
}

/** A field of 64 bits. Offsets and sizes of files are below 2^53 here. */
export const number = (bytes: Buffer, at: number): number => Number(bytes.readBigUInt64LE(at));

/** The NUL-terminated strings from offset `at`. Invalid UTF-8 is rejected, because distinct names would decode to the same string. */
export function names(body: Buffer, at: number, count: number): readonly string[] {
  const found: string[] = [];
  let from = at;
  while (found.length < count) {
    const end = body.indexOf(0, from);
    if (end < 0) throw new ErrnoError('EINVAL');
    const bytes = body.subarray(from, end);
    const text = bytes.toString('utf8');
    if (!Buffer.from(text, 'utf8').equals(bytes)) throw new ErrnoError('EILSEQ');
    found.push(text);
    from = end + 1;
  }
  return found;
}

/** Allocates a response. `finish` fills in its header. */
export const response = (bodyBytes: number): Buffer => Buffer.alloc(outHeaderBytes + bodyBytes);

/** Writes the header. `errno` 0: success. */
export function finish(frame: Buffer, unique: bigint, errno = 0): Buffer {
  frame.writeUInt32LE(frame.length, 0);
  frame.writeInt32LE(-errno, 4);
  frame.writeBigUInt64LE(unique, 8);
  return frame;
}

/** A subset of the result of `fs.lstatSync(..., { bigint: true })`. */
export interface Attributes {
  readonly ino: bigint;
  readonly size: bigint;
  readonly blocks: bigint;
  readonly atimeNs: bigint;
  readonly mtimeNs: bigint;
  readonly ctimeNs: bigint;
  readonly mode: bigint;
  readonly nlink: bigint;
  readonly uid: bigint;
  readonly gid: bigint;
  readonly rdev: bigint;
  readonly blksize: bigint;
}

const attributeBytes = 88;
const nsPerSecond = 1_000_000_000n;

function writeAttributes(frame: Buffer, at: number, stats: Attributes): void {
  const times = [stats.atimeNs, stats.mtimeNs, stats.ctimeNs];
  const wide = [stats.ino, stats.size, stats.blocks, ...times.map((ns) => ns / nsPerSecond)];
  for (const [n, value] of wide.entries()) frame.writeBigUInt64LE(value, at + 8 * n);
  const { mode, nlink, uid, gid, rdev, blksize } = stats;
  const narrow = [...times.map((ns) => ns % nsPerSecond), mode, nlink, uid, gid, rdev, blksize];
  for (const [n, value] of narrow.entries()) frame.writeUInt32LE(Number(value), at + 48 + 4 * n);
}

/**
 * How long the kernel may cache an entry and its attributes. A short time for directories saves two requests per path component.
 * Files are not cached, because a power loss would leave the cache stale.
 */
const validNs = ({ mode }: Attributes): number =>
  (mode & 0o170000n) === 0o040000n ? limits.directoryCache * 1e6 : 0;

export function attributesResponse(stats: Attributes): Buffer {
  const frame = response(16 + attributeBytes);
  frame.writeUInt32LE(validNs(stats), outHeaderBytes + 8);
  writeAttributes(frame, outHeaderBytes + 16, stats);
  return frame;
}

const entryBytes = 40 + attributeBytes;

function writeEntry(frame: Buffer, inode: number, stats: Attributes): void {
  frame.writeBigUInt64LE(BigInt(inode), outHeaderBytes);
  for (const at of [32, 36]) frame.writeUInt32LE(validNs(stats), outHeaderBytes + at);
  writeAttributes(frame, outHeaderBytes + 40, stats);
}

export function entryResponse(inode: number, stats: Attributes): Buffer {
  const frame = response(entryBytes);
  writeEntry(frame, inode, stats);
  return frame;
}

const openBytes = 16;

/** No flag is set: the kernel caches pages while a file is open, so that memory maps work, and drops them at the next open. */
export const openResponse = (): Buffer => response(openBytes);

export function createResponse(inode: number, stats: Attributes): Buffer {
  const frame = response(entryBytes + openBytes);
  writeEntry(frame, inode, stats);
  return frame;
}

export function writtenResponse(bytes: number): Buffer {
  const frame = response(8);
  frame.writeUInt32LE(bytes, outHeaderBytes);
  return frame;
}

export const version = { major: 7, minor: 31 } as const;
const bigWrites = 1 << 5;

/** Requests only large writes. Without the write-back cache, the server sees every write as it is made. */
export function initResponse(body: Buffer): Buffer {
  const frame = response(64);
  const at = outHeaderBytes;
  frame.writeUInt32LE(version.major, at);
  frame.writeUInt32LE(version.minor, at + 4);
  frame.writeUInt32LE(body.readUInt32LE(8), at + 8);
  frame.writeUInt32LE(bigWrites, at + 12);
  frame.writeUInt16LE(16, at + 16);
  frame.writeUInt16LE(12, at + 18);
  frame.writeUInt32LE(maxWriteBytes, at + 20);
  frame.writeUInt32LE(1, at + 24);
  return frame;
}

export interface Space {
  readonly blocks: bigint;
  readonly bfree: bigint;
  readonly bavail: bigint;
  readonly files: bigint;
  readonly ffree: bigint;
  readonly bsize: bigint;
}

export function spaceResponse({ blocks, bfree, bavail, files, ffree, bsize }: Space): Buffer {
  const frame = response(80);
  for (const [n, value] of [blocks, bfree, bavail, files, ffree].entries()) {
    frame.writeBigUInt64LE(value, outHeaderBytes + 8 * n);
  }
  const nameBytesMax = 255;
  for (const [n, value] of [Number(bsize), nameBytesMax, Number(bsize)].entries()) {
    frame.writeUInt32LE(value, outHeaderBytes + 40 + 4 * n);
  }
  return frame;
}

export interface DirectoryEntry {
  readonly name: string;
  /** DT_ of dirent.h: the type bits of its mode. */
  readonly type: number;
}

/** FUSE_UNKNOWN_INO: the kernel looks the entry up. */
const unknownIno = 0xffff_ffffn;

/** Encodes as many entries as fit, starting at index `from`. */
export function entriesResponse(
  entries: readonly DirectoryEntry[],
  from: number,
  bytesMax: number,
): Buffer {
  const frames: Buffer[] = [Buffer.alloc(outHeaderBytes)];
  let bytes = 0;
  for (const [n, { name, type }] of entries.entries()) {
    if (n < from) continue;
    const text = Buffer.from(name, 'utf8');
    const entry = Buffer.alloc(24 + Math.ceil(text.length / 8) * 8);
    bytes += entry.length;
    if (bytes > bytesMax) break;
    entry.writeBigUInt64LE(unknownIno, 0);
    entry.writeBigUInt64LE(BigInt(n + 1), 8);
    entry.writeUInt32LE(text.length, 16);
    entry.writeUInt32LE(type, 20);
    text.copy(entry, 24);
    frames.push(entry);
  }
  return Buffer.concat(frames);
}

/** A SETATTR request. Omitted attributes stay unchanged. */
export interface AttributeChange {
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly size?: number;
  readonly atimeNs?: bigint | 'now';
  readonly mtimeNs?: bigint | 'now';
}

const valid = {
  mode: 1,
  uid: 2,
  gid: 4,
  size: 8,
  atime: 16,
  mtime: 32,
  atimeNow: 128,
  mtimeNow: 256,
} as const;

export function decodeAttributeChange(body: Buffer): AttributeChange {
  const bits = body.readUInt32LE(0);
  const has = (bit: number): boolean => (bits & bit) !== 0;
  const time = (at: number, nsAt: number): bigint =>
    body.readBigUInt64LE(at) * nsPerSecond + BigInt(body.readUInt32LE(nsAt));
  return {
    ...(has(valid.mode) ? { mode: body.readUInt32LE(68) } : {}),
    ...(has(valid.uid) ? { uid: body.readUInt32LE(76) } : {}),
    ...(has(valid.gid) ? { gid: body.readUInt32LE(80) } : {}),
    ...(has(valid.size) ? { size: number(body, 16) } : {}),
    ...(has(valid.atimeNow)
      ? { atimeNs: 'now' }
      : has(valid.atime)
        ? { atimeNs: time(32, 56) }
        : {}),
    ...(has(valid.mtimeNow)
      ? { mtimeNs: 'now' }
      : has(valid.mtime)
        ? { mtimeNs: time(40, 60) }
        : {}),
  };
}
