/**
 * The interface that faults act on. Real clusters and the simulator both implement it, and a fault
 * cannot tell them apart.
 */

import type { ErrorCode } from '#packages/core/error-code';
import type { CallGap } from '#packages/faulty-folder/model/calls';
import type { MessageFilters } from './message-filters.ts';
import type { Meters } from './meters.ts';

export type Node = string;

/**
 * The parts of a node besides its links and processes. `disk` is its I/O while it runs; `files` is
 * its stored data while it is down.
 */
export type NodePart = 'processor' | 'clock' | 'disk' | 'files';

/**
 * `hold`: bytes are buffered and delivered on heal. `drop`: bytes are discarded, and connections
 * break on heal. `refuse`: connections are closed and refused.
 */
export type CutStyle = 'hold' | 'drop' | 'refuse';

/** One direction between two nodes. */
export interface Link {
  readonly from: Node;
  readonly to: Node;
}

/**
 * The degradation of a link; an omitted field means none. The qualities of several owners combine.
 */
export interface LinkQuality {
  /** Added to every message, in ms. */
  readonly latencyMs?: number;
  /** The maximum of a uniformly distributed extra delay, in ms. */
  readonly jitterMs?: number;
  /** The probability that a message is lost. Over TCP, the link stalls as for a retransmission. */
  readonly loss?: number;
  /** The probability that a message is duplicated. */
  readonly duplicates?: number;
  /** The probability that a message is overtaken by later ones. */
  readonly reordered?: number;
  readonly bytesPerSecond?: number;
  /** Bytes arrive in chunks of this size. */
  readonly sliceBytes?: number;
}

/** Connections whose data is being withheld. */
export interface HeldConnections {
  /** The link of each held direction of a connection. */
  readonly links: readonly Link[];
  /** The bytes that have been kept waiting so far. */
  heldBytes(): number;
}

/**
 * What happens to unsynced writes: a process crash keeps them, and a power loss loses or tears
 * them.
 */
export type Unsynced = 'kept' | 'lost' | 'torn';

/** A fault of a running node's disk, active until it is released. */
export type DiskTrouble =
  /** `once`: only the next call fails. `only`: writes succeed. */
  | {
      readonly kind: 'error';
      readonly code: 'EIO' | 'ENOSPC';
      readonly once: boolean;
      readonly only?: 'fsync';
    }
  | { readonly kind: 'slow'; readonly fsyncMs: number };

/** The calls to a node's disk that faults have affected since the start of the run. */
export interface DiskEffects {
  readonly failed: number;
  readonly delayed: number;
}

/** Corruption of a stopped node's files. The world derives the offsets from `seed`. */
export type DiskDamage = {
  /**
   * A glob pattern for the files to choose from, relative to the data folder; without a slash it
   * matches names at any depth.
   */
  readonly files?: string;
} /** Flips bits in `sectors` sectors of the log. */ & (
  | { readonly kind: 'bit-rot'; readonly sectors: number; readonly seed: number }
  /** Removes the last `bytes` bytes of the log. */
  | { readonly kind: 'truncated'; readonly bytes: number }
  /** Overwrites one sector with another. */
  | { readonly kind: 'misdirected'; readonly seed: number }
  | { readonly kind: 'wiped' }
);

export interface ClockChange {
  /** A jump, in ms. A negative offset moves the clock back. */
  readonly offsetMs?: number;
  /** Seconds of the node's clock per true second; 1 is normal. */
  readonly rate?: number;
}

/**
 * The environment or the system does not support a change. The fault is recorded as skipped, with
 * this message as the reason.
 */
export class Unavailable extends Error {
  override readonly name = 'Unavailable';
}

/**
 * The cluster did not confirm a request, which may still take effect. The fault is recorded as
 * aborted.
 */
export class Unconfirmed extends Unavailable {}

