/**
 * Adapts a workload to a native client, which receives the workload's operations instead of
 * key-value commands.
 */

import { isDeepStrictEqual } from 'node:util';
import { areDeliveries } from '#checkers/ack-queue/operations';
import { answersSteps, type PredicateStep } from '#checkers/predicate/steps';
import { type ReadResult, shapes } from '#checkers/watch/operations';
import type { Call } from '#packages/core/client/connection';
import type { Completion, Invocation } from '#packages/core/history/operation';
import { isNumeric } from '#packages/core/large-integers';
import { queueName } from './ack-queue/generator.ts';
import { consumerResults, logResults } from './log/results.ts';
import type { Op, Step, WorkloadName } from './operations.ts';
import type { Workload } from './workload.ts';

/** A write that no checker sees, and a read that shows whether it took effect. */
export interface Marker<Request> {
  write(value: number): Request;
  readonly read: Request;
  /** Only where keys are written once, so that each value has its own key: replaces `read`. */
  readOf?(value: number): Request;
  shows(result: unknown, value: number): boolean;
}

export interface NativeWorkload extends Workload<Invocation> {
  readonly options: Readonly<Record<string, unknown>>;
  /** The keys that exist from the start, such as a bank's accounts. */
  readonly keys: readonly string[];
  readonly marker: Marker<Invocation> | undefined;
  /** Describes what the client should have returned; undefined if `result` has the right shape. */
  expected(op: Invocation, result: unknown): string | undefined;
}

export interface Result {
  readonly expected: string;
  accepts(result: unknown, op: Invocation): boolean;
  /** If omitted, the workload's own `completion` interprets the result. */
  complete?(result: unknown, op: Invocation): Completion;
}

const ok = (value: unknown): Completion => ({ type: 'ok', value });

