/** An open regular file. */

import { closeSync, openSync, readSync } from 'node:fs';
import { hint, limit } from '#packages/syscall-shim/protocol';
import type { File } from '../../fs/inodes.ts';
import { Description } from '../descriptors/description.ts';
import { O } from '../descriptors/flags.ts';
import type { Forecast } from '../descriptors/forecast.ts';
import type { TaskIo } from '../descriptors/io.ts';
import { fail } from '../errors.ts';
import type { Disk } from './disk.ts';
import { IN, reportUse } from './inotify.ts';
import { mirrors } from './mirror.ts';

export const SEEK = { SET: 0, CUR: 1, END: 2, DATA: 3, HOLE: 4 } as const;

export class OpenFile extends Description {
  declare readonly inode: File;
  override readonly readiness = 'none';
  position = 0;
  readonly #disk: Disk;
  /** A file of the host is read in place, because some are large. */
  readonly #hostFd: number | undefined;

  constructor(file: File, flags: number, disk: Disk) {
    super(file, flags);
    this.#disk = disk;
    this.#hostFd = file.realPath === undefined ? undefined : openSync(file.realPath, 'r');
    disk.recordInput(file);
    reportUse(file, IN.OPEN);
  }

  override predict(forecast: Forecast, _fd: number, io: TaskIo): void {
    const { inode, flags } = this;
    const isPrivate = this.references === 1 && !this.#disk.isWatched;
    forecast.hints |= hint.isFile | (isPrivate ? hint.isPrivate : 0);
    if (!this.allows('write') || flags & (O.SYNC | O.DSYNC) || !io.predictsWrites) return;
    if (inode.isVolatile || inode.realPath !== undefined) return;
    if (Math.max(this.position, inode.size) < limit.predictedOffset)
      forecast.room = limit.predictedBytes;
  }

  readAt(offset: number, wanted: number): Buffer {
    const file = this.inode;
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(wanted, file.size - offset)));
    if (bytes.length === 0) return bytes;
    reportUse(file, IN.ACCESS);
    if (this.#hostFd !== undefined && file.realPath !== undefined) {
      return bytes.subarray(0, readSync(this.#hostFd, bytes, 0, bytes.length, offset));
    }
    mirrors.get(file)?.collect(offset, offset + bytes.length);
    file.contents.read(offset, bytes);
    return bytes;
  }

  override read(size: number): Buffer {
    const bytes = this.readAt(this.position, size);
    this.position += bytes.length;
    return bytes;
  }

  /**
   * Without an offset it uses and moves the position. As on Linux, O_APPEND overrides an offset.
   */
  writeAt(offset: number | undefined, bytes: Buffer, flags = 0): number {
    if (bytes.length === 0) return 0;
    const start = (this.flags | flags) & O.APPEND ? this.inode.size : (offset ?? this.position);
    this.#disk.write(this.inode, start, bytes);
    if (offset === undefined) this.position = start + bytes.length;
    return bytes.length;
  }

  /** The offset that `whence` refers to. */
  origin(whence: number): number {
    return [0, this.position, this.inode.size][whence] ?? fail('EINVAL');
  }

  /** Reports no holes before the end, which lseek(2) allows. */
  override seek(offset: number, whence: number): number {
    const { size } = this.inode;
    if (whence === SEEK.DATA || whence === SEEK.HOLE) {
      if (offset < 0 || offset >= size) fail('ENXIO');
      return this.seek(whence === SEEK.DATA ? offset : size, SEEK.SET);
    }
    const position = this.origin(whence) + offset;
    this.position = position < 0 ? fail('EINVAL') : position;
    return position;
  }

  override unreadBytes(): number {
    return this.inode.size - this.position;
  }

  protected override close(): void {
    if (this.#hostFd !== undefined) closeSync(this.#hostFd);
    this.#disk.volume.closed(this.inode);
    reportUse(this.inode, this.allows('write') ? IN.CLOSE_WRITE : IN.CLOSE_NOWRITE);
  }
}