/**
 * Every change has an owner, one injection of one fault, and only that owner undoes it. Overlapping
 * faults therefore heal independently: a link works again once no fault cuts it. Every method is
 * idempotent, and resolves once the change is verified, with evidence for the history, such as the
 * toxics as read back. Otherwise it rejects, with `Unavailable` if the change is unsupported.
 */
export interface World {
  /** The members of the latest confirmed configuration, whether running or not. */
  readonly nodes: readonly Node[];
  /**
   * The nodes that claim leadership, highest term first; a deposed leader may be among them.
   * Queries the nodes directly, bypassing partitions.
   */
  leaders(): Promise<readonly Node[]>;
  /**
   * The same from the latest status requests, without sending any. For triggered and overlapping
   * faults, which must not wait.
   */
  lastLeaders?(): readonly Node[];
  /** In a system with several primaries: the shard of a node that `leaders` returned. */
  shardOf?(node: Node): string | undefined;
  /**
   * Running nodes that have not rejoined the cluster since their last start. If omitted, there are
   * none.
   */
  notJoined?(): Promise<readonly Node[]>;
  /**
   * Whether a node that survived a disk error must be restarted to recover. If undefined, none
   * must.
   */
  readonly needsRestart?: ((node: Node) => Promise<boolean>) | undefined;
  /** Running nodes that did not respond when `leaders` last asked them. If omitted, all do. */
  unresponsive?(): readonly Node[];
  /** Nanoseconds since the start of the run. */
  nowNs(): number;
  /**
   * Set if a bandwidth limit applies to each connection instead of the whole link, as with
   * Shopify's Toxiproxy.
   */
  readonly limitsEachConnection?: boolean | undefined;
  readonly links: {
    cut(owner: string, links: readonly Link[], style: CutStyle): Promise<unknown>;
    /** Replaces the owner's earlier quality on these links. */
    degrade(owner: string, links: readonly Link[], quality: LinkQuality): Promise<unknown>;
    /** Resets the connections on these links once. Nodes may reconnect immediately. */
    reset(links: readonly Link[]): Promise<unknown>;
    /**
     * Withholds what the established connections carry over these links, while newer connections
     * pass. With `choose`, only the connection at the index that it returns. Omitted if the network
     * cannot tell connections apart.
     */
    readonly hold?:
      | ((
          owner: string,
          links: readonly Link[],
          choose?: (count: number) => number,
        ) => HeldConnections)
      | undefined;
    /** Drops or holds one type of message. Omitted if the network carries only bytes. */
    readonly filter?: MessageFilters['add'] | undefined;
    /** Undoes what `owner` cut, degraded, held and filtered. */
    heal(owner: string): Promise<void>;
  };
  /** The connections from clients to nodes, which are separate from the links between nodes. */
  readonly clients: {
    cut(owner: string, nodes: readonly Node[], style: CutStyle): Promise<unknown>;
    heal(owner: string): Promise<void>;
  };
  readonly processes: {
    /**
     * Sends SIGKILL and resolves once the process is gone. It stays down until the owner releases
     * it. `unsynced` defaults to `kept`.
     */
    kill(owner: string, node: Node, unsynced?: Unsynced): Promise<unknown>;
    /**
     * Like `kill`, but sends SIGTERM first, and SIGKILL only if the node still runs after
     * `graceMs`. Resolves with how it ended. Omitted if nodes cannot be restarted.
     */
    readonly terminate?:
      | ((owner: string, node: Node, graceMs: number) => Promise<string>)
      | undefined;
    /** Sends SIGSTOP and resolves once the process is observed to be stopped. */
    pause(owner: string, node: Node): Promise<unknown>;
    /**
     * Restarts or resumes the owner's nodes, unless another fault still holds them. Resolves once
     * restarted nodes are ready.
     */
    release(owner: string): Promise<void>;
  };
  /**
   * The clocks behind timers and leases. A change survives restarts of the node. A built-in node
   * has one clock, which is nominally monotonic but can be made to jump. For an external program,
   * an offset moves only the wall clock, and a rate applies to both the wall clock and the
   * monotonic clock.
   */
  readonly clocks: {
    /** Resolves with the offset and the rate that were measured afterwards. */
    adjust(owner: string, node: Node, change: ClockChange): Promise<ClockReading>;
    /** Restores the rate. An offset stays, as it would on a monotonic clock. */
    release(owner: string): Promise<void>;
  };
  readonly disks: {
    /**
     * On real nodes: reports each later operation of this kind, until the returned function is
     * called.
     */
    watch?(operation: 'write' | 'fsync' | 'rename', listener: (node: Node) => void): () => void;
    /**
     * On real nodes: reports each later disk call before it is executed, and stalls the disk at
     * `stop`. Undefined if calls are not visible.
     */
    watchCalls?(
      node: Node,
      listener: (gap: CallGap) => void,
      stop?: CallGap,
    ): (() => void) | undefined;
    trouble(owner: string, node: Node, trouble: DiskTrouble): Promise<unknown>;
    /**
     * Why this node cannot be corrupted, at all or with `damage`; undefined if no reason is known.
     * Call it before killing the node.
     */
    refusal(node: Node, damage?: DiskDamage): string | undefined;
    /**
     * Corrupts the files of a stopped node, and rejects if it runs. Resolves with a description for
     * the history: `FILE: what`, if a file was chosen.
     */
    damage(node: Node, damage: DiskDamage): Promise<unknown>;
    /**
     * Whether `damage` chooses among a node's files, and so obeys a pattern. If omitted, a node has
     * one log.
     */
    readonly choosesFiles?: boolean;
    /**
     * Makes what the nodes have written so far durable, so that a power loss does not reach back
     * before now. If omitted, it does.
     */
    settle?(): Promise<void>;
    /** The calls that faults have affected so far. Omitted or undefined if they are not counted. */
    effects?(node: Node): Promise<DiskEffects | undefined>;
    release(owner: string): Promise<void>;
  };
  /** The evidence that faults reach their objects. */
  readonly meters?: Meters | undefined;
  /** Byzantine faults. Omitted if the system tolerates none. */
  readonly lies?: Lies | undefined;
  /** Administrative requests. Omitted if the cluster supports none. */
  readonly operator?: Operator | undefined;
}

