/** The state of a PBFT replica, and shared helpers. */

import type { AlgorithmConfig, NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import type { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type { Signatures } from '../../../src/builtin/consensus/signatures.ts';
import type {
  OutgoingSnapshots,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type {
  Batch,
  Call,
  Checkpoint,
  Commit,
  NewView,
  PbftMessage,
  PbftRecord,
  PrePrepare,
  Prepare,
  Prepared,
  Snapshot,
  ViewChange,
} from './messages.ts';
import type { PbftOptions } from './options.ts';
import { primaryOf } from './quorums.ts';
import { signedBy, type Unsigned } from './statements.ts';

/** The replicated service. PBFT feeds it ordered requests and compares its state at checkpoints. */
export interface Application {
  /** How many requests have changed it. */
  readonly lastIndex: number;
  execute(view: number, batch: Batch): void;
  /** Whether the request was already executed or is obsolete. */
  isOver(call: Call): boolean;
  /** JSON that is identical on all replicas that have executed the same requests. */
  snapshot(): unknown;
  restore(state: unknown): void;
}

/** The message log for one sequence number. */
export interface Slot {
  /** The accepted pre-prepare of the highest view. */
  accepted?: PrePrepare;
  /**
   * Persisted pre-prepares by digest, newest last. Their batches are retained, because another
   * replica may present a prepared certificate for any of them in a later view.
   */
  readonly orders: Map<string, PrePrepare>;
  /** Each replica's last vote in its highest view. */
  readonly prepares: Map<NodeId, Prepare>;
  readonly commits: Map<NodeId, Commit>;
  /**
   * The prepared certificate of the highest view. View changes need it until a stable checkpoint
   * covers it.
   */
  prepared?: Prepared;
  /** The commit certificate, which is final. */
  committed?: { readonly digest: string; readonly commits: readonly Commit[] };
}

/** A request that was received but not yet executed. */
export interface Pending {
  readonly call: Call;
  readonly sinceMs: number;
  /** The view in which it was assigned a sequence number. */
  orderedIn: number;
}

/** A peer's last reported progress, and when the current view was last sent to it. */
export interface PeerProgress {
  readonly executed: number;
  readonly helpedMs: number;
}

/** An incoming state transfer. */
export interface Transfer {
  readonly from: NodeId;
  readonly sinceMs: number;
  /** When the last chunk came. */
  readonly atMs: number;
}

export interface Pbft {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly peers: readonly NodeId[];
  /** The paper's f, and the quorum size. */
  readonly faulty: number;
  readonly quorum: number;
  readonly config: AlgorithmConfig;
  readonly options: PbftOptions;
  readonly keys: Signatures;
  readonly application: Application;
  readonly out: Outbox<PbftMessage, PbftRecord, unknown>;
  readonly trace: TraceSink;
  nowMs: number;
  view: number;
  /** False during the view change to `view`. */
  isActive: boolean;
  /** The pending write that records the start of the view, or infinity once it is durable. */
  viewSequence: number;
  /** Retained for replicas that missed it. */
  newView: NewView | undefined;
  /** The last stable checkpoint, which is the low water mark. */
  stable: Snapshot;
  /** The checkpoint at which the WAL was last compacted. */
  compacted: number;
  /** The last sequence number that was executed. */
  executed: number;
  /** The last sequence number that this primary assigned. */
  given: number;
  readonly slots: Map<number, Slot>;
  /** By digest. */
  readonly batches: Map<string, Batch>;
  /** This replica's unstable checkpoints, by sequence number. */
  readonly checkpoints: Map<number, { readonly statement: Checkpoint; readonly state: unknown }>;
  /** The last few checkpoint messages of each replica. */
  readonly claims: Map<NodeId, readonly Checkpoint[]>;
  /** The view-change messages of each replica, including this one, in view order. */
  readonly viewChanges: Map<NodeId, readonly ViewChange[]>;
  /** One outstanding request per client, oldest first. */
  readonly pending: Map<string, Pending>;
  /**
   * The start of the view-change timer: when the oldest request reached the head of the queue, or a
   * quorum of view-changes arrived.
   */
  watchedMs: number;
  /** When the request at the head of the queue was last pre-prepared. */
  orderedMs: number;
  /** View changes in a row without a request executed. */
  failures: number;
  nextStatusMs: number;
  readonly told: Map<NodeId, PeerProgress>;
  /** This replica's commits, which count once their prepared certificates are durable. */
  unsynced: { readonly sequence: number; readonly commit: Commit }[];
  gatherer: SnapshotReceiver;
  readonly sendings: OutgoingSnapshots;
  transfer: Transfer | undefined;
  /** The state transfer timeout. */
  transferMs: number;
  /** Replicas whose state transfer was invalid or stalled. */
  readonly distrusted: Set<NodeId>;
}

export const isPrimary = ({ self, view, members }: Pbft): boolean =>
  primaryOf(view, members) === self;

/** The high water mark. It bounds the log, whatever Byzantine replicas send. */
export const highMark = ({ stable, options }: Pbft): number =>
  stable.sequence + 2 * options.checkpointEvery;

export const isInWindow = (pbft: Pbft, sequence: number): boolean =>
  sequence > pbft.stable.sequence && sequence <= highMark(pbft);

export function slotOf({ slots }: Pbft, sequence: number): Slot {
  let slot = slots.get(sequence);
  if (slot === undefined) {
    slot = { orders: new Map(), prepares: new Map(), commits: new Map() };
    slots.set(sequence, slot);
  }
  return slot;
}

/** Retains a pre-prepare and its batch, which are or will be persisted. */
export function keepOrder(pbft: Pbft, order: PrePrepare, batch: Batch): void {
  const { digest } = order;
  const slot = slotOf(pbft, order.sequence);
  slot.accepted = order;
  slot.orders.delete(digest);
  slot.orders.set(digest, order);
  pbft.batches.set(digest, batch);
}

/** The interval for retransmitting messages and relaying pending requests. */
export const retryMs = ({ config }: Pbft): number => config.timing.electionTimeoutMs / 4;

export const viewTimeoutMs = ({ config, failures }: Pbft): number =>
  config.timing.electionTimeoutMs * 2 ** Math.min(failures, internalLimitsOf(config).pbftDoublings);

export const signStatement = <Statement extends Unsigned>(
  { self, keys }: Pbft,
  statement: Statement,
): Statement & { readonly by: NodeId; readonly signature: string } =>
  signedBy(keys, self, statement);

export function sendAll({ peers, out }: Pbft, message: PbftMessage, afterDurable: number): void {
  for (const peer of peers) out.send(peer, message, afterDurable);
}

/** Broadcasts once all earlier writes are durable, because the message vouches for them. */
export const sendDurably = (pbft: Pbft, message: PbftMessage): void =>
  sendAll(pbft, message, pbft.out.lastSequence);
