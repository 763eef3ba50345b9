/**
 * The fast path for registers and appendable strings: picks the algorithm, verifies its witness,
 * and locates the first violation.
 */

import type { FastVerdict, FastViolation } from '../fast-path.ts';
import { lazily } from '../lazily.ts';
import { illegal } from '../model.ts';
import type { Operation } from '../operation.ts';
import { none, type RegisterEffects } from '../search/effects.ts';
import { at, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import { replay } from '../search/replay.ts';
import { type ChainVerdict, decideChains } from './chains.ts';
import type { Decider } from './decider.ts';
import { splitEpochs } from './epochs.ts';
import { isRejected } from './rejections.ts';
import { prefix, sources } from './sources.ts';
import { textDecider } from './text.ts';
import { type RegisterHistory, registerHistory } from './view.ts';

type Explanation<State, Input, Output> = Pick<
  FastViolation<State, Input, Output>,
  'blocked' | 'before' | 'isExact'
>;

/**
 * Up to this size, an exact verdict is explained lazily, because that costs several times as much
 * as the verdict.
 */
const maxLazyOperations = 10_000;

/** The verdict on the first `required` operations of a register. */
export function decidePrefix(h: RegisterHistory, required: number): ChainVerdict {
  const p = prefix(h, required);
  const observed = sources(p);
  if (observed === undefined) return { kind: 'illegal' };
  const verdict = decideChains(p, observed);
  if (verdict.kind !== 'unsuited') return verdict;
  return isRejected(p, observed) ? { kind: 'illegal', isInexact: true } : verdict;
}

/** Also accepts values with several writers. */
const registerDecider = (h: RegisterHistory): Decider => ({
  required: h.required,
  decide: (required) => decidePrefix(h, required),
});

class Register<State, Input, Output> {
  readonly #p: Problem<State, Input, Output>;
  readonly #decider: Decider;
  readonly #tick: () => void;

  constructor(p: Problem<State, Input, Output>, decider: Decider, tick: () => void) {
    this.#p = p;
    this.#decider = decider;
    this.#tick = tick;
  }

  decide(): FastVerdict<State, Input, Output> {
    const verdict = this.#decider.decide(this.#decider.required);
    switch (verdict.kind) {
      case 'unsuited':
        return verdict;
      case 'illegal':
        return verdict.isInexact === true || this.#decider.required > maxLazyOperations
          ? { kind: 'illegal', ...this.#explain() }
          : this.#lazyViolation();
      case 'ok': {
        const order = this.#indices(verdict.order);
        // Verifying the witness is cheap, so always do it.
        return replay(this.#p, order) === illegal
          ? { kind: 'unsuited' }
          : { kind: 'ok', linearization: this.#operations(order) };
      }
    }
  }

  #lazyViolation(): FastVerdict<State, Input, Output> {
    const explanation = lazily(() => this.#explain());
    return {
      kind: 'illegal',
      isLazy: true,
      get blocked() {
        return explanation().blocked;
      },
      get before() {
        return explanation().before;
      },
      get isExact() {
        return explanation().isExact;
      },
    };
  }

  /**
   * The shortest prefix that is illegal, by bisection: prefixes of a linearizable one are
   * linearizable.
   */
  #explain(): Explanation<State, Input, Output> {
    let low = 0;
    let high = this.#decider.required;
    while (low + 1 < high) {
      this.#tick();
      const middle = (low + high) >> 1;
      if (this.#decider.decide(middle).kind === 'illegal') high = middle;
      else low = middle;
    }
    const [blocked] = this.#operations(this.#indices([high - 1]));
    if (blocked === undefined) throw new Error('illegal without a required operation');
    const before = this.#decider.decide(high - 1);
    if (before.kind !== 'ok') return { blocked };
    const order = this.#indices(before.order);
    const state = replay(this.#p, order);
    if (state === illegal) return { blocked };
    return { blocked, before: { order: this.#operations(order), state }, isExact: true };
  }

  /** Indices in `operations`. */
  #indices(order: readonly number[]): readonly number[] {
    const { required, optional } = this.#p;
    const count = required.length;
    return order.map((i) => (i < count ? at(required, i) : at(optional, i - count)));
  }

  #operations(indices: readonly number[]): readonly Operation<Input, Output>[] {
    return indices.map((i) => this.#p.operations[i] as Operation<Input, Output>);
  }
}

/**
 * Whether every observed value has a writer and some have several, in which case no fast path is
 * exact.
 */
function isAmbiguous(
  { required, effect, classEffect, classStart }: Problem<unknown, unknown, unknown>,
  { from, to, initial, values }: RegisterEffects<unknown>,
): boolean {
  const observed = ints(values.size);
  const writers = ints(values.size);
  const add = (value: number, count: number): void => {
    if (value !== none) writers[value] = at(writers, value) + count;
  };
  add(initial, 1);
  for (let j = 0; j < required.length; j += 1) {
    const e = at(effect, j);
    add(at(to, e), 1);
    if (at(from, e) !== none) observed[at(from, e)] = 1;
  }
  for (let k = 0; k < classEffect.length; k += 1) {
    add(at(to, at(classEffect, k)), at(classStart, k + 1) - at(classStart, k));
  }
  let most = 0;
  for (let value = 0; value < observed.length; value += 1) {
    if (at(observed, value) === 0) continue;
    if (at(writers, value) === 0) return false;
    most = Math.max(most, at(writers, value));
  }
  return most > 1;
}

/**
 * Tries the register fast paths. If the partition is `easy` to search, skips those that can only
 * refute it without a good explanation. Propagates exceptions from `tick`.
 */
export function decideRegister<State, Input, Output>(
  p: Problem<State, Input, Output>,
  tick: () => void,
  easy = false,
): FastVerdict<State, Input, Output> {
  const hasDuplicates = p.register !== undefined && isAmbiguous(p, p.register);
  if (easy && hasDuplicates) return { kind: 'unsuited' };
  const h = registerHistory(p);
  const decider =
    h === undefined ? textDecider(p) : registerDecider(hasDuplicates ? splitEpochs(h) : h);
  if (decider === undefined) return { kind: 'unsuited' };
  tick();
  return new Register(p, decider, tick).decide();
}
