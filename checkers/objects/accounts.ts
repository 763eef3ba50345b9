/** The enqueues and deliveries of one queue, by value. */

import type { Pair } from '#packages/core/history/pairs';
import { getOrCreate } from '#packages/core/maps';
import { partitionPoint } from '#packages/core/search';
import { identity } from '../identity.ts';
import type { Budget } from '../transactions/budget.ts';
import { calledBefore, endOf } from './findings.ts';

export interface ValueAccount {
  readonly value: unknown;
  /** Including failed ones. */
  attempts: number;
  /** Successful and indeterminate ones, in invocation order. */
  readonly enqueues: Pair[];
  /** The successful ones. */
  readonly acknowledged: Pair[];
  /** The dequeues, takes and drains that returned it, once per delivery, in completion order. */
  deliveries: Pair[];
}

export interface QueueAccounts {
  readonly values: readonly ValueAccount[];
  /**
   * Operations that left the queue empty: drains, empty dequeues, and takes of fewer values than
   * requested. In invocation order.
   */
  readonly emptyings: readonly Pair[];
  /** Indeterminate dequeues, takes and drains, in invocation order. */
  readonly unknownTakes: readonly Pair[];
}

/** An acknowledged value that was never delivered. */
export interface Missing {
  readonly account: ValueAccount;
  readonly enqueue: Pair;
  /** The first emptying to complete among those invoked after the acknowledgement. */
  readonly emptied: Pair;
}

/** `operations` are in invocation order. */
export function accountsOf(operations: readonly Pair[], budget: Budget): QueueAccounts {
  const values = new Map<unknown, ValueAccount>();
  const emptyings: Pair[] = [];
  const unknownTakes: Pair[] = [];
  for (const pair of operations) {
    budget.step();
    const { invoke, completion } = pair;
    if (invoke.f === 'enqueue') noteEnqueue(accountAt(values, invoke.value), pair);
    else if (completion?.type === 'ok') {
      const taken = takenBy(pair);
      budget.step(taken.length);
      for (const value of taken) accountAt(values, value).deliveries.push(pair);
      if (taken.length < requestedCount(pair)) emptyings.push(pair);
    } else if (completion?.type !== 'fail') unknownTakes.push(pair);
  }
  for (const account of values.values()) {
    if (account.deliveries.length > 1) account.deliveries.sort((a, b) => endOf(a) - endOf(b));
  }
  return { values: [...values.values()], emptyings, unknownTakes };
}

/** The most values that it takes. One that returned fewer has emptied the queue. */
function requestedCount({ invoke }: Pair): number {
  if (invoke.f === 'drain') return Number.POSITIVE_INFINITY;
  return invoke.f === 'take' ? Number(invoke.value) : 1;
}

function takenBy({ invoke, completion }: Pair): readonly unknown[] {
  const value = completion?.value;
  if (invoke.f !== 'dequeue') return Array.isArray(value) ? value : [];
  return value === undefined || value === null ? [] : [value];
}

function accountAt(values: Map<unknown, ValueAccount>, value: unknown): ValueAccount {
  const id = identity(value);
  const account = getOrCreate(values, id, () => ({
    value,
    attempts: 0,
    enqueues: [],
    acknowledged: [],
    deliveries: [],
  }));
  return account;
}

function noteEnqueue(account: ValueAccount, pair: Pair): void {
  account.attempts += 1;
  if (pair.completion?.type === 'fail') return;
  account.enqueues.push(pair);
  if (pair.completion?.type === 'ok') account.acknowledged.push(pair);
}

/**
 * The acknowledged values that were not delivered, and that indeterminate takes cannot explain.
 * Such a take must have been invoked before the queue was found empty, and takes at most the number
 * it requested. Matching takes to the earliest deadlines explains as many values as possible.
 */
export function missingFrom(accounts: QueueAccounts, budget: Budget) {
  const emptiedAfter = firstEmptied(accounts.emptyings);
  const missing: Missing[] = [];
  let remaining = 0;
  for (const account of accounts.values) {
    budget.step();
    const due = account.acknowledged
      .map((enqueue) => ({ enqueue, emptied: emptiedAfter(endOf(enqueue)) }))
      .sort((a, b) => limitOf(a.emptied) - limitOf(b.emptied));
    const take = deliveriesAfter(account);
    for (const { emptied, enqueue } of due) {
      if (take(enqueue.invoke.index)) continue;
      if (emptied === undefined) remaining += 1;
      else missing.push({ account, enqueue, emptied });
    }
  }
  missing.sort((a, b) => limitOf(a.emptied) - limitOf(b.emptied));
  const lost = unexplained(missing, accounts.unknownTakes);
  return { lost, unaccounted: missing.length - lost.length, remaining };
}

/**
 * Matches an enqueue at a position with the earliest free delivery that completed later. Returns
 * false if none is left.
 */
function deliveriesAfter({ deliveries, enqueues }: ValueAccount): (position: number) => boolean {
  const first = enqueues[0]?.invoke.index ?? 0;
  // A delivery before the enqueue is its own anomaly; the value is not also reported as lost.
  const ends = deliveries
    .map((delivery) => (endOf(delivery) < first ? Infinity : endOf(delivery)))
    .sort((a, b) => a - b);
  /** Per index, the next one that may still be free. */
  const next = ends.map((_, place) => place).concat(ends.length);
  const freeFrom = (place: number): number => {
    let free = place;
    while (next[free] !== free) free = next[free] as number;
    for (let at = place; at !== free;) {
      const following = next[at] as number;
      next[at] = free;
      at = following;
    }
    return free;
  };
  return (position) => {
    const free = freeFrom(partitionPoint(ends.length, (at) => (ends[at] as number) <= position));
    if (free === ends.length) return false;
    next[free] = free + 1;
    return true;
  };
}

const limitOf = (emptied: Pair | undefined): number =>
  emptied === undefined ? Number.POSITIVE_INFINITY : endOf(emptied);

/** `missing` is sorted by deadline. */
function unexplained(missing: readonly Missing[], takes: readonly Pair[]): Missing[] {
  let called = 0;
  let free = 0;
  return missing.filter(({ emptied }) => {
    for (; called < takes.length; called += 1) {
      const take = takes[called] as Pair;
      if (take.invoke.index > endOf(emptied)) break;
      free += requestedCount(take);
    }
    if (free === 0) return true;
    free -= 1;
    return false;
  });
}

/** The first emptying to complete among those invoked after a position. */
function firstEmptied(emptyings: readonly Pair[]): (position: number) => Pair | undefined {
  const first: Pair[] = [];
  for (let at = emptyings.length - 1; at >= 0; at -= 1) {
    const here = emptyings[at] as Pair;
    const later = first[at + 1];
    first[at] = later !== undefined && endOf(later) < endOf(here) ? later : here;
  }
  return (position) => first[calledBefore(emptyings, position + 1)];
}
