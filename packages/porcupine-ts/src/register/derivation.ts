/**
 * Parses each observed string into the put and the appends that produced it.
 *
 * If the written fragments (`Parts`) form a prefix code, the parse is unique. Each observed string
 * then lies on one path, which starts at a put or the initial value and has one append per step.
 */

import { at, grown, ints } from '../search/ints.ts';
import { none } from '../search/parts.ts';
import type { TextEffects } from '../search/text-effects.ts';
import { unobservable } from '../search/texts.ts';

/** In `by`: the state is the initial value. */
export const initially = -2;
/** In `by`: no sequence of operations produces the state. */
export const underivable = -1;

/**
 * Per state (see `PrefixStates`): the effect that produced it, and for an append the previous
 * state.
 */
export interface Derivation {
  readonly by: Int32Array;
  readonly from: Int32Array;
  readonly states: number;
  /**
   * The parse is ambiguous: a first fragment could have been put, or appended to the empty initial
   * value.
   */
  readonly isGuess: boolean;
}

const recordWords = 3;

class Parser {
  readonly #text: TextEffects;
  #isGuess = false;
  /** Triples of state, effect and previous state. */
  #records: Int32Array<ArrayBuffer>;
  #recordsLength = 0;

  constructor(text: TextEffects) {
    this.#text = text;
    this.#records = ints(recordWords * (text.prefixes.count + text.parts.texts.length));
  }

  /** Undefined after a hash collision between fragments. */
  parse(): Derivation | undefined {
    const { initial, prefixes } = this.#text;
    if (initial !== unobservable) this.#record(initial, initially, unobservable);
    for (let i = 0; i < prefixes.longest.length; i += 1) if (!this.#parseOne(i)) return undefined;
    const states = prefixes.count;
    const by = ints(states).fill(underivable);
    const from = ints(states);
    for (let i = 0; i < this.#recordsLength; i += recordWords) {
      const state = at(this.#records, i);
      by[state] = at(this.#records, i + 1);
      from[state] = at(this.#records, i + 2);
    }
    return { by, from, states, isGuess: this.#isGuess };
  }

  #record(state: number, effect: number, before: number): void {
    const i = this.#recordsLength;
    this.#recordsLength = i + recordWords;
    this.#records = grown(this.#records, this.#recordsLength);
    this.#records[i] = state;
    this.#records[i + 1] = effect;
    this.#records[i + 2] = before;
  }

  /**
   * Parses one maximal observed string as far as possible. Returns false after a hash collision.
   */
  #parseOne(longest: number): boolean {
    const { initial, initialText, parts, prefixes } = this.#text;
    const whole = prefixes.longest[longest] as string;
    const isInitial = whole.startsWith(initialText);
    let state: number = isInitial ? initial : unobservable;
    let parsed = isInitial ? initialText : '';
    while (parsed.length < whole.length) {
      const done = parsed.length;
      const part = parts.partAt(whole, done);
      if (part === none) break;
      // Only the first fragment can come from a put, and an append needs a previous state.
      const put = done === 0 ? (parts.puts[part] as number) : none;
      const append = state === unobservable ? none : (parts.appends[part] as number);
      if (put !== none && append !== none) this.#isGuess = true;
      const effect = put === none ? append : put;
      if (effect === none) break;
      const before = put === none ? state : unobservable;
      parsed += parts.texts[part] as string;
      state = prefixes.prefix(longest, parsed.length);
      this.#record(state, effect, before);
    }
    return whole.startsWith(parsed);
  }
}

/** Undefined if the parse might not be unique. */
export function deriveStrings(text: TextEffects): Derivation | undefined {
  const { initialText, parts } = text;
  // The initial value counts as a virtual put, so a real put of it is ambiguous.
  if (initialText !== '' && parts.puts[parts.add(initialText)] !== none) return undefined;
  return parts.isPrefixFree() ? new Parser(text).parse() : undefined;
}
