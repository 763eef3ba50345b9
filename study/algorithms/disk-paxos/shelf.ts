/**
 * Tracks one processor's area on one disk. Checks that writes and ballots are monotonic (I43), and
 * that acknowledged writes are durable (I9).
 */

import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';
import { isOlder } from './disk.ts';
import type { Area, Stamp } from './messages.ts';

type Written = TracedOf<'blocksWritten'>;

/** The owner's last read of this disk that found no higher ballot. */
interface CleanRead {
  /** The owner's ballot that was durable at that read, with its blocks up to `slot`. */
  readonly ballot: number;
  readonly slot: number;
  readonly number: number;
}

export class AreaTracker {
  readonly #report: Report;
  /** The latest write, or the one recovered after a restart. */
  #newest: (Stamp & { readonly ballot: number; readonly by: Traced }) | undefined;
  /** The ballot of each slot's block. */
  readonly #ballots = new Map<number, number>();
  /** The highest ballot of any block. */
  #proposed = 0;
  /** Not durable yet, oldest first. */
  #writes: Written[] = [];
  #durable: { readonly ballot: number; readonly slot: number; readonly by?: Written } = {
    ballot: 0,
    slot: 0,
  };
  seen: CleanRead = { ballot: 0, slot: 0, number: 0 };

  constructor(report: Report) {
    this.#report = report;
  }

  /** The latest ballot written, durable or not. */
  get ballot(): number {
    return this.#newest?.ballot ?? 0;
  }

  written(event: Written): void {
    const { term: ballot, blocks, life, number } = event;
    const before = this.#newest;
    // A restarted processor may miss its own ballot if only a minority of disks has it. Nothing was
    // proposed in such a ballot.
    const least = before?.life === life ? before.ballot : this.#proposed;
    if (before !== undefined && (!isOlder(before, event) || ballot < least)) {
      const what = ballot < least ? `ballot ${ballot} after ${least}` : 'old blocks';
      this.#reportRegression(`${event.node} writes ${what} for ${event.owner}`, before.by, event);
    }
    for (const [slot, proposed] of blocks) {
      if (proposed > ballot || proposed < (this.#ballots.get(slot) ?? 0)) {
        const explanation = `${event.owner} has a block of ballot ${proposed} in slot ${slot}, having begun ballot ${ballot}`;
        this.#reportRegression(explanation, before?.by, event);
      }
      this.#ballots.set(slot, proposed);
      this.#proposed = Math.max(this.#proposed, proposed);
    }
    this.#newest = { life, number, ballot, by: event };
    this.#writes.push(event);
  }

  #reportRegression(explanation: string, before: Traced | undefined, event: Traced): void {
    this.#report.violated('I43', explanation, before, event);
  }

  durable({ sequence }: TracedOf<'blocksDurable'>): void {
    this.#markDurable((write) => write.sequence <= sequence);
  }

  #markDurable(isDurable: (write: Written) => boolean): void {
    for (
      let [write] = this.#writes;
      write !== undefined && isDurable(write);
      [write] = this.#writes
    ) {
      const { term: ballot, blocks } = write;
      const before = ballot === this.#durable.ballot ? this.#durable.slot : 0;
      const slot = Math.max(before, ...blocks.map(([of]) => of));
      this.#durable = { ballot, slot, by: write };
      this.#writes.shift();
    }
  }

  acknowledged(event: TracedOf<'writeAcknowledged'>): void {
    const write = this.#writes.find(
      ({ life, number }) => life === event.life && number === event.number,
    );
    if (write === undefined || write.sequence <= event.afterDurable) return;
    const explanation = `${event.node} tells ${event.owner} that its blocks are written before they are durable`;
    this.#report.violated('I9', explanation, write, event);
  }

  /** `highest` is the highest ballot of any other processor on this disk. */
  read({ number }: TracedOf<'blocksRead'>, highest: number): void {
    const { ballot, slot } = this.#durable;
    if (highest >= ballot) return;
    // The network may deliver an older request again.
    const before = ballot === this.seen.ballot ? this.seen.number : 0;
    this.seen = { ballot, slot, number: Math.max(before, number) };
  }

  /** Durable writes must survive a restart; unsynced ones may. */
  restarted(event: Traced, found: Area | undefined): void {
    const { by } = this.#durable;
    if (by !== undefined && (found === undefined || isOlder(found, by))) {
      const explanation = `${event.node} restarts without blocks of ${by.owner} that were durable`;
      this.#report.violated('I9', explanation, by, event);
    }
    this.#markDurable((write) => found !== undefined && !isOlder(found, write));
    // Lost writes no longer constrain their slots, because an older in-flight write may arrive now.
    for (const { blocks } of this.#writes) for (const [slot] of blocks) this.#ballots.delete(slot);
    this.#writes = [];
    this.#newest = found && { ...found, by: event };
  }
}
