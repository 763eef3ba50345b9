/** The simulated disk of a node in the step loop: the timing of its syncs, and its faults. */

import { describeDiscarded } from '#nemesis/world/discarded';
import type { DiskReading } from '#nemesis/world/meters';
import { type DiskTrouble, Unavailable, type Unsynced } from '#nemesis/world/world';
import { draw, mix, type Spread } from '../../../sim/mix.ts';
import type { ProcessDisk } from '../../../sim/process.ts';
import type { SimTimeline } from '../../../sim/timeline.ts';
import { textOf } from '../payload.ts';
import { RecordDisk, type RecordWrite } from '../record-disk.ts';

interface Write extends RecordWrite {
  readonly sequence: number;
}

export interface DiskParts {
  /** The seed of the disk's random numbers. */
  readonly key: number;
  readonly timeline: SimTimeline;
  readonly fsyncMs: () => Spread;
  /** Called when all writes up to `sequence` have become durable. */
  onSynced(sequence: number, hasReplaced: boolean): void;
}

/**
 * One in this many syncs covers only the oldest write, so that a crash can fall between two writes
 * of one step.
 */
const singleSyncOneIn = 4;

const sizeOf = (writes: readonly Write[]): number =>
  writes.reduce((sum, { record }) => sum + textOf(record).length, 0);

export class LoopDisk implements ProcessDisk {
  readonly isFailing = false;
  fsyncs = 0;
  readonly #parts: DiskParts;
  readonly #disk = new RecordDisk<Write>();
  /** Identifies the sync in progress. A crash clears it, and that sync then never completes. */
  #sync: object | undefined;
  #slowMs = 0;
  #delayed = 0;
  #writes = 0;
  #bytesAtRisk = 0;

  constructor(parts: DiskParts) {
    this.#parts = parts;
  }

  /** A copy of the durable records, with which the node starts. */
  get records(): readonly unknown[] {
    return [...this.#disk.durable];
  }

  get isTroubled(): boolean {
    return this.#slowMs > 0;
  }

  get reading(): DiskReading {
    const [delayed, bytesAtRisk] = [this.#delayed, this.#bytesAtRisk];
    return { failed: 0, delayed, isWritten: this.#writes > 0, bytesAtRisk };
  }

  /** Sets the initial durable records, which the test's main phase has left. */
  restore(records: readonly unknown[]): void {
    this.#disk.durable = [...records];
    this.#writes = records.length;
  }

  write(write: Write): void {
    this.#writes += 1;
    this.#disk.unsynced.push(write);
    if (this.#sync === undefined) this.#startSync();
  }

  /**
   * Keeps or discards the unsynced writes. After a power loss, it returns a description of what was
   * discarded.
   */
  crash(unsynced: Unsynced): string | undefined {
    const writes = [...this.#disk.unsynced];
    this.#sync = undefined;
    this.#disk.crash(unsynced, mix(this.#parts.key, -this.#writes));
    if (unsynced === 'kept') return undefined;
    this.#bytesAtRisk = sizeOf(writes);
    const file = { path: 'wal', changes: writes.length, bytes: this.#bytesAtRisk };
    return describeDiscarded(writes.length === 0 ? [] : [file], [], unsynced);
  }

  setTroubles(troubles: readonly DiskTrouble[]): void {
    this.#slowMs = 0;
    for (const one of troubles) if (one.kind === 'slow') this.#slowMs += one.fsyncMs;
  }

  damage(): never {
    throw new Unavailable('the step loop has no files to corrupt');
  }

  #startSync(): void {
    const { key, timeline, fsyncMs } = this.#parts;
    const bits = mix(key, this.#writes + (this.fsyncs << 16));
    const sync = { fire: () => this.#sync === sync && this.#endSync(bits) };
    if (this.#slowMs > 0) this.#delayed += 1;
    this.#sync = sync;
    timeline.push(timeline.nowNs() + Math.ceil((draw(fsyncMs(), bits) + this.#slowMs) * 1e6), sync);
  }

  #endSync(bits: number): void {
    const synced = this.#disk.sync(bits % singleSyncOneIn === 0 ? 1 : Infinity);
    this.fsyncs += 1;
    this.#sync = undefined;
    if (this.#disk.unsynced.length > 0) this.#startSync();
    this.#parts.onSynced(
      synced.at(-1)?.sequence ?? 0,
      synced.some(({ replace }) => replace === true),
    );
  }
}
