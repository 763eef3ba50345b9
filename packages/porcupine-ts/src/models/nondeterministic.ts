/** Determinizes a nondeterministic model by the power-set construction. */

import { canonical } from '../canonical.ts';
import { illegal, type Model } from '../model.ts';
import { textHash } from './hash.ts';
import { show } from './values.ts';

/** Like `Model`, but an operation may lead to any of several states. */
export interface NondeterministicModel<State, Input, Output>
  extends Pick<
    Model<State, Input, Output>,
    'name' | 'partition' | 'equal' | 'hash' | 'describe' | 'describeState'
  > {
  /** The possible initial states; at least one. */
  init(): readonly State[];
  /**
   * All possible states after `input` returned `output` (undefined: any output); empty if that is
   * illegal. Must not mutate `state`.
   */
  step(state: State, input: Input, output: Output | undefined): readonly State[];
}

/** Set operations on states, under the model's equality. */
class Distinct<State> {
  readonly #buckets = new Map<number | string, State[]>();
  readonly #equal: (a: State, b: State) => boolean;
  readonly #hash: (state: State) => number | string;

  constructor(model: Pick<NondeterministicModel<State, never, never>, 'equal' | 'hash'>) {
    const isPlain = model.equal === undefined && model.hash === undefined;
    this.#equal = model.equal?.bind(model) ?? ((a, b) => canonical(a) === canonical(b));
    // A custom `equal` without `hash` forces a single bucket.
    this.#hash = model.hash?.bind(model) ?? (isPlain ? canonical : () => 0);
  }

  of(states: Iterable<State>): readonly State[] {
    this.#buckets.clear();
    const distinct: State[] = [];
    for (const state of states) {
      const hash = this.#hash(state);
      const bucket = this.#buckets.get(hash);
      if (bucket?.some((known) => this.#equal(known, state)) === true) continue;
      if (bucket === undefined) this.#buckets.set(hash, [state]);
      else bucket.push(state);
      distinct.push(state);
    }
    return distinct;
  }

  /** Set equality. Neither list may have duplicates. */
  same(a: readonly State[], b: readonly State[]): boolean {
    return a.length === b.length && this.of([...a, ...b]).length === a.length;
  }

  /** Independent of the order. */
  hash(states: readonly State[]): number {
    let sum = states.length;
    for (const state of states) sum = (sum + textHash(String(this.#hash(state)))) | 0;
    return sum;
  }
}

/**
 * Returns the deterministic model whose states are sets of possible states. An order of operations
 * is legal there iff some sequence of choices explains it, so verdicts are exact. A step costs one
 * original step per state in the set.
 */
export function nondeterministic<State, Input, Output>(
  model: NondeterministicModel<State, Input, Output>,
): Model<readonly State[], Input, Output> {
  const distinct = new Distinct<State>({
    ...(model.equal === undefined ? {} : { equal: model.equal.bind(model) }),
    ...(model.hash === undefined ? {} : { hash: model.hash.bind(model) }),
  });
  const describeState = model.describeState?.bind(model) ?? show;
  return {
    ...(model.name === undefined ? {} : { name: model.name }),
    init: () => distinct.of(model.init()),
    step: (states, input, output) => {
      const after = distinct.of(states.flatMap((state) => model.step(state, input, output)));
      return after.length === 0 ? illegal : after;
    },
    ...(model.partition === undefined ? {} : { partition: model.partition.bind(model) }),
    equal: (a, b) => distinct.same(a, b),
    hash: (states) => distinct.hash(states),
    ...(model.describe === undefined ? {} : { describe: model.describe.bind(model) }),
    describeState: (states) => states.map(describeState).join(' or '),
  };
}