const any: Result = { expected: 'any value', accepts: () => true };
const ack: Result = { ...any, complete: (_, op) => ok(op.value) };
const boolean: Result = { expected: 'true or false', accepts: (v) => typeof v === 'boolean' };
const number: Result = { expected: 'a number', accepts: isNumeric };
/** Tokens are ordered and sent back, so a double must hold them. */
const token: Result = { ...number, accepts: (value) => Number.isFinite(value) };
const list: Result = { expected: 'an array', accepts: (value) => Array.isArray(value) };
const orNull = (result: Result): Result => ({
  expected: `${result.expected} or null`,
  accepts: (value, op) => value === null || result.accepts(value, op),
});
const numbers: Result = {
  expected: 'an object with a number for each key',
  accepts: (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.getPrototypeOf(value) === Object.prototype &&
    Object.values(value).every((one) => one === null || isNumeric(one)),
  complete: ok,
};
const steps: Result = {
  expected: 'the same steps, with the result of each read filled in',
  accepts(value, op) {
    const sent = op.value as readonly Step[];
    const isSame = (step: unknown, [f, key, written]: Step): boolean =>
      Array.isArray(step) &&
      step[0] === f &&
      step[1] === key &&
      (f === 'r' || isDeepStrictEqual(step[2], written));
    return (
      Array.isArray(value) &&
      value.length === sent.length &&
      sent.every((step, i) => isSame(value[i], step))
    );
  },
  complete: (result) => ok((result as readonly Step[]).map(([f, key, v]) => [f, key, v ?? null])),
};
const predicateSteps: Result = {
  expected:
    'the same steps, with an array of integers for each select and an integer for each count',
  accepts: (value, op) => answersSteps(value, op.value as readonly PredicateStep[]),
};
const queue = { enqueue: ack, dequeue: { ...any, complete: ok } };

const results: { readonly [Name in WorkloadName]: Readonly<Record<Op<Name>['f'], Result>> } = {
  register: { read: any, write: ack, cas: boolean },
  causal: { read: any, write: ack },
  'list-append': { txn: steps },
  'rw-register': { txn: steps },
  'multi-register': { txn: steps },
  'long-fork': { read: steps, write: steps },
  bank: {
    read: numbers,
    transfer: {
      ...boolean,
      complete: (isDone, { value }) =>
        isDone === true
          ? ok(value)
          : { type: 'fail', value, error: 'precondition: insufficient funds' },
    },
  },
  monotonic: { read: numbers, inc: number },
  set: {
    add: boolean,
    remove: boolean,
    contains: { ...boolean, complete: (isMember, op) => ok([op.value, isMember]) },
    read: orNull(list),
  },
  'set-full': { add: ack, read: orNull(list) },
  counter: { add: ack, read: orNull(number) },
  queue,
  'total-queue': { ...queue, take: list, drain: list },
  'ack-queue': {
    enqueue: ack,
    receive: {
      expected: 'an array of at most the requested number of [value, receipt] pairs',
      accepts: (value, op) => areDeliveries(value) && value.length <= Number(op.value),
    },
    ack,
    nack: ack,
  },
  log: logResults,
  'log-consumer': consumerResults,
  lock: { acquire: orNull(token), release: boolean, look: any },
  'unique-ids': {
    generate: {
      expected: 'a number or a string',
      accepts: (value) => isNumeric(value) || typeof value === 'string',
      complete: ok,
    },
  },
  consensus: { decide: number },
  watch: shapes,
  predicate: { query: predicateSteps, transact: predicateSteps },
};

/** No workload uses this key. */
const key = 'progress';

const shows = (result: unknown, value: number): boolean =>
  [result].flat(3).some((one) => one === value);

const keyed = (write: string, read: string, value: unknown = null): Marker<Invocation> => ({
  write: (written) => ({ f: write, key, value: written }),
  read: { f: read, key, value },
  shows,
});

const stepped = (f: Step[0], write: Invocation, read = write): Marker<Invocation> => ({
  write: (value) => ({ ...write, value: [[f, key, value]] }),
  read: { ...read, value: [['r', key, null]] },
  shows,
});

const markers: Readonly<Partial<Record<string, Marker<Invocation>>>> = {
  register: keyed('write', 'read'),
  causal: keyed('write', 'read'),
  'list-append': stepped('append', { f: 'txn' }),
  'rw-register': stepped('w', { f: 'txn' }),
  'multi-register': stepped('w', { f: 'txn', key }),
  'long-fork': stepped('w', { f: 'write' }, { f: 'read' }),
  set: keyed('add', 'read'),
  'set-full': keyed('add', 'read'),
  'total-queue': keyed('enqueue', 'drain'),
  log: keyed('send', 'poll', 0),
  'log-consumer': keyed('send', 'poll', 0),
  consensus: keyed('decide', 'decide', 0),
  watch: {
    write: (value) => ({ f: 'commit', value: { [key]: value } }),
    read: { f: 'read', value: { [key]: null } },
    shows: (result, value) => (result as ReadResult).values[key] === value,
  },
};

function fixedKeys(
  workload: Workload<unknown>,
  options: NativeWorkload['options'],
): readonly string[] {
  if (workload.name === 'ack-queue') {
    return Array.from({ length: Number(options['queues']) }, (_, i) => queueName(i));
  }
  if (workload.name !== 'bank' && workload.name !== 'monotonic') return [];
  return (workload.call(workload.probe) as Extract<Call, { f: 'read-many' }>).keys;
}

/** For a custom workload, its own `completion` receives whatever the client returns. */
export function nativeWorkload(
  workload: Workload<unknown>,
  options: Readonly<Record<string, unknown>>,
): NativeWorkload {
  const table: Partial<Record<string, Partial<Record<string, Result>>>> = results;
  const byF = table[workload.name] ?? {};
  return {
    ...(workload as Workload<Invocation>),
    options,
    keys: fixedKeys(workload, options),
    marker: markers[workload.name],
    // The history holds the same value, so the client gets a copy that it may modify.
    call: (op) => (typeof op.value === 'object' && op.value !== null ? structuredClone(op) : op),
    completion: (op, outcome) =>
      (outcome.kind === 'ok' ? byF[op.f]?.complete?.(outcome.result, op) : undefined) ??
      workload.completion(op, outcome),
    expected(op, result) {
      const rule = byF[op.f];
      return rule === undefined || rule.accepts(result, op) ? undefined : rule.expected;
    },
  };
}
