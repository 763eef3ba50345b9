/**
 * The interface of a replicated-log algorithm: a pure state machine.
 *
 *     driver (node process or simulator)            algorithm (Raft, Multi-Paxos)
 *     ---------------------------------             -----------------------------
 *     tick, message, propose, read, durable  --->   step(input)
 *     perform in order                       <---   [effect, effect, ...]
 *
 * An algorithm has no clock, entropy, disk or socket. Time arrives with every input, the random
 * source at creation, and the completion of a write as the input `durable`. Safety requires that
 * state is durable before a message asserts it, so each `send` names the write that it must wait
 * for.
 */

import type { Configuration, NodeId } from '#packages/core/members';
import type { Limits, Timing } from '#packages/core/replica-settings';
import type { HasInternalLimits } from './limits.ts';

export type { Configuration, NodeId };

/** Chosen by the driver, unique within one incarnation of a node. */
export type RequestId = number;

/**
 * Seeded uniform integers. Structurally compatible with the harness's `Random`, so that algorithms
 * need not import it.
 */
export interface RandomSource {
  /** A uniform integer in [0, bound). */
  below(bound: number): number;
}

export type Input<Message, Command> =
  /** Sent every few milliseconds. In every input, `nowMs` is the node's monotonic clock. */
  | { readonly kind: 'tick'; readonly nowMs: number }
  | {
      readonly kind: 'message';
      readonly nowMs: number;
      readonly from: NodeId;
      readonly message: Message;
    }
  /**
   * Replicates a command. Ends in a `commit` with the same request or in `reject`, or never if the
   * leader is isolated.
   */
  | {
      readonly kind: 'propose';
      readonly nowMs: number;
      readonly request: RequestId;
      readonly command: Command;
    }
  /**
   * Requests `readReady` once the applied state can serve a linearizable read that was invoked
   * before now.
   */
  | { readonly kind: 'read'; readonly nowMs: number; readonly request: RequestId }
  /** All writes up to and including `sequence` are durable. Monotonic. */
  | { readonly kind: 'durable'; readonly nowMs: number; readonly sequence: number }
  /**
   * The state machine's state at `index`, whose commit has been emitted. The log up to there may be
   * discarded.
   */
  | {
      readonly kind: 'compact';
      readonly nowMs: number;
      readonly index: number;
      readonly state: unknown;
    }
  /** Changes the membership to `members`. Ends like a proposal, or in `changed`. */
  | {
      readonly kind: 'change';
      readonly nowMs: number;
      readonly request: RequestId;
      readonly members: readonly NodeId[];
    }
  /**
   * Transfers leadership to `to`, by default the most up-to-date follower. Ends in `transferred` or
   * `reject`.
   */
  | {
      readonly kind: 'transfer';
      readonly nowMs: number;
      readonly request: RequestId;
      readonly to?: NodeId;
    };

export type RejectReason =
  /** This node is not the leader. Definite failure. */
  | 'not-leader'
  /** The limit on uncommitted entries or pending reads is reached. Definite failure. */
  | 'overloaded'
  /**
   * The node lost leadership after appending the command, which may still commit. Indeterminate.
   */
  | 'lost-leadership'
  /** The read could not be confirmed. Definite failure, since reads have no effect. */
  | 'read-abandoned'
  /** A membership change or leadership transfer is in progress. Definite failure. */
  | 'change-under-way'
  /** A new member failed to catch up. Definite failure. */
  | 'not-caught-up'
  /** The target did not become leader in time, but still may. Indeterminate. */
  | 'transfer-timeout'
  /** The algorithm does not support the request. Definite failure. */
  | 'unsupported';

/**
 * The records start a new generation of the write-ahead log. Earlier records are deleted once these
 * are durable.
 * - `compacted`: the same state in less space. Written in the background without blocking other
 *   writes; a restart meanwhile recovers
 * the old records and those written after these.
 * - `installed`: new state, from another node's snapshot. Neither these records nor later ones are
 *   durable until all of these are.
 */
export type Supersedes = 'compacted' | 'installed';

