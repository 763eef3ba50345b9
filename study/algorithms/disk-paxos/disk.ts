/**
 * A disk is passive storage for the processors' blocks. It never compares ballots.
 *
 *     write  the sender's own header and blocks; acknowledged once durable
 *     read   the headers and blocks of all processors
 *     save   a snapshot, which replaces all blocks up to its slot
 *
 * A real disk executes a processor's writes in order, but the network may reorder them. A write
 * older than its owner's latest one is therefore dropped without a response.
 */

import { broken } from '../../../packages/core/invariant.ts';
import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import type {
  Area,
  Block,
  DiskPaxosRecord,
  LiveArea,
  MessageOf,
  Snapshot,
  Stamp,
  Written,
} from './messages.ts';

interface OwnedArea<Command> {
  area: Area;
  /** By slot. */
  readonly blocks: Map<number, Block<Command>>;
  /** The WAL sequence of the owner's latest write. */
  sequence: number;
  alive: Stamp;
}

const never: Stamp = { life: 0, number: 0 };

export const isOlder = (a: Stamp, b: Stamp): boolean =>
  a.life < b.life || (a.life === b.life && a.number < b.number);

export class Disk<Command> {
  readonly #held = new Map<NodeId, OwnedArea<Command>>();
  #last = 0;
  #snapshot: Snapshot | undefined;

  /** Throws BrokenInvariant on records that are not a disk's. */
  constructor(records: readonly unknown[]) {
    for (const record of records as readonly DiskPaxosRecord<Command>[]) {
      if ('snapshot' in record) this.keep(record.snapshot);
      else if (Array.isArray(record.blocks)) this.write(record, 0);
      else broken(`not a record of a disk: ${JSON.stringify(record)?.slice(0, 200)}`);
    }
  }

  get areas(): readonly LiveArea[] {
    return [...this.#held.values()].map(({ area, alive }) => ({ ...area, alive }));
  }

  /** The highest slot of any block. */
  get last(): number {
    return this.#last;
  }

  get snapshot(): Snapshot | undefined {
    return this.#snapshot;
  }

  /** The last slot that the snapshot covers. */
  get saved(): number {
    return this.#snapshot?.slot ?? 0;
  }

  /** Installs the snapshot and drops the blocks that it covers. */
  keep(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#last = Math.max(this.#last, snapshot.slot);
    for (const { blocks } of this.#held.values()) {
      for (const slot of blocks.keys()) if (slot <= snapshot.slot) blocks.delete(slot);
    }
  }

  areaOf(owner: NodeId): Area | undefined {
    return this.#held.get(owner)?.area;
  }

  /** The sequence that makes the newest write of this processor durable. */
  sequenceOf(owner: NodeId): number {
    return this.#held.get(owner)?.sequence ?? 0;
  }

  /** Records a processor's heartbeat. */
  notice(owner: NodeId, { life, number }: Stamp): void {
    const held = this.#held.get(owner);
    if (held !== undefined && isOlder(held.alive, { life, number })) held.alive = { life, number };
  }

  write({ blocks, ...area }: Written<Command>, sequence: number): void {
    const held = this.#held.get(area.owner) ?? {
      area,
      blocks: new Map(),
      sequence,
      alive: never,
    };
    this.#held.set(area.owner, held);
    held.area = area;
    held.sequence = sequence;
    for (const block of blocks) {
      if (block.slot <= this.saved) continue;
      held.blocks.set(block.slot, block);
      this.#last = Math.max(this.#last, block.slot);
    }
  }

  /** The blocks of all processors for the slots after `after`. */
  read({ after, count }: Pick<MessageOf<'read', Command>, 'after' | 'count'>): Block<Command>[] {
    const found: Block<Command>[] = [];
    for (let slot = after + 1; slot <= Math.min(this.#last, after + count); slot += 1) {
      for (const { blocks } of this.#held.values()) {
        const block = blocks.get(slot);
        if (block !== undefined) found.push(block);
      }
    }
    return found;
  }

  /** The compacted WAL, with at most `blocksMax` blocks per record. */
  records(blocksMax: number): readonly DiskPaxosRecord<Command>[] {
    const written = [...this.#held.values()].flatMap(({ area, blocks }) => {
      const all = [...blocks.values()];
      const parts = Math.max(1, Math.ceil(all.length / blocksMax));
      return Array.from({ length: parts }, (_, i) => ({
        ...area,
        blocks: all.slice(i * blocksMax, (i + 1) * blocksMax),
      }));
    });
    return this.#snapshot === undefined ? written : [{ snapshot: this.#snapshot }, ...written];
  }
}
