/** The operations of each shipped workload, and their results, as a native client sees them. */

import type { Delivery } from '#checkers/ack-queue/operations';
import type { PredicateStep } from '#checkers/predicate/steps';
import type {
  PollRequest,
  PollResult,
  ReadResult,
  Values,
  WriteResult,
} from '#checkers/watch/operations';

/**
 * An integer, or with the workload option `valueSize` a string of that length that begins with the
 * integer.
 */
export type Element = number | string;

/**
 * `r` reads a key: null in the request, the value in the result. `w` writes a register, `append`
 * appends to a list.
 */
export type Step<F extends string = 'r' | 'w' | 'append'> = readonly [
  f: F,
  key: string,
  value: unknown,
];

export interface Transfer {
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

export type LogMessage = readonly [offset: number, value: Element];

/** `abort` can only end a transaction. */
export type LogRequest =
  readonly [f: 'send', key: string, value: Element] | readonly [f: 'poll'] | readonly [f: 'abort'];

export type LogResponse =
  | readonly [f: 'send', key: string, message: LogMessage]
  | readonly [f: 'poll', messages: Readonly<Record<string, readonly LogMessage[]>>];

interface Keyed<F extends string, Value, Result> {
  readonly op: { readonly f: F; readonly key: string; readonly value: Value };
  readonly result: Result;
}

interface Unkeyed<F extends string, Value, Result> {
  readonly op: { readonly f: F; readonly value: Value };
  readonly result: Result;
}

type Steps<F extends string> = readonly Step<'r' | F>[];
type Numbers = Readonly<Record<string, number | null>>;

/** The result is ignored: returning is the acknowledgement. */
type Ack = ReturnType<() => void>;

type Register = Keyed<'read', null, unknown> | Keyed<'write', Element, Ack>;
type Queue = Keyed<'enqueue', Element, Ack> | Keyed<'dequeue', null, Element | null>;
type Log = Keyed<'send', Element, number> | Keyed<'poll', number, readonly LogMessage[]>;

/** `docs/clients.md` describes each operation. */
export interface Operations {
  register: Register | Keyed<'cas', readonly [from: Element | null, to: Element], boolean>;
  causal: Register;
  'list-append': Unkeyed<'txn', Steps<'append'>, readonly Step[]>;
  'rw-register': Unkeyed<'txn', Steps<'w'>, readonly Step[]>;
  'multi-register': Keyed<'txn', Steps<'w'>, readonly Step[]>;
  'long-fork': Unkeyed<'read' | 'write', Steps<'w'>, readonly Step[]>;
  bank: Unkeyed<'read', null, Numbers> | Unkeyed<'transfer', Transfer, boolean>;
  monotonic: Unkeyed<'read', null, Numbers> | Keyed<'inc', null, number>;
  set:
    | Keyed<'add' | 'remove' | 'contains', number, boolean>
    | Keyed<'read', null, readonly number[] | null>;
  'set-full': Keyed<'add', Element, Ack> | Keyed<'read', null, readonly Element[] | null>;
  counter: Keyed<'add', number, Ack> | Keyed<'read', null, number | null>;
  queue: Queue;
  'total-queue':
    | Queue
    | Keyed<'take', number, readonly Element[]>
    | Keyed<'drain', null, readonly Element[]>;
  'ack-queue':
    | Keyed<'enqueue', number, Ack>
    | Keyed<'receive', number, readonly Delivery[]>
    | Keyed<'ack' | 'nack', readonly Delivery[], Ack>;
  log: Log;
  /** The second client of `log`, for its options `consumers` and `transactions`. */
  'log-consumer':
    | Log
    | Unkeyed<'assign' | 'subscribe', readonly string[], Ack>
    | Unkeyed<'send' | 'poll' | 'txn', readonly LogRequest[], readonly LogResponse[]>;
  lock:
    | Keyed<'acquire', null, number | null>
    | Keyed<'release', number, boolean>
    | Keyed<'look', null, unknown>;
  'unique-ids': Unkeyed<'generate', null, number | string>;
  consensus: Keyed<'decide', number, number>;
  predicate: Unkeyed<'query' | 'transact', readonly PredicateStep[], readonly PredicateStep[]>;
  watch:
    | Unkeyed<'commit', Values, WriteResult>
    | Unkeyed<'read', Values, ReadResult>
    | Unkeyed<'poll', PollRequest, PollResult>;
}

export type WorkloadName = keyof Operations;
export type Op<Name extends WorkloadName> = Operations[Name]['op'];
export type OpResult<Name extends WorkloadName> = Operations[Name]['result'];
