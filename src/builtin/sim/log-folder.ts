/**
 * The file I/O behind a simulated node's WAL, in virtual time. SimDisk holds the contents and
 * SimFolder the directory entries. The WAL code itself is the real one (src/builtin/node/wal.ts).
 */

import { draw, mix, type Spread } from '../../sim/mix.ts';
import { Call } from '../../sim/queue.ts';
import type { SimTimeline } from '../../sim/timeline.ts';
import { roughSize } from '../consensus/pieces.ts';
import { walFileName } from '../node/log-file.ts';
import type { Batch, Done, IdleTimer, LogFile, LogFolder } from '../node/wal.ts';
import type { DiskSpeed } from './disk-speed.ts';
import type { SimFolder } from './folder.ts';
import { type Disk, sizeOfRecords } from './memory-disk.ts';

export interface SimLogParts {
  readonly timeline: SimTimeline;
  readonly folder: SimFolder;
  readonly files: LogFiles;
  readonly fsyncMs: Spread;
  readonly speed: DiskSpeed;
  /** A longer write completes asynchronously, as in a real node. */
  readonly shortWriteBytes: number;
  /** A 32-bit random key, derived from the seed, the node and its incarnation. */
  readonly key: number;
  /** Delivers an I/O completion now, or when a paused process resumes. */
  readonly interrupt: (report: () => void) => void;
  readonly onWrite: ((batch: number, items: readonly unknown[]) => void) | undefined;
  readonly onSync: ((batch: number) => void) | undefined;
  readonly onRename?: () => void;
}

/** A rename takes time, so that a crash can occur between directory operations. */
const renameMs = 0.05;

const salts = { folder: 7 } as const;

/**
 * A node's log files, oldest first, keyed by a marker that the folder stores as their contents.
 * Files older than the durably renamed WAL are discarded.
 */
export class LogFiles {
  readonly #folder: SimFolder;
  readonly #files: Map<Uint8Array, Disk>;

  constructor(folder: SimFolder, first: Disk, mark: Uint8Array) {
    this.#folder = folder;
    this.#files = new Map([[mark, first]]);
  }

  /** The file currently named as the WAL, or else the oldest. */
  get log(): Disk {
    const mark = this.#folder.exists(walFileName) ? this.#folder.read(walFileName) : undefined;
    const [oldest] = this.#files.values();
    return (mark && this.#files.get(mark)) ?? (oldest as Disk);
  }

  create(path: string): Disk {
    const mark = new Uint8Array(1);
    const file = this.log.createBeside();
    this.#files.set(mark, file);
    // The marker is synced at once, because the disk models the durability of the contents.
    this.#folder.write(path, mark);
    this.#folder.sync(path);
    return file;
  }

  forgetOlder(): void {
    const { log } = this;
    for (const [mark, file] of this.#files) {
      if (file === log) return;
      this.#files.delete(mark);
    }
  }
}

export class SimLogFolder implements LogFolder<unknown> {
  readonly itemsOf = (records: readonly unknown[]): readonly unknown[] => records;
  readonly sizeOf = sizeOfRecords;
  readonly #parts: SimLogParts;
  #isCut = false;
  #syncs = 0;
  #made = 0;

  constructor(parts: SimLogParts) {
    this.#parts = parts;
  }

