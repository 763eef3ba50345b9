/**
 * Reduces a string with put, append and get to a register, which `chains.ts` can check.
 *
 * Given a unique parse of each observed string (`derivation.ts`), an observed append is a cas from
 * the previous string to the next. An unobserved append must lie between the last read of a string
 * and the next put, so it is a write of a value that is never read.
 *
 * If `appends.ts` had to guess, a witness still proves `ok`, but a failure is inconclusive.
 */

import { at, ints } from '../search/ints.ts';
import { betweenPasses, never, type Problem } from '../search/problem.ts';
import { isAppend, isPut, isSwap, type TextEffects } from '../search/text-effects.ts';
import { unobservable } from '../search/texts.ts';
import { Appends, type TextOperations, unassigned } from './appends.ts';
import { type ChainVerdict, decideChains } from './chains.ts';
import type { Decider } from './decider.ts';
import { type Derivation, deriveStrings } from './derivation.ts';
import { prefix, sources } from './sources.ts';
import { isCas, isRead, isWrite, none, type RegisterHistory } from './view.ts';

const illegal: ChainVerdict = { kind: 'illegal' };
const unsuited: ChainVerdict = { kind: 'unsuited' };

/** Operations 0 .. required - 1 are the required ones in return order; the rest are optional. */
class TextHistory implements Decider, TextOperations {
  readonly required: number;
  readonly count: number;
  readonly text: TextEffects;
  readonly derivation: Derivation;
  readonly effect: Int32Array;
  readonly call: Int32Array;
  readonly return: Int32Array;
  readonly firstOf: Int32Array;
  readonly nextOf: Int32Array;
  readonly #byCall: Int32Array;
  readonly checkBudget: () => void;

  constructor(p: Problem<unknown, unknown, unknown>, text: TextEffects, derivation: Derivation) {
    this.text = text;
    this.derivation = derivation;
    this.required = p.required.length;
    this.count = this.required + p.optional.length;
    this.#byCall = p.byCall;
    this.checkBudget = betweenPasses(this.count, p.checkBudget);
    this.effect = ints(this.count);
    this.effect.set(p.effect);
    for (let k = 0; k < p.classEffect.length; k += 1) {
      const [start, end] = [at(p.classStart, k), at(p.classStart, k + 1)];
      this.effect.fill(at(p.classEffect, k), this.required + start, this.required + end);
    }
    this.call = ints(this.count + 1).fill(-1);
    this.call.set(p.call);
    this.call.set(p.optionalCall, this.required);
    this.return = ints(this.count + 1).fill(never);
    this.return.set(p.return);
    this.return[this.count] = -1;
    this.firstOf = ints(text.kind.length).fill(unassigned);
    this.nextOf = ints(this.count);
    for (let i = this.count - 1; i >= 0; i -= 1) {
      const e = at(this.effect, i);
      const kind = at(text.kind, e);
      if (kind !== isPut && kind !== isAppend) continue;
      this.nextOf[i] = at(this.firstOf, e);
      this.firstOf[e] = i;
    }
  }

  decide(required: number): ChainVerdict {
    const returned = required === 0 ? -1 : at(this.return, required - 1);
    const end = required < this.required ? returned : Infinity;
    const appends = new Appends(this, required, end);
    const found = appends.find();
    const isGuess = appends.isGuess || this.derivation.isGuess;
    if (found === 'illegal') return isGuess ? unsuited : illegal;
    const p = prefix(this.#register(appends), required);
    const known = sources(p);
    const verdict = known === undefined ? illegal : decideChains(p, known);
    return verdict.kind === 'illegal' && isGuess ? unsuited : verdict;
  }

  #register(appends: Appends): RegisterHistory {
    const { count, text } = this;
    const kind = ints(count + 1);
    const from = ints(count + 1).fill(none);
    const to = ints(count + 1).fill(none);
    for (let i = 0; i < count; i += 1) {
      const e = at(this.effect, i);
      switch (at(text.kind, e)) {
        case isPut: {
          const state = at(text.to, e);
          const by = at(appends.producer, state);
          kind[i] = isWrite;
          to[i] = by === unassigned || by === i ? state : unobservable;
          break;
        }
        case isAppend: {
          const made = at(appends.produced, i);
          kind[i] = made === unobservable ? isWrite : isCas;
          if (made !== unobservable) from[i] = at(this.derivation.from, made);
          to[i] = made;
          break;
        }
        default:
          kind[i] = isRead;
          from[i] = at(text.from, e);
      }
    }
    kind[count] = isWrite;
    to[count] = text.initial;
    const { required, call, return: returned } = this;
    const values = this.derivation.states;
    return {
      required,
      count,
      values,
      kind,
      from,
      to,
      call,
      return: returned,
      byCall: this.#byCall,
      checkBudget: this.checkBudget,
    };
  }
}

/** Undefined if the history has a cas, or its strings have no unique parse. */
export function textDecider(p: Problem<unknown, unknown, unknown>): Decider | undefined {
  const { text } = p;
  if (text === undefined || text.kind.includes(isSwap)) return undefined;
  const derivation = deriveStrings(text);
  return derivation === undefined ? undefined : new TextHistory(p, text, derivation);
}
