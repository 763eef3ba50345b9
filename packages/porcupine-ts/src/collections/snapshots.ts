/**
 * Checks a grow-only set with full reads. After sorting, it takes time linear in the elements read.
 *
 * The reads must form a chain under inclusion, so sorting by size (ties by call) forces their
 * order, up to equal reads. Each addition belongs between the last read without its element and the
 * first read with it. The history is linearizable iff the earliest schedule that respects all calls
 * also respects all returns.
 */

import { PlainInterner } from '../intern.ts';
import { at } from '../search/ints.ts';
import type { SetView } from '../shape.ts';
import { sortByTimes, type Timeline } from './timeline.ts';
import type { ShapeVerdict } from './verdict.ts';

interface Read {
  readonly i: number;
  readonly elements: ReadonlySet<number>;
}

interface Additions {
  /** The earliest called, which suffices to explain a read of the element. */
  first: number;
  readonly required: number[];
}

/**
 * Maps each element to the first read that contains it. If a read lacks an element of its
 * predecessor, returns that read instead.
 */
function firstReads(reads: readonly Read[], tick: () => void): Map<number, number> | Read {
  const first = new Map<number, number>();
  for (const [k, read] of reads.entries()) {
    let known = 0;
    for (const element of read.elements) {
      tick();
      if (first.has(element)) known += 1;
      else first.set(element, k);
    }
    if (known < (reads[k - 1]?.elements.size ?? 0)) return read;
  }
  return first;
}

class Snapshots {
  readonly #t: Timeline;
  readonly #reads: Read[] = [];
  readonly #additions = new Map<number, Additions>();
  readonly #noOps: number[] = [];
  readonly #elements = new PlainInterner<unknown>();
  readonly #initial: ReadonlySet<number>;

  constructor(t: Timeline, initial: readonly unknown[]) {
    this.#t = t;
    this.#initial = new Set(initial.map((element) => this.#elements.idOf(element)));
  }

  /** Returns false unless the history has only plain additions, full reads and no-ops. */
  load(views: readonly SetView[]): boolean {
    const t = this.#t;
    const found = new Map<number, ReadonlySet<number>>();
    for (let i = 0; i < t.count; i += 1) {
      t.tick();
      const effect = at(t.effect, i);
      const view = views[effect] as SetView;
      if (view.kind === 'nothing') this.#noOps.push(i);
      else if (view.kind === 'read') {
        const elements = found.get(effect) ?? this.#intern(view.elements);
        found.set(effect, elements);
        this.#reads.push({ i, elements });
      } else if (view.kind === 'add' && view.changed === undefined) {
        this.#recordAddition(i, this.#elements.idOf(view.element));
      } else return false;
    }
    const { call } = t;
    this.#reads.sort((a, b) => a.elements.size - b.elements.size || at(call, a.i) - at(call, b.i));
    return true;
  }

  #intern(elements: readonly unknown[]): ReadonlySet<number> {
    const numbers = new Set<number>();
    for (const element of elements) {
      this.#t.tick();
      numbers.add(this.#elements.idOf(element));
    }
    return numbers;
  }

  /** Whether the read contains all initial elements. */
  #hasInitial({ elements }: Read): boolean {
    for (const element of this.#initial) {
      this.#t.tick();
      if (!elements.has(element)) return false;
    }
    return true;
  }

  decide(): ShapeVerdict {
    const reads = this.#reads;
    const lost = reads.find((read) => !this.#hasInitial(read));
    if (lost !== undefined) return this.#violation([lost.i]);
    const firsts = firstReads(reads, this.#t.tick);
    if (firsts instanceof Map) return this.#place(firsts);
    const before = reads[reads.indexOf(firsts) - 1];
    return this.#violation(before === undefined ? [firsts.i] : [before.i, firsts.i]);
  }

  /** Assigns each addition to a position between two reads. */
  #place(firsts: ReadonlyMap<number, number>): ShapeVerdict {
    const reads = this.#reads;
    const { tick } = this.#t;
    const add = (list: number[] | undefined, additions: readonly number[]): void => {
      for (const i of additions) {
        tick();
        list?.push(i);
      }
    };
    /** Additions between read k - 1 and read k. */
    const between: number[][] = Array.from({ length: reads.length + 1 }, () => []);
    /** Additions that must precede read k. */
    const needed: number[][] = Array.from({ length: reads.length }, () => []);
    for (const [element, k] of firsts) {
      tick();
      if (this.#initial.has(element)) continue;
      const additions = this.#additions.get(element);
      if (additions === undefined) return this.#violation([(reads[k] as Read).i]);
      needed[k]?.push(additions.first);
      add(between[k], additions.required);
      if (additions.first >= this.#t.required) between[k]?.push(additions.first);
    }
    for (const [element, { required }] of this.#additions) {
      tick();
      const isInitial = this.#initial.has(element);
      if (isInitial || !firsts.has(element)) add(between[isInitial ? 0 : reads.length], required);
    }
    return this.#schedule(between, needed);
  }

  /** Gives every operation its earliest linearization point. */
  #schedule(
    between: readonly (readonly number[])[],
    needed: readonly (readonly number[])[],
  ): ShapeVerdict {
    const { call, count, tick } = this.#t;
    const order: number[] = [];
    const times = new Int32Array(count);
    const put = (i: number, time: number): void => {
      tick();
      order.push(i);
      times[i] = time;
    };
    for (const i of this.#noOps) put(i, at(call, i));
    let time = -1;
    /** Why `time` is this late: an operation called then, and the read that cannot precede it. */
    let reason: readonly number[] = [];
    for (const [k, read] of [...this.#reads, undefined].entries()) {
      for (const i of between[k] ?? []) {
        if (at(this.#t.return, i) < time) return this.#violation([i, ...reason]);
        put(i, Math.max(time, at(call, i)));
      }
      if (read === undefined) break;
      for (const i of [...(needed[k] ?? []), read.i]) {
        tick();
        if (at(call, i) <= time) continue;
        time = at(call, i);
        reason = [i, read.i];
      }
      if (at(this.#t.return, read.i) < time) return this.#violation([read.i, ...reason]);
      put(read.i, time);
    }
    // The sort is stable, so ties keep this order.
    return { kind: 'ok', order: Array.from(sortByTimes(this.#t, Int32Array.from(order), times)) };
  }

  /** At least one of the contradictory operations must be required. */
  #violation(involved: readonly number[]): ShapeVerdict {
    const conflict = [...new Set(involved)];
    const blocked = conflict.reduce((a, i) => (i < this.#t.required ? Math.max(a, i) : a), -1);
    return { kind: 'illegal', blocked, conflict };
  }

  #recordAddition(i: number, element: number): void {
    const additions = this.#additions.get(element);
    const isRequired = i < this.#t.required;
    if (additions === undefined) {
      this.#additions.set(element, { first: i, required: isRequired ? [i] : [] });
      return;
    }
    if (isRequired) additions.required.push(i);
    if (at(this.#t.call, i) < at(this.#t.call, additions.first)) additions.first = i;
  }
}

export function decideSnapshots(
  t: Timeline,
  views: readonly SetView[],
  initial: readonly unknown[],
): ShapeVerdict {
  const snapshots = new Snapshots(t, initial);
  return snapshots.load(views) ? snapshots.decide() : { kind: 'unsuited' };
}
