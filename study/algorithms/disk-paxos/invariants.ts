/**
 * The invariants of Disk Paxos. Tracks each processor's writes on each disk (`shelf`), and checks
 * that a phase completes only after a write and a subsequent read on a majority of the disks.
 */

import type { InvariantPart } from '../../../src/builtin/consensus/invariants/invariant-part.ts';
import type { CheckContext, Voters } from '../../../src/builtin/consensus/invariants/members.ts';
import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';
import { Proposals } from './proposals.ts';
import { AreaTracker } from './shelf.ts';

export class DiskPaxosInvariants implements InvariantPart {
  readonly #scene: CheckContext;
  readonly #report: Report;
  readonly #proposals: Proposals;
  /** By disk, then by the processor whose blocks these are. */
  readonly #shelves = new Map<number, Map<number, AreaTracker>>();
  #disks: Voters = { members: 0, next: 0 };

  constructor(scene: CheckContext, report: Report) {
    this.#scene = scene;
    this.#report = report;
    this.#proposals = new Proposals(report);
  }

  restarted(): void {
    // The first event of the new incarnation reports what survived.
  }

  observe(node: number, event: Traced): void {
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the others do not concern it
    switch (event.ev) {
      case 'diskPaxosStarted':
        return this.#started(node, event);
      case 'blocksWritten':
        this.#shelf(node, event.owner).written(event);
        return this.#proposals.written(event);
      case 'blocksDurable':
        for (const shelf of this.#shelves.get(node)?.values() ?? []) shelf.durable(event);
        return;
      case 'writeAcknowledged':
        return this.#shelf(node, event.owner).acknowledged(event);
      case 'blocksRead':
        return this.#read(node, event);
      case 'prepared':
        return this.#prepared(node, event);
      case 'commit':
        return this.#committed(node, event);
      case 'apply':
        return this.#proposals.applied(event);
      case 'readConfirmed':
        return this.#confirmed(node, event);
      default:
    }
  }

  #shelf(disk: number, owner: string): AreaTracker {
    const number = this.#scene.members.number(owner);
    const shelves = this.#shelves.get(disk) ?? new Map<number, AreaTracker>();
    this.#shelves.set(disk, shelves);
    const shelf = shelves.get(number) ?? new AreaTracker(this.#report);
    shelves.set(number, shelf);
    return shelf;
  }

  #started(node: number, event: TracedOf<'diskPaxosStarted'>): void {
    this.#disks = { members: this.#scene.members.bits(event.disks), next: 0 };
    for (const [owner, shelf] of this.#shelves.get(node) ?? []) {
      const name = this.#scene.members.name(owner);
      const found = event.areas.find((area) => area.owner === name);
      shelf.restarted(event, found);
    }
  }

  #read(disk: number, event: TracedOf<'blocksRead'>): void {
    const shelves = this.#shelves.get(disk);
    const reader = this.#shelf(disk, event.by);
    const others = [...(shelves?.values() ?? [])].filter((shelf) => shelf !== reader);
    reader.read(event, Math.max(0, ...others.map(({ ballot }) => ballot)));
  }

  /**
   * A bit set of the disks where this processor's area satisfies `holds`. Disks with a truncated
   * trace are assumed to.
   */
  #disksWhere(processor: number, holds: (shelf: AreaTracker, disk: number) => boolean): number {
    let bits = this.#scene.lost;
    for (const [disk, shelves] of this.#shelves) {
      const shelf = shelves.get(processor);
      if (shelf !== undefined && holds(shelf, disk)) bits |= 1 << disk;
    }
    return bits;
  }

  #isMajority(bits: number): boolean {
    return this.#scene.members.isQuorum(bits, this.#disks);
  }

  #prepared(node: number, event: TracedOf<'prepared'>): void {
    const { members, exact } = this.#scene;
    const quorum = members.bits(event.quorum);
    const read = this.#disksWhere(node, ({ seen }) => !exact || seen.ballot >= event.term);
    if (this.#isMajority(quorum & read)) return;
    this.#report.violated(
      this.#isMajority(quorum) ? 'I44' : 'I23',
      `${event.node} ends phase 1 of ballot ${event.term} with ${event.quorum.join(', ')}, which is not a majority of disks that held the ballot when they were read`,
      event,
    );
  }

  #committed(node: number, event: TracedOf<'commit'>): void {
    const { matches, index, term } = event;
    if (matches === undefined) return;
    this.#proposals.chosen(event);
    const { members, exact } = this.#scene;
    const counted = members.bits(Object.keys(matches).filter((n) => (matches[n] ?? 0) >= index));
    const proven = this.#disksWhere(
      node,
      ({ seen }) => !exact || (seen.ballot === term && seen.slot >= index),
    );
    if (this.#isMajority(counted & proven)) return;
    this.#report.violated(
      this.#isMajority(counted) ? 'I44' : 'I23',
      `${event.node} treats slot ${index} as chosen in ballot ${term}, without a majority of disks that held it when they were read and showed no higher ballot: not ${members.without(~this.#disks.members | (counted & proven))}`,
      event,
    );
  }

  #confirmed(node: number, event: TracedOf<'readConfirmed'>): void {
    if (event.round === 0) return;
    const bits = this.#disksWhere(
      node,
      ({ seen }) => seen.ballot === event.term && seen.number >= event.round,
    );
    if (!this.#scene.exact || this.#isMajority(bits)) return;
    this.#report.violated(
      'I17',
      `${event.node} serves read ${event.request} although no majority of the disks was read since then and showed no higher ballot`,
      event,
    );
  }
}
