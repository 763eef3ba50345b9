/**
 * Tracks register values that have a single writer. Such a value cannot recur, so all its readers
 * must be linearized before it is overwritten.
 */

import { none, type RegisterEffects } from '../search/effects.ts';
import { at, ints } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { Window } from '../search/window.ts';

type Flat = Pick<
  Problem<unknown, unknown, unknown>,
  'effect' | 'effectOf' | 'register' | 'required'
>;

const noReaders: readonly number[] = [];

export class UniqueValues {
  /** Per such value: the required operations that observe it. */
  readonly #readers = new Map<number, number[]>();

  /** Considers only the first `until` required operations. */
  constructor(p: Flat, until = p.required.length) {
    const { register } = p;
    if (register === undefined) return;
    const writers = writersOf(p, register);
    for (let j = 0; j < until; j += 1) {
      const value = at(register.from, at(p.effect, j));
      if (value === none || at(writers, value) !== 1) continue;
      const known = this.#readers.get(value);
      if (known === undefined) this.#readers.set(value, [j]);
      else known.push(j);
    }
  }

  /** Undefined if the value has several writers or no reader. */
  lastReader(value: number): number | undefined {
    return this.#readers.get(value)?.at(-1);
  }

  /** Whether the value is unique and has a reader other than j that is not linearized yet. */
  isNeeded(value: number, { first, placed }: Window, j = -1): boolean {
    for (const one of this.#readers.get(value) ?? noReaders) {
      if (one >= first && one !== j && at(placed, one) === 0) return true;
    }
    return false;
  }
}

/** How many operations write each value; the initial one counts as written. */
function writersOf(
  { effectOf }: Flat,
  { to, values, initial }: RegisterEffects<unknown>,
): Int32Array {
  const writers = ints(values.size);
  writers[initial] = 1;
  for (const effect of effectOf) {
    const value = at(to, effect);
    if (value !== none) writers[value] = at(writers, value) + 1;
  }
  return writers;
}
