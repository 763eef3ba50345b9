/**
 * Shrinks a violation to a small witness. It removes only operations whose removal cannot cause a
 * violation:
 * - those invoked after the impossible operation completed (pending ones become indeterminate);
 * - operations that change nothing;
 * - register writes that no remaining operation can have observed: every observer of the same value
 *   completed before the write was invoked, or was invoked after a later write had completed.
 *
 *       write 7 |---|                                    may go
 *                     write 9 |---|  write 7 |---|
 *                                                  read -> 7 |---|
 *
 * Removing these from a linearization changes no observed value. So if the history is linearizable,
 * the rest is too; and if the rest is not, neither is the history.
 */

import type { Model, RegisterView } from 'porcupine-ts';
import { pushTo } from '#packages/core/maps';
import { textOf } from '../identity.ts';
import { type AnyInterval, ByCall, returnOf } from './by-call.ts';
import { StepBudget } from './step-budget.ts';

type AnyModel = Model<unknown, unknown, unknown>;

export interface Limits {
  /** For all attempts together. */
  readonly timeLimitMs: number;
  /** The work for all attempts together. Default: any. */
  readonly steps?: StepBudget;
}

/** The checker's result. */
export interface Violation {
  readonly blocked: AnyInterval;
  readonly statesBefore: readonly unknown[];
}

/** A single attempt may take this long, or half of what is left. */
const attemptMs = 50;

class Reduction {
  readonly #model: AnyModel;
  readonly #endMs: number;
  readonly #steps: StepBudget;
  /** Every operation is a read, a write or a successful cas, so its observed value is known. */
  readonly #isRegister: boolean;

  constructor(model: AnyModel, operations: readonly AnyInterval[], limits: Limits) {
    this.#model = model;
    this.#isRegister = operations.every((op) => this.#view(op) !== undefined);
    this.#endMs = performance.now() + limits.timeLimitMs;
    this.#steps = limits.steps ?? new StepBudget();
  }

  get leftMs(): number {
    return this.#steps.isSpent ? 0 : this.#endMs - performance.now();
  }

  isIllegal(operations: readonly AnyInterval[]): boolean {
    // Read once: no time may be left a moment later, and `check` takes no limit of 0.
    const { leftMs } = this;
    if (leftMs <= 0) return false;
    const timeLimitMs = Math.min(leftMs, Math.max(attemptMs, leftMs / 2));
    return this.#steps.check(this.#model, operations, timeLimitMs).verdict === 'illegal';
  }

  /**
   * The history as of the completion of `blocked`: later operations are dropped, and pending ones
   * become indeterminate.
   */
  cutAfter(operations: readonly AnyInterval[], blocked: AnyInterval): readonly AnyInterval[] {
    const end = blocked.kind === 'completed' ? blocked.return : Infinity;
    const begun = operations.filter((op) => op.call <= end);
    const cut = begun.map((op): AnyInterval => {
      if (op.kind === 'unknown' || op.return <= end) return op;
      const { output: _, return: __, ...open } = op;
      return { ...open, kind: 'unknown' };
    });
    // Pending operations cannot keep their results, since what they observed may have been dropped.
    return this.isIllegal(cut) ? cut : operations;
  }

  /** Removes halves, quarters and so on, down to single operations. */
  shrink(operations: readonly AnyInterval[]): readonly AnyInterval[] {
    let kept = operations;
    for (let size = Math.ceil(kept.length / 2); size >= 1; size = Math.floor(size / 2)) {
      for (let end = kept.length; end > 0 && this.leftMs > 0; end -= size) {
        const chunk = new Set(kept.slice(Math.max(0, end - size), end));
        const rest = this.#without(kept, chunk);
        if (rest.length < kept.length && this.isIllegal(rest)) kept = rest;
      }
    }
    return kept;
  }

  /** Repeats until a pass over single operations removes nothing. */
  toTheEnd(operations: readonly AnyInterval[]): readonly AnyInterval[] {
    let kept = operations;
    for (;;) {
      const fewer = this.shrink(kept);
      if (fewer.length === kept.length || this.leftMs <= 0) return fewer;
      kept = fewer;
    }
  }

