/**
 * A real, unnamed copy of a simulated file, which programs map. Changes of the file are copied to
 * it at once. Stores through a mapping are found by comparing pages, whenever they could be
 * observed: at a read, a sync, a crash point or the end of the last process.
 */

import {
  ftruncateSync,
  mkdtempSync,
  openSync,
  readSync,
  rmSync,
  statfsSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import type { Watcher } from '../../fs/file.ts';
import type { File, Inode } from '../../fs/inodes.ts';
import type { VirtualProcess } from '../../kernel/process.ts';
import { outside } from '../../kernel/running.ts';
import type { TaskIo } from '../descriptors/io.ts';
import { dataRanges } from '../launcher.ts';
import { closeSharedFile, sharedFiles } from '../memory/shared-files.ts';
import { pageBytes, pageCeil, pageFloor } from '../platform.ts';
import { descriptorPath } from '../shim/channel.ts';

const chunkBytes = 64 * pageBytes;
const [mapped, known] = [Buffer.alloc(chunkBytes), Buffer.alloc(chunkBytes)];

/** Stores are also collected this often, so that they age towards write-back as writes do. */
const collectEveryNs = 5e9;

/** Containers limit /dev/shm to 64 MB. */
const sharedMemoryBytesMin = 2 ** 30;

export const mirrors = new WeakMap<Inode, Mirror>();

/** A failure of the host must not reach the program as an errno. */
function onHost<Result>(work: () => Result): Result {
  try {
    return outside(work);
  } catch (error) {
    throw new Error(`cannot keep a temporary copy of a mapped file: ${(error as Error).message}`);
  }
}

function temporaryDirectory(): string {
  try {
    const { bavail, bsize } = statfsSync('/dev/shm');
    if (bavail * bsize >= sharedMemoryBytesMin) return mkdtempSync('/dev/shm/dissent-');
  } catch {
    // The ordinary directory is only slower.
  }
  return mkdtempSync(`${tmpdir()}/dissent-`);
}

/** /dev/shm is often mounted `noexec`, so code goes elsewhere. */
function createUnnamed(isCode: boolean): number {
  const directory = isCode ? mkdtempSync(`${tmpdir()}/dissent-`) : temporaryDirectory();
  try {
    return openSync(`${directory}/mirror`, 'wx+', 0o700);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export class Mirror {
  readonly file: File;
  readonly hostPath: string;
  readonly #process: VirtualProcess;
  readonly #fd: number;
  readonly #users = new Set<TaskIo>();
  #size = 0;
  #isWritable = false;
  #isCollecting = false;

  constructor(file: File, owner: VirtualProcess) {
    const { contents } = file;
    this.file = file;
    this.#process = owner;
    this.#fd = onHost(() => createUnnamed(contents.slice(0, 4).toString() === '\x7fELF'));
    this.hostPath = descriptorPath(this.#fd);
    sharedFiles.add(this.#fd);
    this.#copy(0, 0);
    for (const { offset, bytes } of contents.extents(0, contents.size))
      this.#copy(offset, bytes.length);
    contents.watchers.add(this.#copy);
    mirrors.set(file, this);
  }

  attach(user: TaskIo): void {
    this.#users.add(user);
    user.mirrors.add(this);
  }

  detach(user: TaskIo): void {
    this.#users.delete(user);
    user.mirrors.delete(this);
    if (this.#users.size > 0) return;
    this.collect();
    this.#process.machine.volume.mappings.delete(this);
    this.file.contents.watchers.delete(this.#copy);
    mirrors.delete(this.file);
    closeSharedFile(this.#fd);
  }

  expectStores(): void {
    if (this.#isWritable) return;
    this.#isWritable = true;
    if (this.file.isVolatile) return;
    this.#process.machine.volume.mappings.add(this);
    this.#collectLater();
  }

  /** Turns the stores in a range into writes to the file. Returns whether there were any. */
  collect(from = 0, to = this.#size): boolean {
    if (!this.#isWritable) return false;
    const { machine, simulation, key } = this.#process;
    let hasChanged = false;
    this.#isCollecting = true;
    for (const [at, page] of this.#changedPages(from, to)) {
      if (this.file.isVolatile) this.file.contents.write(at, page);
      else machine.volume.store(this.file, at, page);
      simulation.note(key, page);
      hasChanged = true;
    }
    this.#isCollecting = false;
    return hasChanged;
  }

  /** Undoes the stores that have not been collected. */
  discard(): void {
    for (const [at, page] of this.#changedPages(0, this.#size)) this.#copy(at, page.length);
  }

  /** Each page is valid until the next. */
  *#changedPages(from: number, to: number): Generator<readonly [offset: number, page: Buffer]> {
    const [first, last] = [pageFloor(from), Math.min(pageCeil(to), this.#size)];
    // Databases map gigabytes of holes.
    const ranges = last - first > chunkBytes ? dataRanges(this.hostPath) : [[first, last] as const];
    for (const [start, end] of ranges) {
      const stop = Math.min(end, last);
      for (let at = Math.max(start, first); at < stop; at += chunkBytes) {
        yield* this.#changedInChunk(at, Math.min(chunkBytes, stop - at));
      }
    }
  }

  *#changedInChunk(at: number, size: number): Generator<readonly [offset: number, page: Buffer]> {
    onHost(() => readSync(this.#fd, mapped, 0, size, at));
    this.file.contents.read(at, known.subarray(0, size));
    if (mapped.compare(known, 0, size, 0, size) === 0) return;
    for (let start = 0; start < size; start += pageBytes) {
      const page = mapped.subarray(start, Math.min(size, start + pageBytes));
      if (page.compare(known, start, start + page.length) !== 0) yield [at + start, page];
    }
  }

  #collectLater(): void {
    this.#process.at(this.#process.nowNs() + collectEveryNs, () => {
      if (this.#users.size === 0) return;
      this.collect();
      this.#collectLater();
    });
  }

  readonly #copy: Watcher = (offset, length) => {
    if (this.#isCollecting) return;
    const { contents } = this.file;
    const bytes = contents.slice(offset, length);
    onHost(() => {
      if (contents.size !== this.#size) ftruncateSync(this.#fd, contents.size);
      for (let done = 0; done < bytes.length;) {
        done += writeSync(this.#fd, bytes, done, bytes.length - done, offset + done);
      }
    });
    this.#size = contents.size;
  };
}

export function mirrorOf(file: File, user: TaskIo): Mirror {
  const mirror = mirrors.get(file) ?? new Mirror(file, user.disk.process);
  mirror.attach(user);
  return mirror;
}

/** The real file behind a mapping that cannot change the file. */
export const mappingPathOf = (file: File, user: TaskIo): string =>
  file.realPath ?? mirrorOf(file, user).hostPath;
