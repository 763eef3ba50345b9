/**
 * Conservation of elements in queues that are drained at the end: every acknowledged element is
 * dequeued exactly once, and nothing else is. Order is not checked.
 *
 * An element is lost if it was acknowledged, a later operation found the queue empty or drained it,
 * and it was never dequeued. An indeterminate dequeue may have removed one element, a take as many
 * as it requested, and a drain any number: such elements are unaccounted for rather than lost. The
 * check is exact for unique values, compares counts otherwise, and takes O(n log n).
 */

import { BadInput } from '#packages/core/errors';
import type { Key } from '#packages/core/history/operation';
import type { Pair } from '#packages/core/history/pairs';
import type { ShippedChecker } from './checker.ts';
import { elements } from './effects.ts';
import { type CheckerKind, isListOrNil, mayRepeat } from './kind.ts';
import {
  accountsOf,
  type Missing,
  missingFrom,
  type QueueAccounts,
  type ValueAccount,
} from './objects/accounts.ts';
import { atFirst, isInitial, withInitial } from './objects/at-first.ts';
import { endOf, type Findings, ofKey, proven } from './objects/findings.ts';
import {
  type CheckedObject,
  checkObjects,
  type ObjectChecker,
  type ObjectsOptions,
} from './objects/judge.ts';
import { counted } from './observe.ts';

export interface TotalQueueOptions extends ObjectsOptions {
  /** The initial elements of each queue. Default: none. */
  readonly init?: readonly unknown[] | null;
  /**
   * At-least-once delivery: an element may be dequeued more often than it was enqueued. Default
   * false.
   */
  readonly mayRepeat?: boolean;
}

class TotalQueue implements ObjectChecker {
  readonly bytesPerLine = 350;
  readonly tally = {
    attempted: 0,
    acknowledged: 0,
    dequeued: 0,
    lost: 0,
    /** Acknowledged and missing, but possibly removed by an indeterminate dequeue or drain. */
    unaccounted: 0,
    /** Acknowledged and not dequeued, in a queue that was not found empty afterwards. */
    remaining: 0,
    /** Dequeued although the enqueue was not acknowledged. */
    recovered: 0,
    duplicated: 0,
    /** Redeliveries that `mayRepeat` allows. */
    repeated: 0,
    unexpected: 0,
  };

  readonly #first: readonly Pair[];
  readonly #mayRepeat: boolean;

  constructor({ init, mayRepeat = false }: TotalQueueOptions) {
    this.#first = (init ?? []).map((value) => atFirst('enqueue', value));
    this.#mayRepeat = mayRepeat;
  }

  judge({ key, operations, findings, budget }: CheckedObject): void {
    for (const pair of operations) checkOperation(pair);
    const accounts = accountsOf(withInitial(this.#first, operations), budget);
    for (const account of accounts.values) {
      budget.step();
      this.#count(account);
      this.#checkDeliveries(account, key, findings);
    }
    const { lost, unaccounted, remaining } = missingFrom(accounts, budget);
    this.tally.lost += lost.length;
    this.tally.unaccounted += unaccounted;
    this.tally.remaining += remaining;
    for (const one of lost) {
      findings.add('lost', () => lostValue(one, unaccounted, key, accounts));
    }
  }

  #count({ attempts, acknowledged, deliveries }: ValueAccount): void {
    const first = acknowledged.filter(isInitial).length;
    this.tally.attempted += attempts - first;
    this.tally.acknowledged += acknowledged.length - first;
    this.tally.dequeued += deliveries.length;
  }

  /** The nth dequeue of a value needs an nth enqueue that was invoked before it completed. */
  #checkDeliveries(account: ValueAccount, key: Key | undefined, findings: Findings): void {
    const { enqueues, acknowledged, deliveries } = account;
    let justified = 0;
    for (const delivery of deliveries) {
      const enqueue = enqueues[justified];
      if (enqueue !== undefined && enqueue.invoke.index < endOf(delivery)) {
        justified += 1;
      } else if (this.#mayRepeat && (enqueues[0]?.invoke.index ?? Infinity) < endOf(delivery)) {
        this.tally.repeated += 1;
      } else if (enqueue === undefined && enqueues.length > 0) {
        this.tally.duplicated += 1;
        findings.add('duplicated', () => duplicated(account, delivery, key));
      } else {
        this.tally.unexpected += 1;
        findings.add('unexpected', () => unexpected(account, delivery, key));
      }
    }
    this.tally.recovered += Math.max(0, justified - acknowledged.length);
  }

