/** Decides which seeds give up their own test for one that is derived from an earlier test. */

import { type Claim, isMissed } from '#packages/core/claim';
import { type SituationName, situations } from '../situations/table.ts';

/** A system may be unable to show a situation. */
const triesMax = 3;
const postponedMax = 3;

/** Decides which seeds run a derived test instead of their own. */
export class Turns {
  readonly #length: number;
  readonly #tries = new Map<SituationName, number>();
  readonly #shown = new Set<string>();
  #postponed = 0;

  /** `length`: of a round of seeds. */
  constructor(length: number) {
    this.#length = length;
  }

  /**
   * Half of the seeds, and the other half in the next round. Within a round, multiples of the
   * golden ratio spread evenly over the shards.
   */
  isDue(seed: number): boolean {
    const round = Math.floor(seed / this.#length);
    return ((seed % this.#length) * 0.618_033_988_75 + (round % 2) / 2) % 1 < 0.5;
  }

  /**
   * A test with megabytes of values costs as much as several others, so it runs only while owed.
   */
  wants(seed: number, name: SituationName): boolean {
    return this.isDue(seed) || this.#postponed > 0 || situations[name].test?.bytes !== undefined;
  }

  /** A seed whose situation is still owed keeps its test, and a later one gives up its own. */
  take(seed: number, name: SituationName): boolean {
    const isUnshown = situations[name].isReached !== undefined && !this.#shown.has(name);
    // Crash points are owed too, and get the one situation that aims at nothing.
    const isOwed = name !== 'anything' && (this.#tries.get(name) ?? 0) < (isUnshown ? triesMax : 1);
    const postponed = this.#postponed + Number(this.isDue(seed)) - Number(!isOwed);
    this.#postponed = Math.max(0, Math.min(postponedMax, postponed));
    return !isOwed;
  }

  noteGenerated(name: SituationName): void {
    this.#tries.set(name, (this.#tries.get(name) ?? 0) + 1);
  }

  learn(claims: readonly Claim[] = []): void {
    for (const claim of claims)
      if (claim.kind === 'scenario' && !isMissed(claim)) this.#shown.add(claim.name);
  }
}
