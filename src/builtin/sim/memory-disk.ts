/**
 * A simulated disk that stores log records instead of bytes. It has no dependencies, so it works
 * wherever the simulator does. It cannot be corrupted, which needs bytes; `SimDisk` can.
 */

import type { DiskReading } from '#nemesis/world/meters';
import type { DiskDamage, DiskTrouble, Unsynced } from '#nemesis/world/world';
import { Unavailable } from '#nemesis/world/world';
import { mix } from '../../sim/mix.ts';
import { roughSize } from '../consensus/pieces.ts';
import { batchHeaderBytes, WalCorrupt } from '../node/log-file.ts';
import { LogRecords } from '../node/log-records.ts';
import type { Batch as FileBatch } from '../node/wal.ts';

/** One write to a log file: records or their pieces, unserialised. */
export type Batch = Omit<FileBatch<unknown>, 'size' | 'arePieces'> &
  Partial<Pick<FileBatch<unknown>, 'size' | 'arePieces'>>;

/** The assumed size of a record. Measuring each one would cost a tenth of a simulated run. */
const recordBytes = 128;

export const sizeOfRecords = (records: readonly unknown[]): number => recordBytes * records.length;

/** Snapshots are rare and their size matters, so they are measured. */
function sizeOfPieces(pieces: readonly unknown[]): number {
  let size = 0;
  for (const piece of pieces) size += roughSize(piece);
  return size;
}

/**
 * The batches of a log, in parallel arrays. There are hundreds per second, so an object for each
 * would burden the garbage collector.
 */
class Batches {
  readonly #items: unknown[] = [];
  /** The cumulative number of items at the end of each batch. */
  readonly #ends: number[] = [];
  readonly #synced: number[] = [];
  /** The approximate cumulative size at the end of each batch. */
  readonly #bytes: number[] = [];
  /** The number of leading batches that hold pieces of records. */
  #inPieces = 0;
  /** The number of leading items that have been through a JSON round trip. */
  #asRead = 0;

  get length(): number {
    return this.#ends.length;
  }

  /** The last durable batch according to the last batch's header; 0 if there is none. */
  get lastSynced(): number {
    return this.#synced.at(-1) ?? 0;
  }

  get bytes(): number {
    return this.#bytes.at(-1) ?? 0;
  }

  /** The approximate size of the batches after number `from`. */
  bytesAfter(from: number): number {
    return this.bytes - (this.#bytes[from - 1] ?? 0);
  }

  /** The size of the batches that hold pieces. */
  get compactedBytes(): number {
    return this.#bytes[this.#inPieces - 1] ?? 0;
  }

  push({ synced, items, arePieces }: Batch): void {
    const size = arePieces === true ? sizeOfPieces(items) : sizeOfRecords(items);
    const bytes = this.bytes + batchHeaderBytes + size;
    for (const item of items) this.#items.push(item);
    this.#ends.push(this.#items.length);
    this.#synced.push(synced);
    this.#bytes.push(bytes);
    if (arePieces === true) this.#inPieces = this.#ends.length;
  }

  truncate(length: number): void {
    this.#ends.length = Math.min(length, this.#ends.length);
    this.#synced.length = this.#ends.length;
    this.#bytes.length = this.#ends.length;
    this.#inPieces = Math.min(this.#inPieces, this.#ends.length);
    this.#items.length = this.#ends.at(-1) ?? 0;
    this.#asRead = Math.min(this.#asRead, this.#items.length);
  }

  /**
   * All records after a JSON round trip, which is idempotent and so is done once per item. Throws
   * WalCorrupt.
   */
  read(): readonly unknown[] {
    const written = this.#items.splice(this.#asRead);
    const read: readonly unknown[] = JSON.parse(JSON.stringify(written));
    for (const item of read) this.#items.push(item);
    this.#asRead = this.#items.length;
    if (this.#inPieces === 0) return this.#items.slice();
    const pieces = this.#ends[this.#inPieces - 1] as number;
    const records = new LogRecords();
    this.#items.forEach((item, index) => {
      records.add(item, index < pieces);
    });
    return records.all(this.bytes);
  }

