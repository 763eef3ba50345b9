/** Reads and writes the backing files, and reports each change to the crash model. */

import {
  close,
  closeSync,
  fdatasync,
  fstatSync,
  fsync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
} from 'node:fs';
import { limits } from './limits.ts';
import type { CrashModel } from './model/crash-model.ts';
import type { Extent, Step } from './model/undo-steps.ts';

/** A backing file stays open while a program has it open or a power loss could change it. */
interface File {
  readonly fd: number;
  size: number;
  /** The number of open handles of programs. */
  handles: number;
}

export class Contents {
  readonly #model: CrashModel<number>;
  readonly #pathOf: (inode: number) => string;
  readonly #files = new Map<number, File>();
  #writtenBack = 0;

  /** `pathOf` throws for an unlinked file. */
  constructor(model: CrashModel<number>, pathOf: (inode: number) => string) {
    this.#model = model;
    this.#pathOf = pathOf;
  }

  /** The number of changes that were written back early to stay within `limits`. */
  get writtenBack(): number {
    return this.#writtenBack;
  }

  /** The descriptor of the backing file, if it is open. */
  fd(inode: number): number | undefined {
    return this.#files.get(inode)?.fd;
  }

  open(inode: number): void {
    this.#opened(inode).handles += 1;
  }

  release(inode: number): void {
    const file = this.#files.get(inode);
    if (file === undefined) return;
    file.handles -= 1;
    this.#model.recordClose(inode);
    this.closeIfIdle(inode);
    this.#limitIdle();
  }

  /** Fills `target` from index `at`, and returns the number of bytes read. */
  read(inode: number, offset: number, target: Buffer, at: number): number {
    const { fd } = this.#opened(inode);
    let done = 0;
    while (at + done < target.length) {
      const count = readSync(fd, target, at + done, target.length - at - done, offset + done);
      if (count === 0) break;
      done += count;
    }
    return done;
  }

  write(inode: number, offset: number, bytes: Buffer): void {
    const file = this.#opened(inode);
    const old = Buffer.allocUnsafe(Math.max(0, Math.min(bytes.length, file.size - offset)));
    const existing = old.length === 0 ? 0 : this.read(inode, offset, old, 0);
    // Backing files are sparse, so their block count shows whether a write fills a hole.
    const blocks = existing === bytes.length ? fstatSync(file.fd).blocks : undefined;
    writeAll(file.fd, bytes, offset);
    const sizeAfter = Math.max(file.size, offset + bytes.length);
    this.#model.recordChange(inode, {
      replaced: existing === 0 ? [] : [{ offset, bytes: old.subarray(0, existing) }],
      offset,
      length: bytes.length,
      sizeBefore: file.size,
      sizeAfter,
      allocates: blocks !== undefined && fstatSync(file.fd).blocks > blocks,
    });
    file.size = sizeAfter;
    this.#limitSaved();
  }

  resize(inode: number, size: number): void {
    const file = this.#opened(inode);
    const replaced = size < file.size ? this.#nonZero(inode, size, file.size) : [];
    ftruncateSync(file.fd, size);
    this.#model.recordChange(inode, {
      replaced,
      offset: size,
      length: 0,
      sizeBefore: file.size,
      sizeAfter: size,
    });
    file.size = size;
    this.#limitSaved();
    this.closeIfIdle(inode);
  }

  /** Replaces a range with zeros, without changing the size. */
  zero(inode: number, from: number, until: number): void {
    const end = Math.min(until, this.#opened(inode).size);
    for (const { offset, bytes } of this.#nonZero(inode, from, end)) {
      this.write(inode, offset, zeros.subarray(0, bytes.length));
    }
  }

  /** Syncs the backing file, so that the program sees a real disk's latency. */
  sync(inode: number, dataOnly: boolean, done: (error: Error | null) => void): void {
    const file = this.#files.get(inode);
    // PostgreSQL syncs a thousand unchanged files when it recovers.
    if (file === undefined || !this.#model.dirty.has(inode)) done(null);
    else (dataOnly ? fdatasync : fsync)(file.fd, done);
  }

  /** Applies a step of a power loss. */
  apply(inode: number, step: Step): void {
    const { fd } = this.#opened(inode);
    if (step.kind === 'resize') ftruncateSync(fd, step.size);
    else writeAll(fd, step.bytes, step.offset);
  }

  closeIfIdle(inode: number): void {
    const file = this.#files.get(inode);
    if (file === undefined || file.handles > 0 || this.#model.dirty.has(inode)) return;
    this.#files.delete(inode);
    close(file.fd);
  }

  /** No program may have a file open. */
  closeAll(): void {
    for (const { fd } of this.#files.values()) closeSync(fd);
    this.#files.clear();
  }

  #opened(inode: number): File {
    const known = this.#files.get(inode);
    if (known !== undefined) return known;
    const fd = openSync(this.#pathOf(inode), 'r+');
    const file = { fd, size: fstatSync(fd).size, handles: 0 };
    this.#files.set(inode, file);
    return file;
  }

  #nonZero(inode: number, from: number, until: number): readonly Extent[] {
    const extents: Extent[] = [];
    for (let at = from; at < until; at += limits.extentBytes) {
      const bytes = Buffer.alloc(Math.min(limits.extentBytes, until - at));
      this.read(inode, at, bytes, 0);
      if (!bytes.equals(zeros.subarray(0, bytes.length))) extents.push({ offset: at, bytes });
    }
    return extents;
  }

  #writeBack(inode: number): void {
    this.#writtenBack += this.#model.dirty.get(inode)?.changes.length ?? 0;
    this.#model.writeBack(inode);
  }

  #limitSaved(): void {
    let sum = 0;
    let largest = { inode: 0, cost: 0 };
    for (const [inode, { savedBytes, changes }] of this.#model.dirty) {
      const cost = savedBytes + changes.length * limits.changeBytes;
      sum += cost;
      if (cost > largest.cost) largest = { inode, cost };
    }
    if (sum > limits.savedBytes) this.#writeBack(largest.inode);
  }

  /** Writes back the oldest file that was closed without a sync. */
  #limitIdle(): void {
    if (this.#files.size <= limits.idleFiles) return;
    for (const [inode, file] of this.#files) {
      if (file.handles > 0) continue;
      this.#writeBack(inode);
      // A file with failed pages stays open.
      if (!this.#files.has(inode)) return;
    }
  }
}

const zeros = Buffer.alloc(limits.extentBytes);

function writeAll(fd: number, bytes: Buffer, offset: number): void {
  for (let done = 0; done < bytes.length;) {
    done += writeSync(fd, bytes, done, bytes.length - done, offset + done);
  }
}
