/**
 * A workload: a generator of operations, their translation into requests, and the checkers of the
 * resulting history.
 */

import type { z } from 'zod';
import type { Checker } from '#checkers/checker';
import type { Scope } from '#checkers/consistency';
import type { Call, Outcome } from '#packages/core/client/connection';
import type { Generator } from '#packages/core/generator/generator';
import type { Rebinding } from '#packages/core/generator/script';
import type {
  Completion,
  History,
  Invocation,
  Key,
  Operation,
} from '#packages/core/history/operation';
import type { Random } from '#packages/core/random/random';

export interface WorkloadSettings {
  /** Client threads. */
  readonly concurrency: number;
  readonly nodes: readonly string[];
  /** How many nodes have a client, if regions decide that. */
  readonly nodesWithClients?: number | undefined;
  /**
   * The guarantee to check, by the names of `checkers/consistency.ts`. Default: the workload's
   * strongest.
   */
  readonly consistencyModels?: readonly string[] | undefined;
}

/** How every key that the run used is read on every node, after the final operations. */
export interface FinalReads {
  /** The operation that reads a key. */
  read(key: Key): Invocation;
  /**
   * The keys whose latest reads lack a write. They are read again until they converge. Default:
   * none.
   */
  missing?(history: History): readonly Key[];
  /**
   * Whether the guarantee allows stale reads. Replicas then have the whole recovery timeout to
   * converge.
   */
  readonly mayBeStale?: boolean;
  /** How long a correct system may refuse such a read, as it does an acquire during a lease. */
  readonly blockedMs?: number | undefined;
}

/**
 * What a client runs after a final operation has completed, `elapsedMs` into the final phase.
 * Undefined: the next final operation.
 */
export type FollowUp = (
  invoked: Invocation,
  completed: Operation,
  elapsedMs: number,
) => { readonly op: Invocation; readonly afterMs: number } | undefined;

/** `Request` is what `call` sends to the system: a key-value command by default. */
export interface Workload<Request = Call> {
  readonly name: string;
  /** The property under test, in one sentence for the report. */
  readonly claim: string;
  /** May be infinite: the run limits its duration and rate. */
  readonly generator: Generator;
  /**
   * Needed if operations carry data from earlier responses that the checkers rely on. Otherwise a
   * shrunk test can fail on a correct system.
   */
  rebinding?(): Rebinding;
  /**
   * Requests that every client thread sends once before the workload. They are not recorded, and
   * each must succeed.
   */
  readonly setup?: readonly Request[];
  /** The quiet period between healing the last fault and the final operations. Default 0. */
  readonly restMs?: number;
  /**
   * A harmless operation that succeeds on any healthy cluster. Its success shows that a client is
   * served again.
   */
  readonly probe: Invocation;
  /**
   * The functions of the writes that a healthy system accepts twice, an unconditional one first.
   * After the final reads, some are sent again to show that the system still accepts writes.
   */
  readonly repeatableWrites?: readonly string[];
  /**
   * Runs once per client thread after all faults are healed, for example final reads of what the
   * history touched.
   */
  finalOperations?(history: History): readonly Invocation[];
  /** For final operations that take several requests, such as reading a log to its end. */
  finalFollowUp?(history: History): FollowUp;
  /** If omitted, only the final operations are run. */
  readonly finalReads?: FinalReads;
  /** Translates an operation into a request. */
  call(op: Invocation): Request;
  /**
   * Interprets the outcome of a request. A cas whose precondition failed is a `fail`, and so must
   * be an indeterminate read.
   */
  completion(op: Invocation, outcome: Outcome): Completion;
  /** The checkers of `claim`. Those of every run, such as `stats`, are added to them. */
  readonly checkers: readonly Checker[];
}

/** The range of an integer option, which hunts sample on a logarithmic scale. */
export interface Magnitude {
  readonly min: number;
  readonly max: number;
  /**
   * What grows with it, so that hunts can bound the cost of a test: the `keys` that every client
   * reads at the end, the size of each `request`, or the `lifetime` of a key. If omitted, nothing
   * does.
   */
  readonly scales?: 'keys' | 'request' | 'lifetime';
}

/** What limits the ways in which a hunt may vary a workload. */
export interface WorkloadTraits {
  /** One request stores or reads all values of a key. */
  readonly hasCollections?: boolean;
  /** Each written value is delivered to about half of the clients. */
  readonly fansOut?: boolean;
  /** A connection may hold a lock, a position or a delivery, so it must stay open. */
  readonly hasStatefulConnections?: boolean;
  /** Every client keeps reading every key, so the cost grows with their product. */
  readonly pollsAllKeys?: boolean;
  /** Each key is a register, and `activeKeys` and `operationsPerKey` set the contention. */
  readonly hasRegisters?: boolean;
  /**
   * Under its `fixedMix` all threads have the same role, and hundreds of concurrent operations can
   * be checked. A comparison then adds clients during an outage.
   */
  readonly allowsSpareClients?: boolean;
}

export interface WorkloadKind<Options = unknown, Request = Call> {
  readonly name: string;
  /** One line for `dissent list`. */
  readonly summary: string;
  readonly options: z.ZodType<Options>;
  create(options: Options, settings: WorkloadSettings): Workload<Request>;
  /**
   * The scope of the consistency models that apply, and in `needs` the weakest model under which
   * the checkers are sound (default: any). If omitted, a shipped workload needs `linearizable`, and
   * a custom one receives the guarantee unchanged.
   */
  readonly consistency?: { readonly scope: Scope; readonly needs?: string };
  /**
   * Whether it has no translation into key-value commands, so that only systems with a native
   * client for it run it.
   */
  readonly needsNativeClient?: boolean;
  /**
   * Options whose operations need a second native client. With them, `create` names the workload
   * after that client.
   */
  readonly extension?: {
    readonly client: string;
    isUsed(options: Options): boolean;
    /** The options for the client's smoke test. */
    readonly example: Readonly<Record<string, unknown>>;
  };
  /**
   * Generates options for a random test of a system with these native clients. If omitted, the
   * defaults are used.
   */
  draw?(random: Random, nativeClients?: readonly string[]): Readonly<Record<string, unknown>>;
  /** The sizes, counts, offsets and lifetimes among its options, for hunts of external systems. */
  readonly magnitudes?: Readonly<Record<string, Magnitude>>;
  readonly traits?: WorkloadTraits;
  /**
   * Option overrides for a client that supports only some requests. If omitted, the client must
   * support all that the workload sends.
   */
  fitted?(options: Options, serves: (call: Call) => boolean): Readonly<Record<string, unknown>>;
  /**
   * Options under which the mix of operations does not depend on response times. A comparison uses
   * them.
   */
  readonly fixedMix?: Readonly<Record<string, unknown>>;
  /**
   * Half of all random tests choose among the workloads that detect the most, with this weight. If
   * omitted, it is not among them.
   */
  readonly sharpness?: number;
}