/** Controls the Byzantine behaviours ("lies") of nodes. */
export interface Lies {
  /** The names of the behaviours. */
  readonly kinds: readonly string[];
  /** The nodes that have been Byzantine in this run. */
  readonly liars: readonly Node[];
  /**
   * Why the node must not become Byzantine; undefined if it may. Earlier Byzantine nodes count
   * towards the threshold for the whole run.
   */
  refusal(node: Node): string | undefined;
  /** Enables these behaviours. On a node that is down, they apply from its next start. */
  tell(owner: string, node: Node, lies: readonly string[]): Promise<void>;
  /** How often each behaviour has occurred on the node so far. */
  told(node: Node): Promise<Readonly<Record<string, number>>>;
  release(owner: string): Promise<void>;
}

/** The cluster's response to an administrative request. */
export type Said =
  | { readonly kind: 'confirmed' }
  /** Refused or timed out. The request may still take effect. */
  | { readonly kind: 'unconfirmed'; readonly why: string; readonly code?: ErrorCode };

/**
 * Maps the current members to the desired ones, or to undefined if there is nothing left to change.
 */
export type Change = (members: readonly Node[]) => readonly Node[] | undefined;

export interface RequestOptions {
  /** For a transfer, removal or demotion: a request that failed is not repeated. */
  readonly once?: boolean | undefined;
  /** For a membership change: is unavailable unless the members agree on the earlier ones. */
  readonly ifAgreed?: boolean | undefined;
  /**
   * For a removal: the node will be stopped for good, so every remaining member must confirm the
   * change, and not only a majority.
   */
  readonly decommission?: boolean | undefined;
  /** Does not wait for earlier requests. Only for systems with an adapter. */
  readonly overlap?: boolean | undefined;
}