  whyInconclusive(): string | undefined {
    const { acknowledged, remaining, dequeued } = this.tally;
    if (acknowledged === 0 && dequeued === 0)
      return 'nothing was checked: no enqueue and no dequeue succeeded';
    if (remaining === 0) return undefined;
    return `${remaining} values were enqueued but never dequeued, and no later drain or empty dequeue completed: end the history with a drain`;
  }

  details() {
    return { ...this.tally };
  }
}

const show = ({ value }: ValueAccount): string => JSON.stringify(value) ?? 'nothing';

const lostValue = (
  { enqueue, emptied, account }: Missing,
  unaccounted: number,
  key: Key | undefined,
  { unknownTakes }: QueueAccounts,
) => {
  const others =
    unknownTakes.length === 0
      ? ''
      : ` ${unknownTakes.length} takes are indeterminate; they explain ${unaccounted} values that are missing, and not this many.`;
  return proven(
    `Value ${show(account)}${ofKey(key)} is lost: its enqueue was acknowledged, a ${emptied.invoke.f} that began afterwards left the queue empty, and it was never dequeued.${others}`,
    [enqueue, emptied],
    emptied,
  );
};

const duplicated = (account: ValueAccount, delivery: Pair, key: Key | undefined) =>
  proven(
    `Value ${show(account)}${ofKey(key)} was dequeued ${account.deliveries.length} times, but enqueued ${times(account.enqueues.length)}.`,
    [...account.enqueues, ...account.deliveries],
    delivery,
  );

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);

const unexpected = (account: ValueAccount, delivery: Pair, key: Key | undefined) => {
  const { enqueues, attempts } = account;
  const why =
    attempts === 0
      ? 'no process enqueued it'
      : enqueues.length === 0
        ? 'every enqueue of it had failed'
        : 'no enqueue of it had been invoked by then';
  return proven(
    `Value ${show(account)}${ofKey(key)} was dequeued, but ${why}.`,
    [...enqueues, delivery],
    delivery,
  );
};

function checkOperation({ invoke, completion }: Pair): void {
  const { f, value, index } = invoke;
  if (f === 'enqueue' && value !== undefined && value !== null) return;
  if (f === 'dequeue') return;
  const isList = completion?.type !== 'ok' || Array.isArray(completion.value);
  if (f === 'drain' && isList) return;
  if (f === 'take' && Number.isSafeInteger(value) && Number(value) > 0 && isList) return;
  throw new BadInput(
    `operation ${index}: ${f} ${JSON.stringify(f === 'drain' ? completion?.value : value) ?? 'without a value'} is not a total-queue operation. Allowed: enqueue of a value, dequeue (a value, or null for empty), take of a count (a list of so many at most), drain (the list of all that was left). Choose the model that fits the history.`,
  );
}

/**
 * Checks that every enqueued element is dequeued exactly once.
 *
 * `check` throws BadInput for operations other than `enqueue`, `dequeue`, `take` and `drain`.
 */
export const totalQueue = (options: TotalQueueOptions = {}): ShippedChecker => ({
  name: 'total-queue',
  summary: 'drained queues: every enqueued element is dequeued exactly once, and no other is',
  distinct: elements,
  observationIn: counted('dequeued', 'dequeued values checked'),
  check: (context) => checkObjects(context, new TotalQueue(options), options),
});

export const totalQueueKind: CheckerKind<Omit<TotalQueueOptions, 'memoryLimitBytes'>> = {
  name: 'total-queue',
  summary: 'drained queues: every enqueued element is dequeued exactly once, in any order',
  options: {
    init: {
      about: 'the initial content of each queue (default: empty)',
      allowed: 'a list of values, such as [1, 2]',
      accepts: isListOrNil,
    },
    mayRepeat,
  },
  create: totalQueue,
};
