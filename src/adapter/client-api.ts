/** The client side of an adapter, as `dissent/system` exports it. */

import type { Address } from '#packages/core/address';
import { withoutStack } from '#packages/core/errors';
import type { Invocation } from '#packages/core/history/operation';
import type { TxnStep } from '#packages/core/kv/command';
import type {
  Element,
  LogMessage,
  LogRequest,
  LogResponse,
  Op,
  OpResult,
  Step,
  Transfer,
  WorkloadName,
} from '#workloads/operations';
import type { At, Options } from './system.ts';

export type {
  Element,
  LogMessage,
  LogRequest,
  LogResponse,
  Op,
  OpResult,
  Step,
  Transfer,
  TxnStep,
  WorkloadName,
};

/** A client of a system that numbers its states, as etcd's revisions do. */
export interface Revisioned {
  /**
   * The revision in the latest response, read after each successful operation. It must be at least
   * every revision that any client had received before that operation began. Return undefined if
   * the system does not promise that, as for a read from a stale replica.
   */
  revision?(): number | undefined;
}

/**
 * A key-value client: keys are strings and values are JSON. Omit what the system lacks, and Dissent
 * emulates it with `update`, or with `read` and `cas`. Any exception other than `refused()` and
 * `aborted()` makes the operation indeterminate.
 */
export interface Client extends Revisioned {
  /** Returns the value, or null or undefined if the key has none. */
  read?(key: string): Promise<unknown>;
  write?(key: string, value: unknown): Promise<unknown>;
  /** Removes the key, if it exists. It is never emulated. */
  delete?(key: string): Promise<unknown>;
  /**
   * Compare-and-set: returns whether the value was `from` (null for a missing key) and is now `to`.
   */
  cas?(key: string, from: unknown, to: unknown): Promise<boolean>;
  /**
   * An atomic transaction. Returns the steps, with the value read in place of the null in each
   * `['r', key, null]`.
   */
  txn?(steps: readonly TxnStep[]): Promise<readonly TxnStep[] | null>;
  /**
   * An atomic read-modify-write, which suffices for every workload. Reads the keys, passes their
   * values (null if missing) to `change`, and writes the result if none of them has changed
   * meanwhile; otherwise it starts again. `change` returns the keys to write, with null to delete
   * one.
   */
  update?(
    keys: readonly string[],
    change: (values: readonly unknown[]) => readonly (readonly [key: string, value: unknown])[],
  ): Promise<unknown>;
  /** Appends to a list and returns its new length. */
  append?(key: string, value: unknown): Promise<number>;
  /** Proposes a value for a write-once key, and returns the value that is chosen for it. */
  decide?(key: string, value: unknown): Promise<unknown>;
  /** Adds to a number and returns the sum. */
  add?(key: string, delta: number): Promise<number>;
  /**
   * Acquires a lock. Returns a fencing token higher than all earlier ones, or null if the lock is
   * held. Each acquire has a new `owner`, and `leaseMs` is the option of the workload `lock`.
   */
  acquire?(
    key: string,
    terms?: { readonly owner: string; readonly leaseMs?: number | undefined },
  ): Promise<number | null>;
  /** Releases a lock. Returns whether it was held with this token, which `owner` was granted. */
  release?(key: string, token: number, terms?: { readonly owner: string }): Promise<boolean>;
  /**
   * A short excerpt of the latest raw response, read after each successful operation. Witnesses
   * show it.
   */
  lastResponse?(): string | undefined;
  /** Called once, also after a call that timed out. */
  close?(): unknown;
}

/** What a native client knows about the run. */
export interface Run {
  readonly workload: string;
  /**
   * Unique to the run and a valid SQL identifier, such as `dissent_3fa85f64`. Use it as the table
   * name or key prefix.
   */
  readonly prefix: string;
  /** The workload's options, with defaults filled in. */
  readonly options: Readonly<Record<string, unknown>>;
  /**
   * The keys that `setup` must create: the accounts of `bank`, the counters of `monotonic`, the
   * queues of `ack-queue`.
   */
  readonly keys: readonly string[];
  /** Whether the cluster was already running, and outlives the run. */
  readonly external: boolean;
  /** Where clients reach a node, for protocols in which one client talks to several. */
  address(node: string): Address;
}

