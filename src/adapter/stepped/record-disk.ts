/**
 * The contents of a node's disk in the explorer and the step loop. Each write is atomic, and writes
 * become durable in order. The scheduler decides when they do.
 */

import type { Unsynced } from '#nemesis/world/world';

export interface RecordWrite {
  readonly record: unknown;
  /** Whether the record replaces all earlier ones. */
  readonly replace?: boolean | undefined;
}

export class RecordDisk<Write extends RecordWrite> {
  durable: Write['record'][] = [];
  readonly unsynced: Write[] = [];

  /** Makes the `count` oldest unsynced writes durable, and returns them. */
  sync(count: number): Write[] {
    const synced = this.unsynced.splice(0, count);
    for (const { record, replace } of synced) {
      if (replace) this.durable = [];
      this.durable.push(record);
    }
    return synced;
  }

  /**
   * Keeps or discards the unsynced writes. If they are `torn`, the random `bits` decide how many of
   * the oldest survive.
   */
  crash(unsynced: Unsynced, bits: number): void {
    const { length } = this.unsynced;
    this.sync({ kept: length, lost: 0, torn: bits % (length + 1) }[unsynced]);
    this.unsynced.length = 0;
  }
}
