/** The WAL's files on a real disk: recovery at startup, and the I/O behind `Wal`. */

import {
  close,
  closeSync,
  fdatasync,
  fdatasyncSync,
  fsync,
  ftruncateSync,
  open,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  write,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { defaultLogBounds, type LogBounds } from './compaction.ts';
import type { Files } from './durable-file.ts';
import type { FaultyDisk } from './faulty-disk.ts';
import { shortWriteBytes, walGrowBytes, walSealDelayMs } from './limits.ts';
import { makeLogFile, walFileName } from './log-file.ts';
import { realFiles } from './real-files.ts';
import {
  type Batch,
  type Done,
  type IdleTimer,
  type LogFile,
  type LogFolder,
  Wal,
  type WalHandlers,
} from './wal.ts';
import {
  type DecodedLog,
  decodeLog,
  encodeBatch,
  encodeFileHeader,
  fileHeaderBytes,
} from './wal-format.ts';

export { walFileName } from './log-file.ts';

/** Positioned writes, complete when `done` is called without an error, and syncs. */
export interface ByteFile {
  /** How many syncs may be in flight. */
  readonly syncsMax: number;
  /**
   * With `atOnce`, the write is synchronous, because a thread pool round trip takes longer than a
   * short write.
   */
  write(bytes: Buffer, position: number, done: Done, atOnce: boolean): void;
  sync(done: Done): void;
  /** Called after all other calls have completed. */
  close(): void;
}

/**
 * Two syncs may overlap, so that a new batch need not wait for the one in flight. Each has its own
 * descriptor, because a write error is reported to only one sync per descriptor.
 */
const syncsMax = 2;

function callNow<T>(call: () => T, done: (error: Error | null, result?: T) => void): void {
  let result: T;
  try {
    result = call();
  } catch (error) {
    done(error as Error);
    return;
  }
  done(null, result);
}

function openBytes(path: string): ByteFile {
  const descriptors = Array.from({ length: syncsMax }, () => openSync(path, 'r+'));
  const free = [...descriptors];
  const [fd] = descriptors as [number];
  const writeAll = (bytes: Buffer, position: number, done: Done, atOnce: boolean): void => {
    const onWritten = (error: Error | null, written = 0): void => {
      if (error !== null) done(error);
      else if (written === bytes.length) done(null);
      else if (written === 0) done(new Error('the disk took none of the bytes'));
      else writeAll(bytes.subarray(written), position + written, done, atOnce);
    };
    if (atOnce) callNow(() => writeSync(fd, bytes, 0, bytes.length, position), onWritten);
    else write(fd, bytes, 0, bytes.length, position, onWritten);
  };
  const sync = (done: Done): void => {
    const own = free.pop();
    if (own === undefined) throw new RangeError(`more than ${syncsMax} syncs at a time`);
    fdatasync(own, (error) => {
      free.push(own);
      done(error);
    });
  };
  const close = (): void => {
    for (const one of descriptors) closeSync(one);
  };
  return { syncsMax, write: writeAll, sync, close };
}

/** Since this process started. */
export interface WalCounters {
  readonly fsyncs: number;
  /** Batches with their headers. */
  readonly bytesPersisted: number;
}

export type MutableWalCounters = { -readonly [Name in keyof WalCounters]: WalCounters[Name] };

/** Encodes batches and appends them to a file. */
export class BatchFile implements LogFile<string> {
  /** The temporary path of a new generation; undefined for the recovered log. */
  readonly path: string | undefined;
  readonly file: ByteFile;
  readonly #counters: MutableWalCounters;
  #offset: number;
  /** The file size, including preallocated zeros. */
  #size: number;

  constructor(
    file: ByteFile,
    at: { readonly offset: number; readonly size: number },
    counters: MutableWalCounters,
    path?: string,
  ) {
    this.path = path;
    this.file = file;
    this.#offset = at.offset;
    this.#size = at.size;
    this.#counters = counters;
  }

  get bytes(): number {
    return this.#offset;
  }

  get syncsMax(): number {
    return this.file.syncsMax;
  }

  write({ number, synced, items, arePieces }: Batch<string>, done: Done): void {
    const bytes = encodeBatch(number, synced, items, arePieces);
    const padded = arePieces ? bytes : this.#withPreallocation(bytes);
    const onWritten: Done = (error) => {
      if (error === null) {
        this.#offset += bytes.length;
        this.#size = Math.max(this.#size, this.#offset);
        this.#counters.bytesPersisted += bytes.length;
      }
      done(error);
    };
    // Compaction writes many pieces in a row, and must yield to the event loop between them.
    const atOnce = !arePieces && padded.length <= shortWriteBytes;
    this.file.write(padded, this.#offset, onWritten, atOnce);
  }

  sync(done: Done): void {
    this.file.sync((error) => {
      if (error === null) this.#counters.fsyncs += 1;
      done(error);
    });
  }

  close(): void {
    this.file.close();
  }

  /** The batch, followed by zeros when it reaches beyond the end of the file. */
  #withPreallocation(bytes: Buffer): Buffer {
    const end = this.#offset + bytes.length;
    if (end <= this.#size) return bytes;
    this.#size = end + walGrowBytes;
    return Buffer.concat([bytes], bytes.length + walGrowBytes);
  }
}

export const textsOf = (records: readonly unknown[]): readonly string[] =>
  records.map((record) => JSON.stringify(record));

export function charactersOf(texts: readonly string[]): number {
  let characters = 0;
  for (const text of texts) characters += text.length;
  return characters;
}

/**
 * The name prefix of new generations. Such a file found at startup is left from an unfinished
 * compaction.
 */
const nextPrefix = `${walFileName}.next`;

/** Best effort: the next startup retries. */
function remove(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {}
}

class RealFolder implements LogFolder<string> {
  readonly itemsOf = textsOf;
  readonly sizeOf = charactersOf;
  readonly #directory: string;
  readonly #faults: FaultyDisk | undefined;
  readonly #counters: MutableWalCounters;
  #made = 0;

  constructor(directory: string, faults: FaultyDisk | undefined, counters: MutableWalCounters) {
    this.#directory = directory;
    this.#faults = faults;
    this.#counters = counters;
  }

  create(): BatchFile {
    this.#made += 1;
    const path = join(this.#directory, `${nextPrefix}${this.#made}`);
    let file: ByteFile;
    try {
      writeFileSync(path, encodeFileHeader(2), { flag: 'wx' });
      file = openBytes(path);
    } catch (error) {
      remove(path);
      throw error;
    }
    const watched = this.#faults?.over(file, fileHeaderBytes) ?? file;
    const at = { offset: fileHeaderBytes, size: fileHeaderBytes };
    return new BatchFile(watched, at, this.#counters, path);
  }

  /** Synchronous, so that an injected power loss cannot occur while the rename is in flight. */
  rename({ path, file }: BatchFile, done: Done): void {
    try {
      renameSync(path as string, join(this.#directory, walFileName));
    } catch (error) {
      done(error as Error);
      return;
    }
    this.#faults?.renamed(file);
    done(null);
  }

  sync(done: Done): void {
    open(this.#directory, 'r', (failed, fd) => {
      if (failed !== null) done(failed);
      else fsync(fd, (error) => close(fd, (notClosed) => done(error ?? notClosed ?? null)));
    });
  }

  remove({ path }: BatchFile): void {
    remove(path as string);
  }
}

function idleTimer(run: () => void): IdleTimer {
  let timer: NodeJS.Timeout | undefined;
  const stop = (): void => clearTimeout(timer);
  return {
    restart() {
      stop();
      timer = setTimeout(run, walSealDelayMs);
    },
    stop,
  };
}

export interface RecoveredWal extends DecodedLog {
  /** Path of the log file, for messages. */
  readonly path: string;
  readonly counters: WalCounters;
  /** Starts appending behind the recovered records. To be called once. */
  open(handlers: WalHandlers, bounds?: LogBounds): Wal<string>;
}

/** Creates the directory and an empty log, unless they exist. Throws on I/O errors. */
export const makeLog = (directory: string, files: Files): void =>
  makeLogFile(directory, files, encodeFileHeader());

/** Removes unfinished generations. */
function removeLeftovers(directory: string): void {
  for (const name of readdirSync(directory)) {
    if (name.startsWith(nextPrefix)) rmSync(join(directory, name));
  }
}

/**
 * Recovers or creates the log in `directory`, truncating a torn tail. The recovered data is synced,
 * in case its writer crashed before doing so. Throws WalCorrupt or an I/O error. `faults`
 * intercepts all later I/O.
 */
export function recoverWal(directory: string, faults?: FaultyDisk): RecoveredWal {
  makeLog(directory, realFiles);
  removeLeftovers(directory);
  const path = join(directory, walFileName);
  const bytes = readFileSync(path);
  const decoded = decodeLog(bytes);
  const fd = openSync(path, 'r+');
  try {
    faults?.beforeRecovery();
    if (decoded.torn !== undefined) ftruncateSync(fd, decoded.end);
    fdatasyncSync(fd);
  } finally {
    closeSync(fd);
  }
  // The previous process may have crashed between a rename and the directory sync.
  realFiles.syncDirectory(directory);
  const size = decoded.torn === undefined ? bytes.length : decoded.end;
  const counters: MutableWalCounters = { fsyncs: 0, bytesPersisted: 0 };
  const open = (handlers: WalHandlers, bounds = defaultLogBounds): Wal<string> => {
    const file = openBytes(path);
    const watched = faults?.over(file, size) ?? file;
    return new Wal({
      folder: new RealFolder(directory, faults, counters),
      file: new BatchFile(watched, { offset: decoded.end, size }, counters),
      from: { batch: decoded.lastBatch, compactedBytes: decoded.compactedBytes },
      bounds,
      handlers,
      createTimer: idleTimer,
    });
  };
  return { ...decoded, path, counters, open };
}