/** The driver performs effects in order. */
export type Effect<Message, DurableRecord, Command> =
  /** Appends records to stable storage. `sequence` counts from 1 in each incarnation. */
  | {
      readonly kind: 'persist';
      readonly sequence: number;
      readonly records: readonly DurableRecord[];
      readonly supersedes?: Supersedes;
    }
  /**
   * Sends the message once all writes up to `afterDurable` are durable (0: at once). It may be
   * lost.
   */
  | {
      readonly kind: 'send';
      readonly to: NodeId;
      readonly message: Message;
      readonly afterDurable: number;
    }
  /**
   * The command at `index` is committed. Emitted in index order, once per incarnation, without gaps
   * except those that `restore` covers.
   */
  | {
      readonly kind: 'commit';
      readonly index: number;
      readonly term: number;
      /** Undefined for a no-op. */
      readonly command: Command | undefined;
      /** Set if the command was proposed by this incarnation of this node. */
      readonly request?: RequestId;
      /** Set for a configuration entry, which has no command. */
      readonly configuration?: Configuration;
    }
  /**
   * The state at `index`, which replaces the commits up to there. The first effect after a restart
   * from a snapshot.
   */
  | {
      readonly kind: 'restore';
      readonly index: number;
      readonly term: number;
      readonly state: unknown;
    }
  /**
   * The membership change is complete, and removed nodes may be shut down. For algorithms in which
   * this happens after the change commits; that `commit` then has no request.
   */
  | {
      readonly kind: 'changed';
      readonly request: RequestId;
      readonly members: readonly NodeId[];
    }
  /** The requested leadership transfer succeeded. */
  | { readonly kind: 'transferred'; readonly request: RequestId }
  /** All commits that this read must see have been emitted. Serve it from the applied state. */
  | { readonly kind: 'readReady'; readonly request: RequestId }
  | { readonly kind: 'reject'; readonly request: RequestId; readonly reason: RejectReason }
  | { readonly kind: 'trace'; readonly event: TraceEvent };

/**
 * A protocol event for traces and invariants, named by `ev`. The driver adds node, incarnation and
 * time.
 */
export interface TraceEvent {
  readonly ev: string;
  /** Raft's term or Paxos's ballot round. */
  readonly term?: number;
  readonly [detail: string]: unknown;
}

export interface Status {
  readonly role: 'leader' | 'candidate' | 'follower';
  /** Raft's term or Paxos's ballot round. */
  readonly term: number;
  /** The current leader, if this node knows it. */
  readonly leader: NodeId | undefined;
  readonly commitIndex: number;
  readonly lastIndex: number;
  /** The node's current configuration, committed or not. Omitted if the membership is static. */
  readonly configuration?: Configuration;
  /** The interval of a stepped node's ticks, until it sets a timer of its own. */
  readonly tickMs?: number | undefined;
}

export interface Algorithm<Message, DurableRecord, Command> {
  /**
   * Deterministic: the same sequence of inputs yields the same effects. Throws if an invariant is
   * broken.
   */
  step(input: Input<Message, Command>): readonly Effect<Message, DurableRecord, Command>[];
  status(): Status;
  /**
   * Until this time on the node's clock, or until another input arrives, ticks have no effect and a
   * driver may skip them.
   */
  quietUntilMs(): number;
  /** What the node needs in order to make progress, as noun phrases. Explains liveness failures. */
  waitingFor?(nowMs: number): readonly string[];
  /**
   * Followers serve reads themselves, at a read index from the leader. By default the leader serves
   * all reads.
   */
  readonly hasFollowerReads?: boolean;
  /**
   * Whether the algorithm needs a `compact` input now, although its log has not reached the size
   * limit.
   */
  isSnapshotDue?(): boolean;
}

export type { Limits, Timing };

export const defaultTiming: Timing = { heartbeatMs: 50, electionTimeoutMs: 300 };
export const defaultLimits: Limits = {
  maxBatchEntries: 256,
  maxInflight: 16,
  maxUncommitted: 4096,
  maxPendingReads: 4096,
};

export interface AlgorithmConfig extends HasInternalLimits {
  readonly self: NodeId;
  /**
   * The bootstrap configuration, in the same order on every node. A node that is not in it waits to
   * be added.
   */
  readonly members: readonly NodeId[];
  readonly timing: Timing;
  readonly limits: Limits;
  /** Whether to emit `trace` effects. Default: true. If false, the events are not even built. */
  readonly trace?: boolean;
  /**
   * Batches commands until the next tick, into one write and one message. For a driver that ticks
   * as soon as it has drained its input. Default: false.
   */
  readonly gathersCommands?: boolean;
}