/**
 * A client that executes a workload's operations itself. Any exception other than `refused()` and
 * `aborted()` is indeterminate.
 */
export interface NativeClient<Operation = Invocation, Result = unknown> extends Revisioned {
  /**
   * Creates tables, streams and initial data. Called once per run, on a client of its own, at the
   * leader if there is one.
   */
  setup?(): unknown;
  invoke(op: Operation): Promise<Result>;
  /** Removes what `setup` created. Called once, after the final reads. */
  teardown?(): unknown;
  /** Called once for every client, even while an operation is pending. */
  close?(): unknown;
}

/**
 * The native client of one or several shipped workloads:
 * `WorkloadClient<'list-append' | 'rw-register'>`.
 */
export type WorkloadClient<Name extends WorkloadName> = NativeClient<Op<Name>, OpResult<Name>>;

/**
 * Opens a connection to `address`, which leads to the node `at`. If it throws, nothing was sent.
 */
export type Connect<Connected> = (
  address: Address,
  at: At,
  run: Run,
) => Connected | Promise<Connected>;

/**
 * Native clients by workload name. For a custom workload, declare the function as
 * `Connect<NativeClient>`.
 */
export type Clients = {
  readonly [Name in WorkloadName]?: Connect<NativeClient<Op<Name>>>;
} & { readonly [custom: string]: unknown };

/**
 * A client in any language, which exchanges JSON lines on stdin and stdout; see
 * docs/clients.md#client-programs.
 */
export interface ClientProgram {
  /**
   * The command of one client of the node `at`, to which `address` leads. It runs in the adapter's
   * folder.
   */
  command(address: Address, at: At, run: Run): readonly string[];
  /**
   * The methods of `Client` that it serves, and whether it wants `setup` and `teardown`. Default:
   * `read` and `write`, or none with `workloads`.
   */
  readonly operations?: readonly string[];
  /** The workloads whose native operations it executes. */
  readonly workloads?: readonly string[];
}

/** `host:port`, a URL, or an address. */
export type Endpoint = string | Address;

/**
 * The fields of a `System` that concern its clients. It needs `clients`, `connect` or both, or else
 * `clientProgram`.
 */
export interface ClientSide {
  readonly clients?: Clients;
  readonly clientProgram?: ClientProgram;
  /** The operations that are sent only to a node for which `leads` holds: all, or all but reads. */
  readonly leaderOnly?: 'writes' | 'all';
  /** The key-value client, for workloads without a native one. If it throws, nothing was sent. */
  connect?(address: Address, at: At): Client | Promise<Client>;
  /**
   * The client addresses of a cluster that is already running, one per node. A function may return
   * none for some options; Dissent then starts nodes with `command`.
   */
  readonly endpoints?:
    | readonly Endpoint[]
    | ((options: Options) => readonly Endpoint[] | undefined);
}

class Refused extends Error {
  override readonly name = 'Refused';
  /** The node to try instead. */
  readonly node: string | undefined;

  constructor(reason: string, node?: string) {
    super(reason);
    this.node = node;
  }
}

class Aborted extends Error {
  override readonly name = 'Aborted';
}

/**
 * Thrown by a client if this node did not execute the request and never will. Dissent sends it
 * again, to `node` if one is given. Never use it for a timeout or a broken connection.
 */
export const refused = (reason: string, node?: string): Error =>
  withoutStack(() => new Refused(reason, node));

/**
 * Thrown by a client if the system rejected the operation or rolled it back. It is recorded as
 * `fail` and never retried.
 */
export const aborted = (reason: string): Error => new Aborted(reason);

/**
 * Thrown by a client if the system does not permit the request, for example to this user. It ends
 * the run with the reason.
 */
export const denied = (reason: string): Error =>
  Object.assign(new Error(reason), { name: 'NotServed' });

// By name, because an adapter may import these from another copy of this package.
/** Whether `refused` created the error. */
export const isRefusal = (error: unknown): error is Refused =>
  error instanceof Error && error.name === 'Refused';

/** Whether `aborted` created the error. */
export const isAborted = (error: unknown): error is Error & { readonly name: 'Aborted' } =>
  error instanceof Error && error.name === 'Aborted';
