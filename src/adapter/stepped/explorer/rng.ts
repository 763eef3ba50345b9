/** The adversary's random number generator. A draw costs only a few multiplications. */

import { mix, unit } from '../../../sim/mix.ts';

export class Rng {
  readonly #key: number;
  #drawn = 0;

  constructor(key: number) {
    this.#key = key;
  }

  /** Returns a uniform number in [0, 1). */
  fraction(): number {
    return unit(mix(this.#key, ++this.#drawn));
  }

  chance(probability: number): boolean {
    return probability > 0 && this.fraction() < probability;
  }

  below(bound: number): number {
    return Math.floor(this.fraction() * bound);
  }

  /** Returns a random element of the list, which must not be empty. */
  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)] as T;
  }

  /** Returns a number from `low` to `high` that is uniform on a logarithmic scale. */
  between(low: number, high: number): number {
    return low * (high / low) ** this.fraction();
  }

  /** Returns `between(low, high)` with the given probability, and otherwise 0. */
  sometimes(probability: number, low: number, high: number): number {
    return this.chance(probability) ? this.between(low, high) : 0;
  }

  shuffled<T>(list: readonly T[]): T[] {
    const left = [...list];
    return list.flatMap(() => left.splice(this.below(left.length), 1));
  }
}
