/**
 * Lookahead pruning for states that grow monotonically, such as strings under append.
 *
 * If the current state cannot grow into what an upcoming read observed, a *jump* (an operation that
 * replaces the state, such as a put) must come first. If no suitable jump is left, the
 * configuration is a dead end.
 */

import { none } from './effects.ts';
import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';
import type { Supply } from './supply.ts';
import { isGet, isPut, isSwap, type TextEffects } from './text-effects.ts';
import { impossible, type Transitions } from './transitions.ts';
import type { Window } from './window.ts';

/** Beyond this many, assume that a suitable jump exists. */
const maxJumpsScanned = 64;
/** The cache limit, in (state, effect) pairs. */
const maxCached = 1_000_000;
/** An estimate. */
const bytesPerPair = 40;

/** The model's `Growth`, over state and effect ids. */
interface GrowthRelation {
  jumps(effect: number): boolean;
  /** False only if the effect cannot become legal from this state without a jump. */
  leadsTo(state: number, effect: number): boolean;
  /** Call when states are renumbered. */
  clearCache(): void;
  /** Estimated memory use. */
  readonly bytes: number;
}

/** `Growth` over effect ids, from the model's hint or inferred by `hint-inference.ts`. */
export interface EffectGrowth<State> {
  jumps(effect: number): boolean;
  leadsTo(state: State, effect: number): boolean;
}

class ModelGrowth<State, Input, Output> implements GrowthRelation {
  readonly #effects: number;
  readonly #growth: EffectGrowth<State>;
  readonly #tick: () => void;
  readonly #transitions: Transitions<State, Input, Output>;
  /** Caches `leadsTo` by state and effect. */
  #leads = new Map<number, boolean>();

  constructor(
    p: Problem<State, Input, Output>,
    growth: EffectGrowth<State>,
    transitions: Transitions<State, Input, Output>,
  ) {
    this.#effects = p.inputs.length;
    this.#tick = p.tick;
    this.#growth = growth;
    this.#transitions = transitions;
  }

  jumps(effect: number): boolean {
    return this.#growth.jumps(effect);
  }

  leadsTo(state: number, effect: number): boolean {
    const key = state * this.#effects + effect;
    const known = this.#leads.get(key);
    if (known !== undefined) return known;
    this.#tick();
    const leads = this.#growth.leadsTo(this.#transitions.state(state), effect);
    if (this.#leads.size >= maxCached) this.#leads.clear();
    this.#leads.set(key, leads);
    return leads;
  }

  get bytes(): number {
    return bytesPerPair * this.#leads.size;
  }

  clearCache(): void {
    this.#leads = new Map();
  }
}

/** For strings: the state must be a prefix of what was observed. */
class TextGrowth implements GrowthRelation {
  readonly bytes = 0;
  readonly #text: TextEffects;

  constructor(text: TextEffects) {
    this.#text = text;
  }