  /** The batches after number `from`, up to and including number `to`. */
  slice(from: number, to = this.#ends.length): Required<Batch>[] {
    return this.#ends.slice(from, to).map((end, index) => ({
      number: from + index + 1,
      synced: this.#synced[from + index] as number,
      items: this.#items.slice(this.#ends[from + index - 1] ?? 0, end),
      arePieces: from + index < this.#inPieces,
      size: (this.#bytes[from + index] as number) - (this.#bytes[from + index - 1] ?? 0),
    }));
  }
}

/** What a node recovers when it starts. */
export interface RecoveredLog {
  /** After a JSON round trip. */
  readonly records: readonly unknown[];
  readonly lastBatch: number;
  /** The approximate size of the log after the last compaction. */
  readonly compactedBytes: number;
  /** Why a torn tail was truncated. */
  readonly torn?: string;
}

/** An injected system error. */
class DiskError extends Error {
  override readonly name = 'DiskError';
}

/** A disk's faults and call counters, shared by all its files. */
class Device {
  /** 32 bits derived from the seed, unique to this disk. */
  readonly key: number;
  troubles: readonly DiskTrouble[] = [];
  /** The one-time errors that have occurred. */
  readonly spent = new Set<DiskTrouble>();
  fsyncs = 0;
  calls = 0;
  readonly effects = { failed: 0, delayed: 0, bytesAtRisk: 0 };
  /** The number of log files created. */
  files = 0;

  constructor(key: number) {
    this.key = key;
  }
}

/** The disk of one node, as the node and faults see it. */
export type Disk = Pick<MemoryDisk, keyof MemoryDisk>;

const salts = { torn: 1, call: 5, file: 6 } as const;

/** One log file, and the disk that holds it. */
export class MemoryDisk {
  readonly #device: Device;
  /** 32 bits derived from the seed, unique to this file. */
  protected readonly key: number;
  protected readonly batches = new Batches();
  /** The number of durable batches. */
  protected durable = 0;
  protected crashes = 0;
  protected damaged = false;
  /**
   * The batches that a failed sync lost. Their pages are marked clean, so no later sync writes them
   * (Rebello et al., Can Applications Recover from fsync Failures?, ATC 2020).
   */
  protected readonly dropped = new Set<number>();

