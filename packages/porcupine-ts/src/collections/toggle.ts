/**
 * Checks one boolean flag greedily in O(n log n), even with indeterminate operations.
 *
 * A `turn` writes the flag and a `see` reads it. Strict writes must change the value, so they
 * alternate. A read of the current value is linearized immediately. A write is linearized only when
 * a returning operation needs it: earliest return first, indeterminate ones last. Delaying is safe,
 * because writes of one value differ only in their intervals (proof in docs/algorithms.md).
 *
 * An unconditional write, such as an `add` that does not report a change, is linearized as soon as
 * the flag has its value. That is exact if only one value is ever written; otherwise a failure is
 * inconclusive.
 */

import { Heap } from './heap.ts';

export type Action =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'turn'; readonly to: boolean; readonly isStrict: boolean }
  | { readonly kind: 'see'; readonly value: boolean };

/** The linearization so far, shared by all flags of a history. */
export class Placements {
  readonly order: number[] = [];
  /** The event position at which each entry of `order` was linearized. */
  readonly times: number[] = [];
  readonly #placed: Uint8Array;
  /** The position of the current event. */
  now = 0;

  constructor(count: number) {
    this.#placed = new Uint8Array(count);
  }

  add(i: number): void {
    this.#placed[i] = 1;
    this.order.push(i);
    this.times.push(this.now);
  }

  has(i: number): boolean {
    return this.#placed[i] === 1;
  }
}

/** The open writes and waiting reads of one value. */
class Side {
  readonly strict = new Heap();
  readonly unconditional = new Heap();
  readonly optional: number[] = [];
  readonly waiting: number[] = [];
  /** Whether a write of this value has been called. */
  isWritten = false;

  /** Removes and returns the write to linearize next. */
  next(): number | undefined {
    return this.strict.pop() ?? this.unconditional.pop() ?? this.optional.pop();
  }
}

export class Toggle {
  readonly #placements: Placements;
  readonly #off = new Side();
  readonly #on = new Side();
  #value: boolean;
  #hasUnconditional = false;

  constructor(value: boolean, placements: Placements) {
    this.#value = value;
    this.#placements = placements;
  }

  /** Whether a failure proves a violation. */
  get isCertain(): boolean {
    return !(this.#hasUnconditional && this.#off.isWritten && this.#on.isWritten);
  }

  call(i: number, action: Action, isOptional: boolean): void {
    if (action.kind === 'nothing') {
      this.#placements.add(i);
      return;
    }
    if (action.kind === 'see') {
      if (action.value === this.#value) this.#placements.add(i);
      else this.#side(action.value).waiting.push(i);
      return;
    }
    const side = this.#side(action.to);
    side.isWritten = true;
    if (isOptional) {
      side.optional.push(i);
      return;
    }
    if (action.isStrict) {
      side.strict.push(i);
      return;
    }
    this.#hasUnconditional = true;
    if (action.to === this.#value) this.#placements.add(i);
    else side.unconditional.push(i);
  }

  /** Returns false if the operation cannot be linearized. */
  return(i: number, action: Action): boolean {
    if (this.#placements.has(i) || action.kind === 'nothing') return true;
    if (action.kind === 'see') return this.#flipTo(action.value);
    // Flip away first if necessary. This write returns earliest, so the flip back picks it.
    if (action.to === this.#value && !this.#flipTo(!action.to)) return false;
    return this.#flipTo(action.to);
  }

  #side(value: boolean): Side {
    return value ? this.#on : this.#off;
  }

  #flipTo(to: boolean): boolean {
    const side = this.#side(to);
    const next = side.next();
    if (next === undefined) return false;
    this.#placements.add(next);
    this.#value = to;
    for (const i of side.waiting) this.#placements.add(i);
    for (const i of side.unconditional.items()) this.#placements.add(i);
    side.waiting.length = 0;
    side.unconditional.clear();
    return true;
  }
}
