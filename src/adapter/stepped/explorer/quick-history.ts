/**
 * Checks the clients' history while an episode runs. Each update of a key has a unique value, so no
 * search for a linearization is needed. These checks miss some anomalies, and only decide which
 * episode becomes a test. Times are logical: they count invocations and completions.
 */

import type { Completion, Invocation } from '#packages/core/history/operation';

/** Checks the operations of one key. */
export interface KeyCheck {
  /** Notes an invocation, and returns a token, which `complete` must get as `invoked`. */
  invoke(op: Invocation, time: number): unknown;
  /** Notes a completion, and returns whether the key's history now has an anomaly. */
  complete(op: Invocation, invoked: unknown, completion: Completion, time: number): boolean;
}

interface Version {
  readonly value: unknown;
  readonly invoked: number;
  /**
   * `known` is the earliest time by which the write had certainly taken effect. `seen` is the
   * latest invocation time of an operation that wrote or observed the value.
   */
  known: number;
  seen: number;
  hasFailed: boolean;
}

/**
 * Checks a register. Its history has an anomaly if two values must each precede the other (Gibbons
 * and Korach, Testing Shared Memories, 1997).
 */
class Register implements KeyCheck {
  readonly #versions: Version[] = [
    { value: null, invoked: 0, known: 0, seen: -1, hasFailed: false },
  ];

  invoke({ f, value }: Invocation, time: number): Version | number {
    if (f === 'read') return time;
    const written = f === 'cas' ? (value as unknown[])[1] : value;
    const version = {
      value: written,
      invoked: time,
      known: Infinity,
      seen: time,
      hasFailed: false,
    };
    this.#versions.push(version);
    return version;
  }

  complete(op: Invocation, invoked: unknown, { type, value }: Completion, time: number): boolean {
    if (typeof invoked === 'number') return type === 'ok' && !this.#observe(value, invoked, time);
    const version = invoked as Version;
    if (type === 'fail') version.hasFailed = true;
    if (type !== 'ok') return type === 'fail' && version.known < Infinity;
    version.known = Math.min(version.known, time);
    if (this.#isOverwritten(version, version.seen)) return true;
    return op.f === 'cas' && !this.#observe((op.value as unknown[])[0], version.invoked, time);
  }

  /**
   * Returns whether another write followed this version, and had taken effect before the time `at`.
   */
  #isOverwritten(version: Version, at: number): boolean {
    return this.#versions.some(
      (one) => one !== version && one.known < at && version.known < one.seen,
    );
  }

  /**
   * Notes that an operation which began at `invoked` saw `value`. Returns whether that is legal.
   */
  #observe(value: unknown, invoked: number, time: number): boolean {
    const possible = this.#versions.filter(
      (one) => one.value === value && !one.hasFailed && !this.#isOverwritten(one, invoked),
    );
    const [only] = possible;
    if (only && possible.length === 1) {
      only.known = Math.min(only.known, time);
      only.seen = Math.max(only.seen, invoked);
    }
    return possible.length > 0;
  }
}

/**
 * Checks a counter whose increments are distinct powers of two, or a set of the numbers from 1.
 * Either is represented as a bit mask with one bit per update.
 */
class GrowOnly implements KeyCheck {
  readonly #isSet: boolean;
  #invoked = 0;
  #failed = 0;
  /** The bits of the updates that have been acknowledged or read. */
  #known = 0;

  constructor(isSet: boolean) {
    this.#isSet = isSet;
  }

  invoke({ f, value }: Invocation): number {
    if (f === 'add') this.#invoked |= this.#bitOf(value);
    return this.#known;
  }

  complete(op: Invocation, known: unknown, { type, value }: Completion): boolean {
    if (op.f === 'add' && type === 'ok') this.#known |= this.#bitOf(op.value);
    if (op.f === 'add' && type === 'fail') this.#failed |= this.#bitOf(op.value);
    if (op.f === 'read' && type === 'ok') {
      let bits = 0;
      for (const one of [value].flat()) {
        if (bits & this.#bitOf(one) || !Number.isInteger(one)) return true;
        bits |= this.#bitOf(one);
      }
      if (bits & ~this.#invoked || Number(known) & ~bits) return true;
      this.#known |= bits;
    }
    return (this.#known & this.#failed) !== 0;
  }

  #bitOf(value: unknown): number {
    return this.#isSet ? 1 << (Number(value) - 1) : Number(value);
  }
}

/** Checks single-decree consensus: all operations must return the same, proposed value. */
class Decree implements KeyCheck {
  readonly #proposed = new Set<unknown>();
  #chosen: unknown;

  invoke({ value }: Invocation): void {
    this.#proposed.add(value);
  }

  complete(_op: Invocation, _invoked: unknown, { type, value }: Completion): boolean {
    if (type !== 'ok') return false;
    this.#chosen ??= value;
    return value !== this.#chosen || !this.#proposed.has(value);
  }
}

export function keyCheckOf(workload: string): KeyCheck {
  if (workload === 'register') return new Register();
  return workload === 'consensus' ? new Decree() : new GrowOnly(workload === 'set-full');
}