/** Stops and starts a node. In between, the heal of no other fault restarts it. */
export interface NodeSwitch {
  stop(): Promise<unknown>;
  start(): Promise<void>;
}

/**
 * Administrative requests to the cluster. They are sent one at a time, and each is retried for a
 * few seconds until it is confirmed.
 */
export interface Operator {
  /**
   * Starts a node with a new name, without making it a member. Rejects with `Unavailable` if no
   * spare is left.
   */
  startSpare(): Promise<Node>;
  /** Changes the membership. `change` is evaluated before every attempt. */
  changeMembers(change: Change, options?: RequestOptions): Promise<Said>;
  /** Like `changeMembers`, but the nodes that leave become learners. */
  demote?(change: Change, options?: RequestOptions): Promise<Said>;
  /**
   * Makes the `removal` unless the node has left, and waits until every member has confirmed it.
   * It then stops the node and deletes its data. The node starts again when it is restored.
   */
  erase?(node: Node, removal: Change, process: NodeSwitch, options?: RequestOptions): Promise<Said>;
  /** The demoted and removed nodes that can become members again, the last to leave first. */
  restorable?(): readonly Node[];
  /** Whether the node was asked to leave, with any outcome, and no return is confirmed. */
  mayHaveLeft?(node: Node): boolean;
  /**
   * Transfers leadership to `to`, or to a node that the cluster chooses. `from` and `successor`
   * are the old and the new leader, if they were observed.
   */
  handOver(
    to?: Node,
    options?: RequestOptions,
  ): Promise<Said & { readonly from?: Node; readonly successor?: Node }>;
  /**
   * Requests a transfer to this node without waiting for other requests, repeatedly until it is
   * confirmed, and once more after the signal is aborted.
   */
  handOverConcurrently?(to: Node, signal: AbortSignal): Promise<Said>;
  /**
   * Sets the system options for the node's next start. By default the system chooses them, and an
   * upgraded node returns to its original ones. Resolves with the difference. Rejects with
   * `Unavailable` if the system has no other options.
   */
  reconfigure(node: Node, options?: Readonly<Record<string, unknown>>): Promise<unknown>;
  /**
   * Resolves with the leader as soon as it uses a configuration that no majority knows yet, or with
   * undefined if the signal is aborted first.
   */
  changing(signal: AbortSignal): Promise<Node | undefined>;
  /**
   * Resolves once no membership change is in progress, or after a few seconds. An unconfirmed
   * change may still be committed.
   */
  settled(): Promise<void>;
  /** From `ms` after this call on, no request waits for its confirmation any longer. */
  giveUpAfter?(ms: number): void;
  /**
   * The voters as each member reports them, if it does. Adopts a change that has committed late.
   */
  memberViews?(): Promise<Readonly<Record<Node, readonly Node[]>>>;
  /** The new nodes whose last attempt to join ended in an exit, each with its last log line. */
  failedJoins?(): readonly { readonly node: Node; readonly line: string }[];
  /** Omitted if the system has no maintenance operations. */
  readonly maintenance?: Maintenance | undefined;
}

/**
 * The maintenance operations of a system, such as compaction. They may run concurrently with any
 * other request.
 */
export interface Maintenance {
  readonly operations: readonly string[];
  /**
   * Performs one on a node, once. Never rejects, and returns at once when the signal is aborted.
   */
  run(
    node: Node,
    operation: string,
    signal?: AbortSignal,
  ): Promise<
    { readonly kind: 'confirmed'; readonly evidence: string } | Exclude<Said, { kind: 'confirmed' }>
  >;
}

export interface ClockReading {
  readonly offsetMs: number;
  readonly rate: number;
  /**
   * Why the values are the requested rather than measured ones: the node is down, paused or slow to
   * respond.
   */
  readonly unmeasured?: string;
  /** Why the mechanism itself may stall the program. Liveness failures are then inconclusive. */
  readonly caveat?: string;
}