  /** Cancels the pending I/O of a process that has exited. */
  cut(): void {
    this.#isCut = true;
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  /** Opens the recovered log. */
  open(): SimLogFile {
    return new SimLogFile(walFileName, this.#parts.files.log, this, this.#parts);
  }

  create(): SimLogFile {
    this.#made += 1;
    const path = `${walFileName}.next${this.#made}`;
    return new SimLogFile(path, this.#parts.files.create(path), this, this.#parts);
  }

  rename({ path }: SimLogFile, done: Done): void {
    this.later(renameMs, () => {
      this.#parts.folder.rename(path, walFileName);
      this.#parts.onRename?.();
      done(null);
    });
  }

  sync(done: Done): void {
    this.#syncs += 1;
    const { fsyncMs, key, timeline } = this.#parts;
    this.later(draw(fsyncMs, mix(mix(key ^ timeline.course, salts.folder), this.#syncs)), () => {
      this.#parts.folder.syncDirectory();
      this.#parts.files.forgetOlder();
      done(null);
    });
  }

  remove(): void {}

  later(ms: number, act: () => void): void {
    const { timeline, interrupt } = this.#parts;
    const run = (): void => {
      if (!this.#isCut) interrupt(act);
    };
    timeline.push(timeline.nowNs() + Math.round(ms * 1e6), new Call(run));
  }
}

/** A reusable slot for an in-flight sync. */
class Sync {
  readonly end: Call;
  /** The last batch that it covers. */
  batch = 0;
  done: Done = () => {};

  constructor(ended: (sync: Sync) => void) {
    this.end = new Call(() => ended(this));
  }
}

class SimLogFile implements LogFile<unknown> {
  readonly syncsMax = 2;
  readonly path: string;
  readonly #disk: Disk;
  readonly #folder: SimLogFolder;
  readonly #parts: SimLogParts;
  readonly #free = Array.from(
    { length: this.syncsMax },
    () => new Sync((one) => this.#onSynced(one)),
  );
  #unsyncedBytes = 0;
  /** When the disk finishes transferring the data of earlier syncs. */
  #busyUntilNs = 0;

  constructor(path: string, disk: Disk, folder: SimLogFolder, parts: SimLogParts) {
    this.path = path;
    this.#disk = disk;
    this.#folder = folder;
    this.#parts = parts;
  }

  get bytes(): number {
    return this.#disk.bytesWritten;
  }

  write(batch: Batch<unknown>, done: Done): void {
    const error = this.#disk.write(batch);
    if (error === undefined) {
      this.#parts.onWrite?.(batch.number, batch.items);
      this.#complete(batch, done);
    } else this.#parts.interrupt(() => done(error));
  }

  #complete({ number, items, arePieces }: Batch<unknown>, done: Done): void {
    const { speed, shortWriteBytes, timeline } = this.#parts;
    if (arePieces && number === 1)
      this.#busyUntilNs = timeline.nowNs() + Math.round(speed.snapshotMs * 1e6);
    const bytes = speed.isLimited ? roughSize(items) : 0;
    this.#unsyncedBytes += bytes;
    if (bytes > shortWriteBytes) this.#folder.later(speed.writeMs(bytes), () => done(null));
    else done(null);
  }

  sync(done: Done): void {
    const { timeline, fsyncMs, key, speed } = this.#parts;
    const sync = this.#free.pop();
    if (sync === undefined) throw new RangeError(`more than ${this.syncsMax} syncs at a time`);
    sync.done = done;
    sync.batch = this.#disk.lastBatch;
    const bits = mix(key ^ timeline.course, sync.batch);
    const ms = draw(fsyncMs, bits) + this.#disk.delaySync();
    const transferNs = Math.round(speed.syncMs(this.#unsyncedBytes) * 1e6);
    this.#unsyncedBytes = 0;
    this.#busyUntilNs = Math.max(timeline.nowNs(), this.#busyUntilNs) + transferNs;
    timeline.push(this.#busyUntilNs + Math.round(ms * 1e6) + (bits & 0xfff), sync.end);
  }

  close(): void {}

  #onSynced(sync: Sync): void {
    if (this.#folder.isCut) return;
    const { interrupt, onSync } = this.#parts;
    const { batch, done } = sync;
    this.#free.push(sync);
    const error = this.#disk.sync(batch);
    if (error === undefined) onSync?.(batch);
    interrupt(() => done(error ?? null));
  }
}

/** The WAL's idle timer. It keeps one event queued, however often it is restarted. */
export function simTimer(timeline: SimTimeline, delayMs: number, run: () => void): IdleTimer {
  let dueNs = 0;
  let waits = false;
  let isStopped = false;
  const wait = (): void => {
    waits = true;
    timeline.push(dueNs, call);
  };
  const call = new Call(() => {
    waits = false;
    if (isStopped) return;
    if (timeline.nowNs() < dueNs) wait();
    else run();
  });
  return {
    restart() {
      dueNs = timeline.nowNs() + delayMs * 1e6;
      if (!waits) wait();
    },
    stop() {
      isStopped = true;
    },
  };
}
