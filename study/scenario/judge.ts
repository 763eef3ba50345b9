/**
 * An external oracle for agreement. It derives the chosen values from durable acceptances and
 * commit effects.
 */

import type { Outcome } from '../../reports/scenario/types.ts';
import {
  type AcceptedSlot,
  ballotName,
  type LogSlot,
} from '../../src/builtin/consensus/scenario/terms.ts';

interface Chosen {
  readonly label: string;
  readonly because: string;
}

export class AgreementOracle {
  /** The first value chosen in each slot. A different later one violates agreement. */
  readonly chosen = new Map<number, Chosen>();
  broken: string | undefined;
  readonly #quorum: number;
  readonly #single: boolean;
  /**
   * The acceptors of each slot and ballot. Never cleared, because a value stays chosen even if a
   * disk is wiped.
   */
  readonly #accepted = new Map<string, Set<string>>();

  constructor(quorum: number, single: boolean) {
    this.#quorum = quorum;
    this.#single = single;
  }

  /** Records acceptances that became durable on a node. */
  accepted(node: string, places: readonly AcceptedSlot[]): void {
    for (const { slot, ballot, label } of places) {
      const key = `${slot} ${ballotName(ballot)}`;
      const by = this.#accepted.get(key) ?? new Set();
      by.add(node);
      this.#accepted.set(key, by);
      if (by.size < this.#quorum) continue;
      const names = [...by].sort().join(', ');
      this.#choose(slot, label, `accepted in ballot ${ballotName(ballot)} by ${names}`);
    }
  }

  /** Records that a node committed this entry. */
  told(node: string, index: number, { label }: LogSlot): void {
    this.#choose(index, label, `as ${node} says`);
  }

  #choose(slot: number, label: string, because: string): void {
    const before = this.chosen.get(slot);
    if (before === undefined) {
      this.chosen.set(slot, { label, because });
    } else if (before.label !== label) {
      const where = this.#single ? '' : ` at index ${slot}`;
      this.broken ??= `Agreement is broken${where}: ${before.label} was chosen (${before.because}), and now ${label} (${because}).`;
    }
  }

  outcome(): Outcome {
    if (this.broken !== undefined) return { kind: 'broken', words: this.broken };
    const slots = [...this.chosen].sort(([a], [b]) => a - b);
    if (slots.length === 0) {
      return {
        kind: 'open',
        words: this.#single ? 'No value is chosen.' : 'Nothing is known to be committed.',
      };
    }
    const words = this.#single
      ? slots.map(([, { label, because }]) => `${label} is chosen: ${because}.`)
      : [`Committed: ${slots.map(([slot, { label }]) => `${slot} ${label}`).join(', ')}.`];
    return { kind: 'chosen', words: words.join(' ') };
  }
}
