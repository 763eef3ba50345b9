/**
 * Whether a repro that passes under other options is fixed. It is if those options have replaced
 * the ones that found it. If campaigns with both share the store, the pass says nothing about the
 * campaigns that found it.
 */

import { getOrCreate } from '#packages/core/maps';

/** A campaign's start, its systems and its `testDigest`. */
export interface OptionUse {
  readonly at: string;
  readonly systems: readonly string[];
  readonly testDigest?: string | undefined;
}

export class OptionSets {
  /** The starts of the campaigns, by system and digest. */
  readonly #starts = new Map<string, string[]>();

  constructor(uses: Iterable<OptionUse>) {
    for (const { at, systems, testDigest } of uses) {
      for (const system of testDigest === undefined ? [] : systems)
        getOrCreate(this.#starts, `${system}\n${testDigest}`, () => []).push(at);
    }
  }

  /** Whether a campaign with the repro's own options has run since the first with these others. */
  isAlternative(
    testDigest: string | undefined,
    repro: { readonly system: string; readonly testDigest?: string | undefined },
  ): boolean {
    if (testDigest === repro.testDigest) return false;
    const startsOf = (digest?: string) => this.#starts.get(`${repro.system}\n${digest}`) ?? [];
    const [first] = startsOf(testDigest).toSorted();
    return first !== undefined && startsOf(repro.testDigest).some((at) => at >= first);
  }
}
