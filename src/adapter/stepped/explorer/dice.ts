/** The adversary's random choices. They cost a few multiplications each. */

import { mix, unit } from '../../../sim/mix.ts';

export class Dice {
  readonly #key: number;
  #drawn = 0;

  constructor(key: number) {
    this.#key = key;
  }

  /** From 0 to below 1. */
  fraction(): number {
    return unit(mix(this.#key, ++this.#drawn));
  }

  chance(probability: number): boolean {
    return probability > 0 && this.fraction() < probability;
  }

  below(bound: number): number {
    return Math.floor(this.fraction() * bound);
  }

  /** The list must not be empty. */
  pick<T>(list: readonly T[]): T {
    return list[this.below(list.length)] as T;
  }

  /** Uniform on a logarithmic scale. */
  between(low: number, high: number): number {
    return low * (high / low) ** this.fraction();
  }

  /** Like `between` with this probability, and otherwise 0. */
  sometimes(probability: number, low: number, high: number): number {
    return this.chance(probability) ? this.between(low, high) : 0;
  }

  shuffled<T>(list: readonly T[]): T[] {
    const left = [...list];
    return list.flatMap(() => left.splice(this.below(left.length), 1));
  }
}
