/** The state of a processor, and the transitions that its roles share. */

import { broken } from '../../../packages/core/invariant.ts';
import { majorityOf } from '../../../packages/core/quorum.ts';
import type {
  AlgorithmConfig,
  NodeId,
  RandomSource,
  RequestId,
} from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import type { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type {
  SnapshotReceiver,
  SnapshotSender,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type { SlotLog } from './log.ts';
import type { DiskPaxosMessage, Entry, MessageOf, Snapshot, Stamp } from './messages.ts';
import type { DiskPaxosOptions } from './options.ts';

export type Request<Command> = Extract<
  DiskPaxosMessage<Command>,
  { readonly kind: 'write' | 'read' | 'save' | 'load' }
>;

/** A processor's progress on one disk. */
export interface DiskProgress<Command> {
  readonly node: NodeId;
  /** The single in-flight request. */
  request: { readonly message: Request<Command>; sentMs: number } | undefined;
  /** The time of the disk's last response to this incarnation. */
  contactMs: number;
  /** The last slot written in our ballot. Undefined until the ballot itself is written. */
  written: number | undefined;
  /** The last write has not been followed by a read yet. */
  isUnread: boolean;
  /** The last slot whose write was followed by a read that found no higher ballot. */
  checked: number;
  /** The number of the latest read that completed in our ballot. */
  confirmed: number;
  /** The chosen slot in the header that we last wrote. */
  told: number;
  /** When the latest request was first sent. */
  askedMs: number;
  /** The slot of the disk's snapshot, as last reported. */
  saved: number;
  /** The disk needs a snapshot to compact its log. */
  isFull: boolean;
  /** The snapshot transfer to this disk. */
  saving: { readonly sender: SnapshotSender; next: number } | undefined;
  /** The last request was a snapshot chunk, so other requests go first. */
  hasSaved: boolean;
}

/** A read of a slot range, which completes when a majority of the disks has responded. */
export interface Page<Command> {
  /** The range is the `count` slots after this one. */
  readonly after: number;
  readonly count: number;
  /** Only responses to requests with a higher number count. */
  readonly since: number;
  readonly answers: Map<NodeId, MessageOf<'blocks', Command>>;
}

export interface PendingRead {
  readonly request: RequestId;
  /** Everything acknowledged before the read was invoked is at or before this slot. */
  readonly readIndex: number;
  /** A disk confirms the read by responding to this request number or a later one. */
  readonly round: number;
}

export type Role<Command> =
  | { readonly kind: 'follower'; page: Page<Command> | undefined; nextPageMs: number }
  /** Phase 1. `found` holds the entries read beyond the chosen prefix. */
  | {
      readonly kind: 'candidate';
      page: Page<Command>;
      readonly found: (Entry<Command> | undefined)[];
    }
  | Leader;

/** Phase 2. */
export interface Leader {
  readonly kind: 'leader';
  /** Everything up to this slot may have been chosen in lower ballots. */
  readonly start: number;
  /**
   * A majority of the disks has responded recently. While this is false, the leader rejects
   * requests.
   */
  isInTouch: boolean;
  /** By slot. */
  readonly pending: Map<number, RequestId>;
  /** In order of arrival, hence of round and of slot. */
  readonly reads: PendingRead[];
}

export interface Processor<Command> {
  readonly self: NodeId;
  readonly config: AlgorithmConfig;
  readonly options: DiskPaxosOptions;
  readonly random: RandomSource;
  readonly disks: readonly DiskProgress<Command>[];
  readonly out: Outbox<DiskPaxosMessage<Command>, never, Command>;
  readonly trace: TraceSink;
  /** The stamp of the latest request. */
  stamp: Stamp;
  nowMs: number;
  /** The highest ballot that this processor has read or begun. */
  ballot: number;
  role: Role<Command>;
  /** The chosen entries, followed on a leader by its proposals. */
  readonly log: SlotLog<Command>;
  chosen: number;
  /**
   * The last slot delivered to the state machine by a commit effect or snapshot, and its ballot.
   */
  emitted: number;
  emittedTerm: number;
  /** The latest snapshot that this processor took or loaded. */
  snapshot: Snapshot | undefined;
  /** The source of the snapshot being loaded, and the time of its last chunk. */
  loading: { readonly from: NodeId; heardMs: number } | undefined;
  readonly gatherer: SnapshotReceiver;
  /** The highest slot known to be chosen. Its entry may not have been read yet. */
  known: number;
  /** The latest heartbeat of the processor with the highest ballot, and when it was first read. */
  heard: Stamp;
  heardMs: number;
  /** The randomized election timeout. */
  patienceMs: number;
  leader: NodeId | undefined;
  /** When a leader's or candidate's next heartbeat is due. */
  aliveMs: number;
}

/** The highest value of `numberOf` that a majority of the disks has reached. */
export function ofMajority<C>(
  { disks }: Processor<C>,
  numberOf: (disk: DiskProgress<C>) => number,
): number {
  const numbers = disks.map(numberOf).sort((a, b) => b - a);
  return numbers[majorityOf(numbers.length) - 1] ?? broken('there are no disks');
}

/** The latest time since which a majority of the disks has responded. */
export const touchedMs = <C>(processor: Processor<C>): number =>
  ofMajority(processor, ({ contactMs }) => contactMs);

/** Changes the role and discards in-flight requests. */
export function turnTo<C>(processor: Processor<C>, role: Role<C>): void {
  processor.role = role;
  for (const disk of processor.disks) disk.request = undefined;
}

/**
 * Fails pending requests. Proposals are indeterminate, as they may still be chosen; reads had no
 * effect.
 */
export function abandonRequests<C>({ out }: Processor<C>, { pending, reads }: Leader): void {
  for (const request of pending.values()) {
    out.put({ kind: 'reject', request, reason: 'lost-leadership' });
  }
  for (const { request } of reads) out.put({ kind: 'reject', request, reason: 'read-abandoned' });
  pending.clear();
  reads.length = 0;
}

/** Becomes a follower and restarts the election timer. */
export function follow<C>(processor: Processor<C>): void {
  const { role, log, config } = processor;
  if (role.kind === 'leader') {
    abandonRequests(processor, role);
    log.cut(processor.chosen);
    // Only a leader saves snapshots, and an unfinished one would stay in memory.
    for (const disk of processor.disks) disk.saving = undefined;
  }
  const { electionTimeoutMs, electionSpreadMs = electionTimeoutMs } = config.timing;
  processor.heardMs = processor.nowMs;
  processor.patienceMs = electionTimeoutMs + processor.random.below(Math.ceil(electionSpreadMs));
  turnTo(processor, { kind: 'follower', page: undefined, nextPageMs: processor.nowMs });
}

/** Everything up to `slot` is chosen. */
export function choose<C>(
  processor: Processor<C>,
  slot: number,
  matches?: Readonly<Record<NodeId, number>>,
): void {
  const { log, ballot: term, trace } = processor;
  if (slot <= processor.chosen) return;
  if (slot > log.last) broken(`${slot} is chosen, but the log ends at ${log.last}`);
  processor.gatherer.discardThrough(slot);
  processor.chosen = slot;
  processor.known = Math.max(processor.known, slot);
  const role = matches === undefined ? 'follower' : 'leader';
  const event = { ev: 'commit', term, index: slot, lastIndex: log.last, role } as const;
  trace?.(matches === undefined ? event : { ...event, matches });
}

/** Emits commit effects for chosen slots in order, a bounded number per step. */
export function emitChosen<C>(processor: Processor<C>): void {
  const { role, log, out } = processor;
  const { maxCommitsPerStep } = internalLimitsOf(processor.config);
  const end = Math.min(processor.chosen, processor.emitted + maxCommitsPerStep);
  while (processor.emitted < end) {
    processor.emitted += 1;
    const index = processor.emitted;
    const { term, command } = log.at(index) ?? broken(`nothing in slot ${index}`);
    processor.emittedTerm = term;
    const request = role.kind === 'leader' ? role.pending.get(index) : undefined;
    if (request === undefined) out.put({ kind: 'commit', index, term, command });
    else {
      out.put({ kind: 'commit', index, term, command, request });
      if (role.kind === 'leader') role.pending.delete(index);
    }
  }
  log.forget(Math.min(processor.emitted, neededAfter(processor)));
}

/**
 * A leader retains the entries after this slot for lagging disks. A snapshot covers earlier ones.
 */
function neededAfter<C>({ role, disks, snapshot }: Processor<C>): number {
  if (role.kind !== 'leader') return Number.POSITIVE_INFINITY;
  const written = Math.min(...disks.map((disk) => disk.written ?? disk.checked));
  return Math.max(written, snapshot?.slot ?? 0);
}
