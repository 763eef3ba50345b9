/** Tracks which members acknowledged each of a leader's confirmation rounds (part of I17). */

import type { CheckContext, Purpose } from './members.ts';
import type { Traced, TracedOf } from './traced.ts';

/** One node's acknowledgements to one leader. */
interface Answers {
  highest: TracedOf<'roundAnswered'> | undefined;
  /**
   * Paxos, by round: the reported highest accepted slot; the minimum if it responded more than
   * once.
   */
  readonly accepted: Map<number, number>;
}

export class Rounds {
  readonly #scene: CheckContext;
  /** Indexed by leader, then by responder. */
  readonly #answers: readonly Answers[][];
  /** Whether the trace has acknowledgements. Rounds cannot be checked without them. */
  #isTold = false;
  /** A round confirms the leadership, or in Paxos finds the highest slot that may be decided. */
  purpose: Purpose = 'confirm';

  constructor(scene: CheckContext) {
    this.#scene = scene;
    const { count } = scene.members;
    this.#answers = Array.from({ length: count }, () =>
      Array.from({ length: count }, () => ({ highest: undefined, accepted: new Map() })),
    );
  }

  /** The leader counts its rounds from 1 again. */
  restarted(leader: number): void {
    for (const answers of this.#answers[leader] ?? []) {
      answers.highest = undefined;
      answers.accepted.clear();
    }
  }

  answered(node: number, event: TracedOf<'roundAnswered'>): void {
    this.#isTold = true;
    const answers = this.#answers[this.#scene.members.number(event.to)]?.[node] as Answers;
    const { highest } = answers;
    // An acknowledgement for an older term or ballot of the same leader says nothing about the
    // current one.
    if (highest !== undefined && event.term < highest.term) return;
    if (highest !== undefined && event.term > highest.term) answers.accepted.clear();
    if (event.accepted !== undefined) {
      this.purpose = 'find';
      const least = answers.accepted.get(event.round) ?? event.accepted;
      answers.accepted.set(event.round, Math.min(least, event.accepted));
    }
    const isNewer = highest === undefined || event.term > highest.term;
    if (isNewer || event.round > highest.round) answers.highest = event;
  }

  /**
   * Bit set of the members that may have confirmed this read: the leader, and those that
   * acknowledged its round or a later one. In Paxos, only those whose acceptances the read waited
   * for. Undefined if the trace has no acknowledgements.
   */
  confirming(leader: number, event: TracedOf<'readConfirmed'>): number | undefined {
    if (!this.#isTold) return undefined;
    let bits = (1 << leader) | this.#scene.lost;
    this.#answers[leader]?.forEach(({ highest, accepted }, node) => {
      if (highest === undefined || highest.term !== event.term) return;
      const isAnswered =
        highest.accepted === undefined
          ? highest.round >= event.round
          : (accepted.get(event.round) ?? Number.POSITIVE_INFINITY) <= event.readIndex;
      if (isAnswered) bits |= 1 << node;
    });
    return bits;
  }

  /** The last acknowledgement to this leader from one of the missing members, for explanations. */
  last(leader: number, missing: number): Traced | undefined {
    return this.#answers[leader]?.find(
      ({ highest }, node) => highest !== undefined && (missing & (1 << node)) !== 0,
    )?.highest;
  }
}
