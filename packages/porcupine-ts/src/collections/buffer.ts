/**
 * The fast path for queues and stacks in which each value is put at most once. It is exact unless
 * there are indeterminate takes. With those, it reports `ok` with a witness, and `illegal` only for
 * a conflict that no such take could resolve.
 */

import { PlainInterner } from '../intern.ts';
import { at } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';
import type { BufferShape } from '../shape.ts';
import {
  type BufferAction,
  type HistoryPrefix,
  type Lifetimes,
  lifetimes,
  none,
} from './lifetimes.ts';
import { type BufferVerdict, decideQueue } from './queue.ts';
import { decideStack } from './stack.ts';
import { sortByTimes, type Timeline } from './timeline.ts';
import { assignInQueue, assignInStack } from './unknown-takes.ts';
import type { ShapeVerdict } from './verdict.ts';

type Decided =
  | { readonly kind: 'ok'; readonly order: readonly number[] }
  | { readonly kind: 'illegal'; readonly conflict: readonly number[] }
  | { readonly kind: 'unsuited' };

/** Whether each of these values has a completed take. */
const areTaken = (l: Lifetimes, values: readonly number[], required: number): boolean =>
  values.every((v) => at(l.take, v) !== none && at(l.take, v) < required);

/** Discards a conflict that an indeterminate take might resolve. */
function keepIfCertain(s: HistoryPrefix, l: Lifetimes, verdict: BufferVerdict): Decided {
  if (verdict.kind === 'ok') return verdict;
  const isCertain = l.unknown.length === 0 || areTaken(l, verdict.values, s.required);
  return isCertain ? { kind: 'illegal', conflict: verdict.conflict } : { kind: 'unsuited' };
}

function decideSection(kind: 'queue' | 'stack', s: HistoryPrefix): Decided {
  const built = lifetimes(s);
  if (built.kind === 'unsuited') return built;
  if (built.kind === 'conflict') return { kind: 'illegal', conflict: built.conflict };
  const l = built.lifetimes;
  if (kind === 'stack') return keepIfCertain(s, l, decideStack(s.t, assignInStack(s.t, l)));
  const assigned = assignInQueue(s.t, l, s.required);
  if (assigned.kind === 'conflict') return { kind: 'illegal', conflict: assigned.conflict };
  return keepIfCertain(s, l, decideQueue(s.t, assigned.lifetimes));
}

/** The action of each effect; undefined if one does not fit the shape. */
function actionsOf<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  shape: BufferShape<Input, Output>,
  values: PlainInterner<unknown>,
): readonly BufferAction[] | undefined {
  const actions: BufferAction[] = [];
  for (const [e, input] of p.inputs.entries()) {
    t.tick();
    const view = shape.view(input, p.outputs[e]);
    if (view === undefined) return undefined;
    const hasValue = view.kind === 'put' || view.kind === 'take';
    actions.push({ kind: view.kind, value: hasValue ? values.idOf(view.value) : none });
  }
  return actions;
}

/** The prefix up to the return of required operation number `required - 1`. */
const prefixOf = (whole: HistoryPrefix, required: number): HistoryPrefix => ({
  ...whole,
  required,
  until: required === 0 ? -1 : at(whole.t.return, required - 1),
});

class BufferCheck {
  readonly #kind: 'queue' | 'stack';
  readonly #whole: HistoryPrefix;

  constructor(kind: 'queue' | 'stack', whole: HistoryPrefix) {
    this.#kind = kind;
    this.#whole = whole;
  }

  decide(): ShapeVerdict {
    const decided = decideSection(this.#kind, this.#whole);
    switch (decided.kind) {
      case 'unsuited':
        return decided;
      case 'ok':
        return { kind: 'ok', order: this.#withNoOps(decided.order) };
      case 'illegal':
        return this.#explain(decided.conflict);
    }
  }

  /**
   * Finds the shortest illegal prefix. It usually ends with the conflict, so gallop down from
   * there, then bisect.
   */
  #explain(first: readonly number[]): ShapeVerdict {
    let conflict = first;
    let high = 0;
    for (const i of conflict) if (i < this.#whole.required) high = Math.max(high, i + 1);
    let low = 0;
    let step = 1;
    let isBisecting = false;
    while (low < high - 1) {
      const middle = isBisecting ? (low + high) >> 1 : Math.max(low + 1, high - step);
      step *= 2;
      const found = this.#prefix(middle);
      if (found === undefined) {
        low = middle;
        isBisecting = true;
      } else {
        high = middle;
        conflict = found;
      }
    }
    const before = decideSection(this.#kind, prefixOf(this.#whole, high - 1));
    const common = { kind: 'illegal' as const, blocked: high - 1, conflict };
    return before.kind === 'ok' ? { ...common, before: before.order } : common;
  }

  /** The conflict in a prefix, if it is known to have one. */
  #prefix(required: number): readonly number[] | undefined {
    const decided = decideSection(this.#kind, prefixOf(this.#whole, required));
    return decided.kind === 'illegal' ? decided.conflict : undefined;
  }

  /** Inserts each no-op into the order at its call. */
  #withNoOps(order: readonly number[]): readonly number[] {
    const { t, actions } = this.#whole;
    const found: number[] = [];
    for (let i = 0; i < t.required; i += 1) {
      t.tick();
      if (actions[at(t.effect, i)]?.kind === 'nothing') found.push(i);
    }
    if (found.length === 0) return order;
    const noOps = Int32Array.from(found);
    sortByTimes(t, noOps, t.call);
    const all: number[] = [];
    let next = 0;
    for (const i of order) {
      t.tick();
      for (; next < noOps.length && at(t.call, at(noOps, next)) < at(t.call, i); next += 1) {
        all.push(at(noOps, next));
      }
      all.push(i);
    }
    for (; next < noOps.length; next += 1) all.push(at(noOps, next));
    return all;
  }
}

export function decideBuffer<State, Input, Output>(
  p: Problem<State, Input, Output>,
  t: Timeline,
  shape: BufferShape<Input, Output>,
): ShapeVerdict {
  const values = new PlainInterner<unknown>();
  for (const value of shape.initial) values.idOf(value);
  // Values must be unique, including the initial ones.
  if (values.size < shape.initial.length) return { kind: 'unsuited' };
  const actions = actionsOf(p, t, shape, values);
  if (actions === undefined) return { kind: 'unsuited' };
  const initial = shape.initial.length;
  const common = { t, actions, initial, values: values.size };
  return new BufferCheck(shape.kind, { ...common, required: t.required, until: Infinity }).decide();
}
