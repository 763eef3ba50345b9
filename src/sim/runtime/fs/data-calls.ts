/** The synchronous calls of `node:fs` that act on file contents. */

import { constants } from 'node:fs';
import { nodeError } from '../system-error.ts';
import type { Descriptors, PathLike } from './descriptors.ts';
import { File } from './inodes.ts';

export type Target = PathLike | number | { readonly fd: number };

export interface FileOptions {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string;
  readonly flush?: boolean;
}

interface Range {
  readonly offset?: number;
  readonly length?: number;
  readonly position?: unknown;
}

export const fileOptions = (given: unknown): FileOptions =>
  typeof given === 'string' ? { encoding: given as BufferEncoding } : (given ?? {});

/** Undefined for a path. */
export function descriptorOf(target: Target): number | undefined {
  if (typeof target === 'number') return target;
  return typeof target === 'object' && 'fd' in target ? target.fd : undefined;
}

export const bytesOf = (data: string | ArrayBufferView, encoding?: unknown): Buffer =>
  ArrayBuffer.isView(data)
    ? Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    : Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);

/** Reads and writes take their range as positional arguments or as an object. */
function slice(buffer: ArrayBufferView, args: readonly unknown[]): [Buffer, unknown] {
  const [first, second, third] = args;
  const isObject = typeof first === 'object' && first !== null;
  const range = (isObject ? first : { offset: first, length: second, position: third }) as Range;
  const offset = inRange('offset', range.offset ?? 0, buffer.byteLength);
  const rest = bytesOf(buffer).subarray(offset);
  return [
    rest.subarray(0, inRange('length', range.length ?? rest.length, rest.length)),
    range.position,
  ];
}

function inRange(name: string, value: number, max: number): number {
  if (value >= 0 && value <= max) return value;
  const message = `The value of "${name}" is out of range. It must be >= 0 && <= ${max}. Received ${value}`;
  throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', message);
}

/** Each method is the `fs` function of the same name with the suffix `Sync`. */
export class DataCalls {
  readonly #files: Descriptors;

  constructor(files: Descriptors) {
    this.#files = files;
  }

  open(path: PathLike, flags?: string | number | null): number {
    return this.#files.open(path, flags ?? 'r');
  }

  close(fd: number): void {
    this.#files.close(fd);
  }

  read(fd: number, buffer: ArrayBufferView, ...range: unknown[]): number {
    return this.#files.read(fd, ...slice(buffer, range));
  }

  readv(fd: number, buffers: readonly ArrayBufferView[], position?: unknown): number {
    const parts = buffers.map((one) => bytesOf(one));
    const all = Buffer.concat(parts);
    const count = this.#files.read(fd, all, position);
    let copied = 0;
    for (const part of parts) copied += all.copy(part, 0, copied, count);
    return count;
  }

  write(fd: number, data: string | ArrayBufferView, ...rest: unknown[]): number {
    if (typeof data === 'string') return this.#files.write(fd, bytesOf(data, rest[1]), rest[0]);
    return this.#files.write(fd, ...slice(data, rest));
  }

  writev(fd: number, buffers: readonly ArrayBufferView[], position?: unknown): number {
    return this.#files.write(fd, Buffer.concat(buffers.map((one) => bytesOf(one))), position);
  }

  fsync(fd: number): void {
    this.#files.syncNow(fd);
  }

  fdatasync(fd: number): void {
    this.#files.syncNow(fd, 'fdatasync');
  }

  /** Permissions are not simulated. */
  fchmod(fd: number): void {
    this.#files.inodeOf(fd, 'fchmod');
  }

  fchown(fd: number): void {
    this.#files.inodeOf(fd, 'fchown');
  }

  ftruncate(fd: number, size = 0): void {
    this.#files.truncate(fd, size);
  }

  truncate(path: PathLike, size = 0): void {
    this.#using(path, 'r+', (fd) => this.#files.truncate(fd, size));
  }

  readFile(target: Target, options?: unknown): string | Buffer {
    const { encoding, flag = 'r' } = fileOptions(options);
    const bytes = this.#using(target, flag, (fd) => {
      const inode = this.#files.inodeOf(fd, 'read');
      const buffer = Buffer.alloc(inode instanceof File ? inode.contents.size : 0);
      return buffer.subarray(0, this.#files.read(fd, buffer));
    });
    return encoding ? bytes.toString(encoding) : bytes;
  }

  writeFile(target: Target, data: string | ArrayBufferView, options?: unknown): void {
    const { encoding, flag = 'w', flush } = fileOptions(options);
    const bytes = bytesOf(data, encoding);
    this.#using(target, flag, (fd) => {
      this.#files.write(fd, bytes);
      if (flush) this.#files.syncNow(fd);
    });
  }

  appendFile(target: Target, data: string | ArrayBufferView, options?: unknown): void {
    this.writeFile(target, data, { flag: 'a', ...fileOptions(options) });
  }

  copyFile(from: PathLike, to: PathLike, mode = 0): void {
    this.writeFile(to, this.readFile(from), { flag: mode & constants.COPYFILE_EXCL ? 'wx' : 'w' });
  }

  #using<T>(target: Target, flag: string, work: (fd: number) => T): T {
    const given = descriptorOf(target);
    if (given !== undefined) return work(given);
    const fd = this.#files.open(target as PathLike, flag);
    try {
      return work(fd);
    } finally {
      this.#files.close(fd);
    }
  }
}