  jumps(effect: number): boolean {
    const kind = at(this.#text.kind, effect);
    return kind === isPut || kind === isSwap;
  }

  leadsTo(state: number, effect: number): boolean {
    const kind = at(this.#text.kind, effect);
    if (kind !== isGet && kind !== isSwap) return true;
    return this.#text.prefixes.leadsTo(state, at(this.#text.from, effect));
  }

  clearCache(): void {}
}

/** Undefined without a growth hint. */
function growthRelation<State, Input, Output>(
  p: Problem<State, Input, Output>,
  transitions: Transitions<State, Input, Output>,
): GrowthRelation | undefined {
  if (p.text !== undefined) return new TextGrowth(p.text);
  const { growth } = p;
  return growth === undefined ? undefined : new ModelGrowth(p, growth, transitions);
}

/** `reads` is the number of upcoming reads to check. Undefined without a growth hint. */
export function growthLookahead<State, Input, Output>(
  p: Problem<State, Input, Output>,
  transitions: Transitions<State, Input, Output>,
  reads = 1,
): GrowthLookahead | undefined {
  const growth = growthRelation(p, transitions);
  return growth === undefined ? undefined : new GrowthLookahead(p, growth, transitions, reads);
}

type Flat = Pick<
  Problem<unknown, unknown, unknown>,
  | 'byCall'
  | 'effect'
  | 'call'
  | 'return'
  | 'readonly'
  | 'blind'
  | 'total'
  | 'classEffect'
  | 'required'
  | 'inputs'
>;

export class GrowthLookahead {
  readonly #p: Flat;
  readonly #growth: GrowthRelation;
  readonly #reads: number;
  readonly #transitions: Pick<Transitions<never, never, never>, 'next' | 'initial'>;
  /** Per effect: 1 if it jumps. */
  readonly #jumps: Int32Array;
  /** Required operations that jump, in the order of their calls. */
  readonly #jumpers: Int32Array;
  readonly #optionalJumpers: readonly number[];
  /**
   * Per required operation: the next read in return order, or the operation count if there is none.
   */
  readonly #nextRead: Int32Array;
  /** Per effect: the state that it jumps to, or `none` if that depends on the previous state. */
  #jumpTargets: (number | undefined)[] = [];

  constructor(
    p: Flat,
    growth: GrowthRelation,
    transitions: Pick<Transitions<never, never, never>, 'next' | 'initial'>,
    reads: number,
  ) {
    this.#p = p;
    this.#reads = reads;
    this.#growth = growth;
    this.#transitions = transitions;
    this.#jumps = ints(p.inputs.length);
    for (let e = 0; e < p.inputs.length; e += 1) this.#jumps[e] = growth.jumps(e) ? 1 : 0;
    this.#jumpers = p.byCall.filter((j) => at(this.#jumps, at(p.effect, j)) === 1);
    this.#optionalJumpers = [...p.classEffect.keys()].filter(
      (k) => at(this.#jumps, at(p.classEffect, k)) === 1,
    );
    const count = p.required.length;
    this.#nextRead = ints(count + 1);
    this.#nextRead[count] = count;
    for (let j = count - 1; j >= 0; j -= 1) {
      const isRead = at(p.readonly, at(p.effect, j)) === 1;
      this.#nextRead[j] = isRead ? j : at(this.#nextRead, j + 1);
    }
  }

  /** Estimated memory use. */
  get bytes(): number {
    return this.#growth.bytes;
  }

  /** Call when states are renumbered. */
  clearCache(): void {
    this.#growth.clearCache();
    this.#jumpTargets = [];
  }

  /** Whether an open operation or an upcoming read can no longer become legal. */
  isDeadEnd(w: Window, supply: Supply, state: number): boolean {
    for (let j = at(w.next, w.count); j !== w.count; j = at(w.next, j)) {
      if (this.#isUnsatisfiable(j, w, supply, state)) return true;
    }
    let next = at(this.#nextRead, w.first);
    for (let left = this.#reads; left > 0 && next < w.count;) {
      if (at(w.placed, next) === 0) {
        if (this.#isUnsatisfiable(next, w, supply, state)) return true;
        left -= 1;
      }
      next = at(this.#nextRead, next + 1);
    }
    return false;
  }

  #isUnsatisfiable(j: number, w: Window, supply: Supply, state: number): boolean {
    const effect = at(this.#p.effect, j);
    if (at(this.#p.total, effect) === 1 || this.#growth.leadsTo(state, effect)) return false;
    const returned = at(this.#p.return, j);
    if (this.#hasEnablingJump(j, effect, returned, w)) return false;
    for (const k of this.#optionalJumpers) {
      if (supply.available(k, returned) && this.#enables(at(this.#p.classEffect, k), effect)) {
        return false;
      }
    }
    return true;
  }

  #hasEnablingJump(j: number, effect: number, returned: number, w: Window): boolean {
    let low = 0;
    let high = this.#jumpers.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (at(this.#p.call, at(this.#jumpers, middle)) < returned) low = middle + 1;
      else high = middle;
    }
    const stop = Math.max(0, low - maxJumpsScanned);
    for (let i = low - 1; i >= stop; i -= 1) {
      const jumper = at(this.#jumpers, i);
      if (jumper < w.first || jumper === j || at(w.placed, jumper) === 1) continue;
      if (this.#enables(at(this.#p.effect, jumper), effect)) return true;
    }
    return stop > 0;
  }

  /** Whether the effect can become legal after this jump. */
  #enables(jump: number, effect: number): boolean {
    const target = this.#targetOf(jump);
    return target === none || this.#growth.leadsTo(target, effect);
  }

  #targetOf(jump: number): number {
    const known = this.#jumpTargets[jump];
    if (known !== undefined) return known;
    const isBlind = at(this.#p.blind, jump) === 1;
    const state = isBlind ? this.#transitions.next(this.#transitions.initial(), jump) : none;
    const target = state === impossible ? none : state;
    this.#jumpTargets[jump] = target;
    return target;
  }
}
