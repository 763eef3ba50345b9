/**
 * Which operations are to blame: the fewest without which the rest is linearizable, reads where
 * there is a choice.
 *
 *     write 1 |--|                   write 2 |-------------------|
 *                     read 2 |--|    (not yet written)
 *                                                   read 1 |--|  read 1 |--|
 *
 * Every small part that is not linearizable has to lose an operation. So one is taken out of the
 * part that is known, then out of a part that is still wrong without it, and so on, all sets of one
 * operation before those of two.
 */

import { illegal, type Model } from 'porcupine-ts';
import { type AnyInterval, returnOf } from './by-call.ts';
import { type Limits, reduce, type Violation } from './reduce.ts';
import { StepBudget } from './step-budget.ts';

type AnyModel = Model<unknown, unknown, unknown>;

export interface Culprits {
  /** Never empty; the first is the one to report. */
  readonly operations: readonly AnyInterval[];
  /** An order that explains the rest. */
  readonly order: readonly AnyInterval[];
  /**
   * Whether the rest is the whole history, or only what was invoked by the end of the first
   * violation.
   */
  readonly isAll: boolean;
}

/** Larger sets would not help a reader. */
const setMax = 3;
/** Share of the time and the steps for a set that explains all of the history. */
const wholeShare = 0.7;
/** The most positions at which the state is examined. */
const positionsMax = 1000;

interface Removed {
  readonly operations: readonly AnyInterval[];
  /** A part that is still not linearizable without them. */
  readonly conflict: readonly AnyInterval[];
}

class Search {
  readonly #model: AnyModel;
  readonly #operations: readonly AnyInterval[];
  readonly #endMs: number;
  readonly #steps: StepBudget;
  readonly #byId: ReadonlyMap<unknown, AnyInterval>;

  constructor(
    model: AnyModel,
    operations: readonly AnyInterval[],
    { timeLimitMs, steps }: Required<Limits>,
  ) {
    this.#steps = steps;
    this.#model = model;
    this.#operations = operations;
    this.#endMs = performance.now() + timeLimitMs;
    this.#byId = new Map(operations.map((op) => [op.id, op]));
  }

  get #leftMs(): number {
    return this.#steps.isSpent ? 0 : this.#endMs - performance.now();
  }

  #isReadonly(op: AnyInterval): boolean {
    const output = op.kind === 'completed' ? op.output : undefined;
    return this.#model.readonly?.(op.input, output) === true;
  }

  /** Reads before changes, and the latest first. */
  #candidates(conflict: readonly AnyInterval[]): readonly AnyInterval[] {
    return conflict
      .map(({ id }) => this.#byId.get(id))
      .filter((op) => op?.kind === 'completed')
      .sort(
        (a, b) =>
          Number(this.#isReadonly(b)) - Number(this.#isReadonly(a)) || returnOf(b) - returnOf(a),
      );
  }

  /** Undefined once time is up. */
  #without(removed: readonly AnyInterval[]) {
    if (this.#leftMs <= 0) return undefined;
    const rest = this.#operations.filter((op) => !removed.includes(op));
    // Without any operation there is no partition.
    if (rest.length === 0) return { verdict: 'ok' as const, linearization: [] };
    return this.#steps.check(this.#model, rest, Math.max(1, this.#leftMs)).partitions[0];
  }

  #conflictOf(rest: readonly AnyInterval[], violation: Violation): readonly AnyInterval[] {
    const limits = { timeLimitMs: Math.max(1, this.#leftMs / 4), steps: this.#steps.share(1 / 4) };
    return reduce(this.#model, rest, violation, limits);
  }

  /** The smallest set; undefined: none is small enough, or time was up. */
  find(conflict: readonly AnyInterval[], sizeMax: number): Omit<Culprits, 'isAll'> | undefined {
    let level: readonly Removed[] = [{ operations: [], conflict }];
    for (let size = 1; size <= sizeMax; size += 1) {
      const next: Removed[] = [];
      for (const before of level) {
        for (const candidate of this.#candidates(before.conflict)) {
          const operations = [...before.operations, candidate];
          const part = this.#without(operations);
          if (part === undefined) return undefined;
          if (part.verdict === 'ok') return { operations, order: part.linearization };
          if (part.verdict === 'illegal' && size < sizeMax) {
            next.push({ operations, conflict: this.#conflictOf(part.operations, part) });
          }
        }
      }
      level = next;
    }
    return undefined;
  }
}

/** The operations invoked by a time. Those that had not completed become indeterminate. */
const until = (operations: readonly AnyInterval[], end: number): readonly AnyInterval[] =>
  operations
    .filter(({ call }) => call <= end)
    .map((op): AnyInterval => {
      if (op.kind === 'unknown' || op.return <= end) return op;
      const { output: _, return: __, ...open } = op;
      return { ...open, kind: 'unknown' };
    });

/**
 * Of a partition that is not linearizable. `conflict`: a small part of it that is not either, with
 * the ids of the operations. Undefined when time is up before anything is known.
 */
export function culprits(
  model: AnyModel,
  operations: readonly AnyInterval[],
  conflict: readonly AnyInterval[],
  { timeLimitMs, steps = new StepBudget() }: Limits,
): Culprits | undefined {
  const whole = { timeLimitMs: timeLimitMs * wholeShare, steps: steps.share(wholeShare) };
  const all = new Search(model, operations, whole).find(conflict, setMax);
  if (all !== undefined) return { ...all, isAll: true };
  const end = conflict.reduce(
    (latest, op) => (op.kind === 'completed' ? Math.max(latest, returnOf(op)) : latest),
    -Infinity,
  );
  const rest = { timeLimitMs: timeLimitMs * (1 - wholeShare), steps };
  const first = new Search(model, until(operations, end), rest).find(conflict, 1);
  return first === undefined ? undefined : { ...first, isAll: false };
}

/**
 * The part of an order that may come before the operation, and the states that the object has while
 * the operation could take effect.
 */
export function around(
  model: AnyModel,
  order: readonly AnyInterval[],
  op: AnyInterval,
): { readonly before: readonly AnyInterval[]; readonly states: readonly unknown[] } {
  const from = order.findLastIndex((other) => returnOf(other) < op.call) + 1;
  const after = order.findIndex(({ call }) => call > returnOf(op));
  const to = after === -1 ? order.length : after;
  let state = model.init();
  const states: unknown[] = [];
  for (let place = 0; place <= to && place <= from + positionsMax; place += 1) {
    if (place >= from) states.push(state);
    const next = order[place];
    if (next === undefined) break;
    const output = next.kind === 'completed' ? next.output : undefined;
    const stepped = model.step(state, next.input, output);
    if (stepped === illegal) break;
    state = stepped;
  }
  return { before: order.slice(0, to), states };
}
