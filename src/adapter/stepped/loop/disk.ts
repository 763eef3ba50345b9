/** The records of a node in the step loop. Each write is atomic, and they are synced in order. */

import { describeDiscarded } from '#nemesis/world/discarded';
import type { DiskReading } from '#nemesis/world/meters';
import { type DiskTrouble, Unavailable, type Unsynced } from '#nemesis/world/world';
import { draw, mix, type Spread } from '../../../sim/mix.ts';
import type { ProcessDisk } from '../../../sim/process.ts';
import type { SimTimeline } from '../../../sim/timeline.ts';
import { textOf } from '../payload.ts';

interface Write {
  readonly sequence: number;
  readonly record: unknown;
  readonly replaces: boolean;
}

export interface DiskParts {
  readonly key: number;
  readonly timeline: SimTimeline;
  readonly fsyncMs: () => Spread;
  /** All writes up to this one are durable. */
  onSynced(sequence: number, hasReplaced: boolean): void;
}

/** So that a crash can fall between two writes of one step. */
const singleSyncOneIn = 4;

const sizeOf = (writes: readonly Write[]): number =>
  writes.reduce((sum, { record }) => sum + textOf(record).length, 0);

export class LoopDisk implements ProcessDisk {
  readonly isFailing = false;
  fsyncs = 0;
  readonly #parts: DiskParts;
  #durable: unknown[] = [];
  #unsynced: Write[] = [];
  /** A crash abandons it. */
  #sync: object | undefined;
  #slowMs = 0;
  #delayed = 0;
  #writes = 0;
  #bytesAtRisk = 0;

  constructor(parts: DiskParts) {
    this.#parts = parts;
  }

  /** A copy, for a start. */
  get records(): readonly unknown[] {
    return [...this.#durable];
  }

  get isTroubled(): boolean {
    return this.#slowMs > 0;
  }

  get reading(): DiskReading {
    const [delayed, bytesAtRisk] = [this.#delayed, this.#bytesAtRisk];
    return { failed: 0, delayed, isWritten: this.#writes > 0, bytesAtRisk };
  }

  /** Begins with these durable records. */
  restore(records: readonly unknown[]): void {
    this.#durable = [...records];
    this.#writes = records.length;
  }

  write(write: Write): void {
    this.#writes += 1;
    this.#unsynced.push(write);
    if (this.#sync === undefined) this.#startSync();
  }

  /** Returns a description of what a power loss has discarded. */
  crash(unsynced: Unsynced): string | undefined {
    const writes = this.#unsynced;
    const torn = mix(this.#parts.key, -this.#writes) % (writes.length + 1);
    [this.#sync, this.#unsynced] = [undefined, []];
    this.#store(writes.slice(0, { kept: writes.length, lost: 0, torn }[unsynced]));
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
    const synced = this.#unsynced.splice(0, bits % singleSyncOneIn === 0 ? 1 : Infinity);
    this.fsyncs += 1;
    this.#sync = undefined;
    this.#store(synced);
    if (this.#unsynced.length > 0) this.#startSync();
    this.#parts.onSynced(
      synced.at(-1)?.sequence ?? 0,
      synced.some(({ replaces }) => replaces),
    );
  }

  #store(writes: readonly Write[]): void {
    for (const { record, replaces } of writes) {
      if (replaces) this.#durable = [];
      this.#durable.push(record);
    }
  }
}
