/**
 * Divides a hunt's seeds between generated tests and derived tests, which repeat an earlier test up
 * to a disk call or a log line and crash a node there.
 *
 * Each seed's generated test aims at one situation, such as a shutdown or a full disk, and a round
 * is one cycle of seeds through all situations. About half of the seeds are due for a derived test,
 * but a seed keeps its generated test while its situation still needs one.
 */

import { type Claim, isMissed } from '#packages/core/claim';
import { type SituationName, situations } from '../situations/table.ts';

/**
 * The most generated tests that are reserved for a situation that no test has reached. There is a
 * limit because the system may be unable to reach it.
 */
const unreachedTestsMax = 3;
/** The most derived tests that may be waiting for a later seed. */
const postponedMax = 3;

const goldenFraction = 0.618_033_988_75;

/** Decides which seeds run a derived test instead of their own. */
export class Turns {
  readonly #roundLength: number;
  readonly #generatedTests = new Map<SituationName, number>();
  readonly #reached = new Set<string>();
  #postponed = 0;

  /** `roundLength` is the number of seeds in a round. */
  constructor(roundLength: number) {
    this.#roundLength = roundLength;
  }

  /**
   * Whether the seed is due for a derived test. Half of the seeds of a round are, and the other
   * half in the next round. Multiples of the golden ratio spread them evenly over the shards.
   */
  isDue(seed: number): boolean {
    const round = Math.floor(seed / this.#roundLength);
    const position = (seed % this.#roundLength) * goldenFraction;
    const shift = (round % 2) / 2;
    return (position + shift) % 1 < 0.5;
  }

  /**
   * Whether the seed is a candidate for a derived test. A situation with megabytes of values always
   * is, because its test costs as much as several others.
   */
  wants(seed: number, name: SituationName): boolean {
    return this.isDue(seed) || this.#postponed > 0 || situations[name].test?.bytes !== undefined;
  }

  /**
   * Decides whether a candidate runs a derived test. If its situation still needs tests, the seed
   * keeps its own, and the derived test is postponed to a later seed.
   */
  take(seed: number, name: SituationName): boolean {
    const isUnreached = situations[name].isReached !== undefined && !this.#reached.has(name);
    // A derived test may always replace a test of `anything`, the situation that aims at nothing.
    const testsNeeded = isUnreached ? unreachedTestsMax : 1;
    const needsOwnTest = name !== 'anything' && (this.#generatedTests.get(name) ?? 0) < testsNeeded;
    // A due seed adds one derived test to the backlog, and a seed that runs one removes one.
    const postponed = this.#postponed + Number(this.isDue(seed)) - Number(!needsOwnTest);
    this.#postponed = Math.max(0, Math.min(postponedMax, postponed));
    return !needsOwnTest;
  }

  /** Records that a seed of this situation runs its generated test. */
  noteGenerated(name: SituationName): void {
    this.#generatedTests.set(name, (this.#generatedTests.get(name) ?? 0) + 1);
  }

  /**
   * Records the situations that a finished test has reached, which are its claims of the kind
   * `scenario`.
   */
  learn(claims: readonly Claim[] = []): void {
    for (const claim of claims)
      if (claim.kind === 'scenario' && !isMissed(claim)) this.#reached.add(claim.name);
  }
}