  /** Removes the operations of the chunk that can be removed soundly. */
  #without(kept: readonly AnyInterval[], chunk: ReadonlySet<AnyInterval>): readonly AnyInterval[] {
    let leaving = new Set([...chunk].filter((op) => this.#isRegister || this.#isReadonly(op)));
    for (;;) {
      const rest = kept.filter((op) => !leaving.has(op));
      if (!this.#isRegister) return rest;
      const observers = grouped(rest, (op) => this.#observed(op));
      const changes = new ByCall(rest.filter((op) => this.#left(op) !== undefined));
      const sources = this.#sources(kept, rest);
      const still = [...leaving].filter(
        (op) => !sources.has(op) && !this.#mayBeObserved(op, observers, changes),
      );
      if (still.length === leaving.size) return rest;
      leaving = new Set(still);
    }
  }

  /** Whether an operation observed the change's value while it may have been the latest. */
  #mayBeObserved(
    change: AnyInterval,
    observers: ReadonlyMap<string, ByCall>,
    changes: ByCall,
  ): boolean {
    const value = this.#left(change);
    if (value === undefined) return false;
    const replaced = changes.earliestReturnOfCalledAfter(returnOf(change));
    const latest = observers.get(value)?.latestReturnOfCalledBy(replaced) ?? -Infinity;
    return latest >= change.call;
  }

  /**
   * The latest write of each observed value. These stay, because a reader wants to know where it
   * came from.
   */
  #sources(kept: readonly AnyInterval[], observers: readonly AnyInterval[]): Set<AnyInterval> {
    const changesTo = grouped(kept, (op) => this.#left(op));
    const found = observers.map((observer) => {
      const value = this.#observed(observer);
      if (value === undefined) return undefined;
      return changesTo.get(value)?.lastCalledBefore(returnOf(observer));
    });
    return new Set(found.filter((op) => op !== undefined));
  }

  /**
   * Heuristic subsets that shrink long histories quickly: the operations on the value that the
   * impossible one observed, or on the values that were possible instead; and everything since that
   * value was written.
   */
  guess(
    operations: readonly AnyInterval[],
    { blocked, statesBefore }: Violation,
  ): readonly AnyInterval[] {
    const value = this.#observed(blocked);
    if (!this.#isRegister || value === undefined) return operations;
    const values = new Set([value, ...statesBefore.map(text)]);
    const written = operations.filter((op) => this.#left(op) === value);
    const since = new ByCall(written).lastCalledBefore(returnOf(blocked))?.call ?? blocked.call;
    const touches = (op: AnyInterval) =>
      [this.#observed(op), this.#left(op)].some((one) => one !== undefined && values.has(one));
    const isRecent = (op: AnyInterval) => returnOf(op) >= since && op.call <= returnOf(blocked);
    for (const matters of [touches, (op: AnyInterval) => touches(op) || isRecent(op)]) {
      if (this.leftMs <= 0) break;
      const others = new Set(operations.filter((op) => op !== blocked && !matters(op)));
      const rest = this.#without(operations, others);
      if (this.isIllegal(rest)) return rest;
    }
    return operations;
  }

  #output(op: AnyInterval): unknown {
    return op.kind === 'completed' ? op.output : undefined;
  }

  #isReadonly(op: AnyInterval): boolean {
    return this.#model.readonly?.(op.input, this.#output(op)) === true;
  }

  #view(op: AnyInterval): RegisterView<unknown> | undefined {
    return this.#model.asRegister?.(op.input, this.#output(op), op.kind === 'unknown');
  }

  /** The identity of the value that it observed; undefined for a write. */
  #observed(op: AnyInterval): string | undefined {
    const view = this.#view(op);
    if (view === undefined || view.kind === 'write') return undefined;
    return text(view.kind === 'read' ? view.value : view.from);
  }

  /** The identity of the value that it wrote; undefined if it changes nothing. */
  #left(op: AnyInterval): string | undefined {
    const view = this.#view(op);
    if (view === undefined || view.kind === 'read' || this.#isReadonly(op)) return undefined;
    return text(view.kind === 'write' ? view.value : view.to);
  }
}

/** Groups by `keyOf`, and omits operations without a key. */
function grouped(
  ops: readonly AnyInterval[],
  keyOf: (op: AnyInterval) => string | undefined,
): ReadonlyMap<string, ByCall> {
  const groups = new Map<string, AnyInterval[]>();
  for (const op of ops) {
    const key = keyOf(op);
    if (key === undefined) continue;
    pushTo(groups, key, op);
  }
  return new Map([...groups].map(([key, group]) => [key, new ByCall(group)]));
}

const text = (value: unknown): string => `value ${textOf(value)}`;

/**
 * Shrinks a partition that is not linearizable to a subset that is not either, as far as time
 * allows. Returns the same objects, or indeterminate copies.
 */
export function reduce(
  model: AnyModel,
  operations: readonly AnyInterval[],
  violation: Violation,
  limits: Limits,
): readonly AnyInterval[] {
  const reduction = new Reduction(model, operations, limits);
  const cut = reduction.cutAfter(operations, violation.blocked);
  return reduction.toTheEnd(reduction.guess(cut, violation));
}
