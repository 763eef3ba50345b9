/** Which command was proposed for a slot in which ballot, and which is chosen: I24, I25, I27. */

import type { Report } from '../../../src/builtin/consensus/invariants/report.ts';
import type { Traced, TracedOf } from '../../../src/builtin/consensus/invariants/traced.ts';

interface Proposal {
  readonly ballot: number;
  readonly hash: number;
  readonly by: Traced;
}

export class Proposals {
  readonly #report: Report;
  /** By slot: one of each ballot that is not below the one in which the slot was chosen. */
  readonly #proposed = new Map<number, Proposal[]>();
  /** By slot. */
  readonly #chosen: (Proposal | undefined)[] = [];
  /** By ballot: its first write, which identifies the owner. */
  readonly #owners = new Map<number, TracedOf<'blocksWritten'>>();

  constructor(report: Report) {
    this.#report = report;
  }

  written(event: TracedOf<'blocksWritten'>): void {
    const first = this.#owners.get(event.term);
    if (first === undefined) this.#owners.set(event.term, event);
    else if (first.owner !== event.owner) {
      const explanation = `${first.owner} and ${event.owner} both begin ballot ${event.term}`;
      this.#report.violated('I27', explanation, first, event);
    }
    for (const [slot, ballot, hash] of event.blocks)
      this.#propose(slot, { ballot, hash, by: event });
  }

  #propose(slot: number, proposal: Proposal): void {
    const { ballot, hash, by } = proposal;
    const chosen = this.#chosen[slot];
    if (chosen !== undefined && ballot < chosen.ballot) return;
    const proposals = this.#proposed.get(slot) ?? [];
    const same = proposals.find((other) => other.ballot === ballot);
    if (same === undefined) {
      this.#proposed.set(slot, [...proposals, proposal]);
      if (chosen !== undefined) this.#agrees(slot, chosen, proposal);
    } else if (same.hash !== hash) {
      const explanation = `two commands are proposed for slot ${slot} in ballot ${ballot}`;
      this.#report.violated('I27', explanation, same.by, by);
    }
  }

  #agrees(slot: number, chosen: Proposal, { ballot, hash, by }: Proposal): void {
    if (ballot < chosen.ballot || hash === chosen.hash) return;
    const explanation = `another command is proposed for slot ${slot} in ballot ${ballot} than the one that was chosen in ballot ${chosen.ballot}`;
    this.#report.violated('I25', explanation, chosen.by, by);
  }

  /**
   * Marks the leader's proposals up to this slot as chosen. They start after the prefix that it
   * already knew to be chosen.
   */
  chosen(event: TracedOf<'commit'>): void {
    for (let slot = event.index; slot > 0; slot -= 1) {
      const proposals = this.#proposed.get(slot) ?? [];
      const proposal = proposals.find(({ ballot }) => ballot === event.term);
      const before = this.#chosen[slot];
      if (proposal === undefined || before?.ballot === event.term) return;
      const chosen = { ...proposal, by: event };
      if (before === undefined) this.#chosen[slot] = chosen;
      else if (before.hash !== chosen.hash) {
        const explanation = `two commands are chosen for slot ${slot}`;
        this.#report.violated('I24', explanation, before.by, event);
      }
      for (const other of proposals) this.#agrees(slot, chosen, other);
      const left = proposals.filter(({ ballot }) => ballot >= event.term);
      this.#proposed.set(slot, left);
    }
  }

  applied(event: TracedOf<'apply'>): void {
    const chosen = this.#chosen[event.index];
    if (chosen === undefined || chosen.hash === event.hash) return;
    const explanation = `${event.node} applies another command in slot ${event.index} than the one that is chosen`;
    this.#report.violated('I24', explanation, chosen.by, event);
  }
}