  /** `beside` is another file on the same disk. If omitted, the disk is new. */
  constructor(key: number, beside?: MemoryDisk) {
    this.#device = beside === undefined ? new Device(key) : beside.#device;
    this.key = beside === undefined ? key : mix(mix(beside.key, salts.file), this.#device.files);
    this.#device.files += 1;
  }

  /** An empty file on the same disk. */
  createBeside(): Disk {
    return new MemoryDisk(this.key, this);
  }

  get fsyncs(): number {
    return this.#device.fsyncs;
  }

  get reading(): DiskReading {
    return { ...this.#device.effects, isWritten: this.#device.calls > 0 };
  }

  /** Call it before the crash. */
  recordPowerLoss(): void {
    this.#device.effects.bytesAtRisk = this.unsynced.bytes;
  }

  /** The approximate file size. */
  get bytesWritten(): number {
    return this.batches.bytes;
  }

  get lastBatch(): number {
    return this.batches.length;
  }

  /**
   * The number and the approximate size of the writes that are not durable, from the first one that
   * a failed sync lost.
   */
  get unsynced(): { readonly changes: number; readonly bytes: number } {
    const durable = Math.min(this.durable, Math.min(...this.dropped) - 1, this.batches.length);
    return { changes: this.batches.length - durable, bytes: this.batches.bytesAfter(durable) };
  }

  /** The same without the empty batches with which the log marks a sync: they lose no data. */
  get unsyncedRecords(): MemoryDisk['unsynced'] {
    const batches = this.batches
      .slice(this.batches.length - this.unsynced.changes)
      .filter(({ items }) => items.length > 0);
    return { changes: batches.length, bytes: batches.reduce((sum, { size }) => sum + size, 0) };
  }

  /** Whether a fault has corrupted its files. */
  get isDamaged(): boolean {
    return this.damaged;
  }

  /** Whether an error fault is active, even a one-time error that has already occurred. */
  get isFailing(): boolean {
    return this.#device.troubles.some(({ kind }) => kind === 'error');
  }

  /** Whether a call may fail because of a fault. */
  get isTroubled(): boolean {
    return this.#device.troubles.some(
      (one) => one.kind === 'error' && !this.#device.spent.has(one),
    );
  }

  /** The delay that faults add to an fsync that begins now, in ms. */
  delaySync(): number {
    let sum = 0;
    for (const one of this.#device.troubles) if (one.kind === 'slow') sum += one.fsyncMs;
    if (sum > 0) this.#device.effects.delayed += 1;
    return sum;
  }

  setTroubles(troubles: readonly DiskTrouble[]): void {
    this.#device.troubles = troubles;
  }

  /** Writes to the page cache. Returns the error, if any. */
  write(batch: Batch): Error | undefined {
    this.#device.calls += 1;
    // Space is allocated at the write, but an I/O error may be deferred until the sync.
    const isTaken = mix(mix(this.#device.key, salts.call), this.#device.calls) % 2 === 0;
    const error = this.fail('write', (code) => code === 'ENOSPC' || !isTaken);
    if (error === undefined) this.batches.push(batch);
    return error;
  }

  /**
   * Makes the batches up to `upTo` durable. Returns the error, if any; a failed sync loses its
   * data.
   */
  sync(upTo: number): Error | undefined {
    const error = this.fail('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) {
      for (let n = this.durable + 1; n <= this.batches.length; n += 1) this.dropped.add(n);
      return error;
    }
    this.#device.fsyncs += 1;
    this.durable = Math.max(this.durable, Math.min(upTo, this.batches.length));
    return undefined;
  }

  /** A power loss destroyed the log's directory entry, and with it the contents. */
  unlink(): void {
    this.batches.truncate(0);
    this.durable = 0;
    this.dropped.clear();
  }

  /** A process crash or power loss. With `torn`, a prefix of the unsynced batches survives. */
  crash(unsynced: Unsynced): void {
    this.crashes += 1;
    if (unsynced === 'kept') return;
    const bits = mix(mix(this.key, this.crashes), salts.torn);
    const more = unsynced === 'torn' ? bits % (this.batches.length - this.durable + 1) : 0;
    this.batches.truncate(this.durable + more);
  }

  /**
   * Reads the log as a starting node does, and syncs what remains. Throws WalCorrupt if durable
   * data is missing, and the system error if the disk fails.
   */
  recover(): RecoveredLog {
    const error = this.fail('fdatasync', (code) => code === 'EIO');
    if (error !== undefined) throw error;
    this.loseTail();
    const first = Math.min(...this.dropped);
    if (first <= this.batches.lastSynced) throw new WalCorrupt(0, `batch ${first} is gone`);
    this.batches.truncate(first - 1);
    this.dropped.clear();
    this.durable = this.batches.length;
    return this.found();
  }

  /** The log's contents. Throws WalCorrupt. */
  protected found(): RecoveredLog {
    const { length: lastBatch, compactedBytes } = this.batches;
    return { records: this.batches.read(), lastBatch, compactedBytes };
  }

  /** Truncates the trailing batches that a failed sync lost. */
  protected loseTail(): void {
    while (this.dropped.has(this.batches.length)) {
      this.dropped.delete(this.batches.length);
      this.batches.truncate(this.batches.length - 1);
    }
  }

  /** Corrupts the files of a node that is down. Throws Unavailable if that is not possible. */
  damage(damage: DiskDamage): string {
    throw new Unavailable(`${damage.kind}: this disk keeps no bytes that could be damaged`);
  }

  protected fail(call: string, applies: (code: 'EIO' | 'ENOSPC') => boolean): Error | undefined {
    for (const trouble of this.#device.troubles) {
      if (trouble.kind !== 'error' || this.#device.spent.has(trouble)) continue;
      if (trouble.only === undefined ? !applies(trouble.code) : call === 'write') continue;
      if (trouble.once) this.#device.spent.add(trouble);
      this.#device.effects.failed += 1;
      const words = trouble.code === 'EIO' ? 'i/o error' : 'no space left on device';
      return new DiskError(`${trouble.code}: ${words}, ${call} (injected)`);
    }
    return undefined;
  }
}
