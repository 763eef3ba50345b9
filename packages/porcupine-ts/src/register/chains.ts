/**
 * Checks a register in O(n log n) if every observed value has a single writer (its source).
 *
 * A cas links its old value to its new one, so values form chains that start at a write or the
 * initial value. Each chain is contiguous in any linearization. The history is linearizable iff
 * every chain respects real time, forward zones are disjoint, and no backward zone lies inside a
 * forward zone (see `zones.ts`). Optional operations are dropped unless their value was observed;
 * then they are required, without a return.
 */

import { at, ints } from '../search/ints.ts';
import { sortByTime } from '../search/positions.ts';
import { type Prefix, type Sources, several } from './sources.ts';
import { isCas, isRead, none, operationsPerCheck } from './view.ts';
import { disjoint, type Zone, zoneAt } from './zones.ts';

/** `order` holds indices into the `RegisterHistory`. */
export type ChainVerdict =
  | { readonly kind: 'ok'; readonly order: readonly number[] }
  /** `isInexact`: found by the incomplete checks of `rejections.ts`. */
  | { readonly kind: 'illegal'; readonly isInexact?: true }
  | { readonly kind: 'unsuited' };

const illegal: ChainVerdict = { kind: 'illegal' };

class Chains {
  readonly #p: Prefix;
  readonly #sources: Sources;
  readonly #initial: number;
  /** Per writer: the cas that replaced its value. */
  readonly #next: Int32Array;
  readonly #roots: number[] = [];
  readonly #forward: Zone[] = [];
  readonly #backward: Zone[] = [];

  constructor(p: Prefix, found: Sources) {
    this.#p = p;
    this.#sources = found;
    this.#initial = p.h.count;
    this.#next = ints(p.h.count + 1).fill(none);
  }

  decide(): ChainVerdict {
    const links = this.#link();
    if (links === undefined) return illegal;
    let linked = 0;
    for (let i = 0; i < this.#roots.length; i += 1) {
      if (i % operationsPerCheck === 0) this.#p.h.checkBudget();
      const length = this.#addZone(this.#roots[i] as number);
      if (length === undefined) return illegal;
      linked += length;
    }
    // Links that no root reaches form a cycle.
    if (linked < links) return illegal;
    const zones = disjoint(this.#forward, this.#p.h.checkBudget);
    if (zones === undefined) return illegal;
    for (const [i, { f, s }] of this.#backward.entries()) {
      if (i % operationsPerCheck === 0) this.#p.h.checkBudget();
      if (f < (zoneAt(zones, s)?.s ?? -1)) return illegal;
    }
    return { kind: 'ok', order: this.#order(zones) };
  }

  /**
   * Builds the chains and returns the number of links; undefined if two cas operations replaced the
   * same value.
   */
  #link(): number | undefined {
    const { h, required, end } = this.#p;
    const { source, needed } = this.#sources;
    let links = 0;
    for (let i = 0; i <= h.count; i += 1) {
      if (i % operationsPerCheck === 0) h.checkBudget();
      if (at(h.call, i) > end || at(h.kind, i) === isRead) continue;
      const tookEffect = i < required || i === this.#initial || at(needed, at(h.to, i)) === 1;
      if (!tookEffect) continue;
      if (at(h.kind, i) !== isCas) {
        this.#roots.push(i);
        continue;
      }
      const replaced = at(source, at(h.from, i));
      if (at(this.#next, replaced) !== none) return undefined;
      this.#next[replaced] = i;
      links += 1;
    }
    return links;
  }

  /**
   * Records a chain's zone and returns its number of links; undefined if the chain violates real
   * time.
   */
  #addZone(root: number): number | undefined {
    const { h, required } = this.#p;
    let f = Infinity;
    let s = -1;
    let latest = -1;
    let previousCall = -1;
    let length = 0;
    for (let i = root; i !== none; i = at(this.#next, i)) {
      const value = at(h.to, i);
      // An unobserved value may have several writers, and has no readers.
      const isObserved = at(this.#sources.source, value) === i;
      const returned = i < required || i === this.#initial ? at(h.return, i) : Infinity;
      const firstRead = isObserved ? at(this.#sources.firstReturn, value) : Infinity;
      const lastRead = isObserved ? at(this.#sources.lastCall, value) : -1;
      latest = Math.max(latest, at(h.call, i), previousCall);
      if (i !== this.#initial && latest >= Math.min(returned, firstRead)) return undefined;
      f = Math.min(f, returned, firstRead);
      s = Math.max(s, at(h.call, i), lastRead);
      previousCall = lastRead;
      if (i !== root) length += 1;
    }
    if (root !== this.#initial || s >= 0) {
      (f < s ? this.#forward : this.#backward).push({ f, s, owner: root });
    }
    return length;
  }

  /** The witness: the chains in zone order, with each writer followed by its readers. */
  #order(zones: readonly Zone[]): readonly number[] {
    const { head, next } = this.#readers();
    const { checkBudget } = this.#p.h;
    const placed = this.#sortedRoots(zones);
    const order: number[] = [];
    for (let n = 0; n < placed.length; n += 1) {
      if (n % operationsPerCheck === 0) checkBudget();
      for (let i = at(placed, n); i !== none; i = at(this.#next, i)) {
        if (i !== this.#initial) order.push(i);
        for (let j = at(head, i); j !== none; j = at(next, j)) order.push(j);
      }
    }
    return order;
  }

  /** The chains' roots in zone order. A backward zone goes as early as possible. */
  #sortedRoots(zones: readonly Zone[]): Int32Array {
    const { checkBudget } = this.#p.h;
    const count = this.#forward.length + this.#backward.length;
    const time = new Float64Array(this.#initial + 1);
    const owners = ints(count);
    let n = 0;
    for (const { f, owner } of this.#forward) {
      owners[n] = owner;
      time[owner] = f;
      n += 1;
    }
    for (const { s, owner } of this.#backward) {
      if (n % operationsPerCheck === 0) checkBudget();
      const inside = zoneAt(zones, s);
      owners[n] = owner;
      time[owner] = inside === undefined ? s : inside.s + 0.5;
      n += 1;
    }
    sortByTime(owners, time, checkBudget);
    return owners;
  }

  /** Each writer's readers in call order, as linked lists that start at `head`. */
  #readers(): { readonly head: Int32Array; readonly next: Int32Array } {
    const { h, required } = this.#p;
    const head = ints(h.count + 1).fill(none);
    const tail = ints(h.count + 1);
    const next = ints(h.count + 1).fill(none);
    for (let n = 0; n < h.byCall.length; n += 1) {
      if (n % operationsPerCheck === 0) h.checkBudget();
      const j = at(h.byCall, n);
      if (j >= required || at(h.kind, j) !== isRead) continue;
      const source = at(this.#sources.source, at(h.from, j));
      if (at(head, source) === none) head[source] = j;
      else next[at(tail, source)] = j;
      tail[source] = j;
    }
    return { head, next };
  }
}

/** Exact if every observed value has a single writer, otherwise `unsuited`. */
export function decideChains(p: Prefix, found: Sources): ChainVerdict {
  for (let value = 0; value < p.h.values; value += 1) {
    if (at(found.needed, value) === 1 && at(found.source, value) === several) {
      return { kind: 'unsuited' };
    }
  }
  return new Chains(p, found).decide();
}
