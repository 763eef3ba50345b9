/**
 * Disk Paxos (Gafni and Lamport, "Disk Paxos", Distributed Computing 16, 2003) for a replicated
 * log, as a pure state machine. Processors run the protocol, and disks are passive. Each processor
 * writes only its own blocks on every disk, and reads those of all processors.
 *
 *     both phases, on each disk:  write own blocks; once they are durable, read all blocks
 *                                 abort on a higher ballot; complete on a majority of disks
 *     phase 1, for all slots:     write the ballot; adopt each slot's highest-ballot command
 *     phase 2, for each slot:     write the ballot and the command, which is then chosen
 *     restart:                    read a majority of the disks, then use only higher ballots
 *
 * The parts: `disk` storage; `requests` disk I/O; `pages` majority reads; `leader` both phases;
 * `follower` learning and election; `reads` client reads; `snapshots` compaction; `core` the state.
 * A processor has no durable state.
 */

import { unreachable } from '../../../packages/core/invariant.ts';
import type {
  Algorithm,
  AlgorithmConfig,
  Effect,
  Input,
  NodeId,
  RandomSource,
  Status,
} from '../../../src/builtin/consensus/algorithm.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import { SnapshotReceiver } from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { type DiskProgress, emitChosen, follow, type Processor } from './core.ts';
import { onFollowerBlocks, onHeader, tickFollower } from './follower.ts';
import {
  checkQuorum,
  onCandidateBlocks,
  onLeaderBlocks,
  propose,
  quorumDeadlineMs,
} from './leader.ts';
import { SlotLog } from './log.ts';
import type { DiskPaxosMessage, MessageOf } from './messages.ts';
import type { DiskPaxosOptions } from './options.ts';
import { onRead, releaseReads } from './reads.ts';
import { retryMs, sendHeartbeats, sendRequests } from './requests.ts';
import {
  compact,
  isSnapshotDue,
  loadFrom,
  onChunk,
  onSaved,
  transferDeadlineMs,
} from './snapshots.ts';
import { waitingFor } from './waiting.ts';

type Message<C> = DiskPaxosMessage<C>;

export interface ProcessorSetup {
  readonly config: AlgorithmConfig;
  readonly options: DiskPaxosOptions;
  readonly disks: readonly NodeId[];
  readonly random: RandomSource;
  readonly nowMs: number;
  /** Increases at every start. */
  readonly incarnation: number;
}

export function createProcessor<Command>(
  setup: ProcessorSetup,
): Algorithm<Message<Command>, never, Command> {
  const { config, options, random, nowMs, incarnation: life } = setup;
  const out = new Outbox<Message<Command>, never, Command>();
  const processor: Processor<Command> = {
    self: config.self,
    config,
    options,
    random,
    disks: setup.disks.map((node) => initialProgress<Command>(node)),
    out,
    trace: config.trace === false ? undefined : (event) => out.put({ kind: 'trace', event }),
    stamp: { life, number: 0 },
    nowMs,
    ballot: 0,
    role: { kind: 'follower', page: undefined, nextPageMs: nowMs },
    log: new SlotLog(),
    chosen: 0,
    emitted: 0,
    emittedTerm: 0,
    snapshot: undefined,
    loading: undefined,
    gatherer: new SnapshotReceiver(),
    known: 0,
    heard: { life: 0, number: 0 },
    heardMs: nowMs,
    patienceMs: 0,
    leader: undefined,
    aliveMs: nowMs,
  };
  processor.trace?.({ ev: 'diskPaxosStarted', term: 0, disks: setup.disks, areas: [] });
  follow(processor);
  return {
    step: (input) => step(processor, input),
    status: () => status(processor),
    quietUntilMs: () => quietUntilMs(processor),
    waitingFor: (atMs) => waitingFor({ ...processor, nowMs: atMs }),
    isSnapshotDue: () => isSnapshotDue(processor),
  };
}

const initialProgress = <C>(node: NodeId): DiskProgress<C> => ({
  node,
  request: undefined,
  contactMs: Number.NEGATIVE_INFINITY,
  written: undefined,
  isUnread: false,
  checked: 0,
  confirmed: 0,
  told: 0,
  askedMs: Number.NEGATIVE_INFINITY,
  saved: 0,
  isFull: false,
  saving: undefined,
  hasSaved: false,
});

/**
 * A leader without a majority of the disks reports itself as a follower, because it may have been
 * replaced.
 */
function status<C>({ role, ballot: term, leader, chosen, log }: Processor<C>): Status {
  const hasLostQuorum = role.kind === 'leader' && !role.isInTouch;
  const about = { term, leader, commitIndex: chosen, lastIndex: log.last };
  return { role: hasLostQuorum ? 'follower' : role.kind, ...about };
}

function quietUntilMs<C>(processor: Processor<C>): number {
  const { role, disks, out, config } = processor;
  const isBusy = processor.emitted < processor.chosen || !out.isEmpty;
  if (isBusy || isSnapshotDue(processor)) return 0;
  const dueMs = disks.map(({ request, askedMs }) => {
    if (request !== undefined) return request.sentMs + retryMs(processor);
    return role.kind === 'leader' ? askedMs + config.timing.heartbeatMs : Number.POSITIVE_INFINITY;
  });
  if (role.kind !== 'follower') {
    const hasLostQuorum = role.kind === 'leader' && !role.isInTouch;
    const untilMs = hasLostQuorum ? Number.POSITIVE_INFINITY : quorumDeadlineMs(processor);
    return Math.min(untilMs, processor.aliveMs, ...dueMs);
  }
  const nextPageMs = role.page === undefined ? role.nextPageMs : Number.POSITIVE_INFINITY;
  const nextMs = Math.min(nextPageMs, transferDeadlineMs(processor), ...dueMs);
  return Math.min(processor.heardMs + processor.patienceMs, nextMs);
}

function step<C>(
  processor: Processor<C>,
  input: Input<Message<C>, C>,
): readonly Effect<Message<C>, never, C>[] {
  processor.nowMs = Math.max(processor.nowMs, input.nowMs);
  handle(processor, input);
  checkQuorum(processor);
  emitChosen(processor);
  releaseReads(processor);
  sendRequests(processor);
  sendHeartbeats(processor);
  return processor.out.take();
}

function handle<C>(processor: Processor<C>, input: Input<Message<C>, C>): void {
  const { role, out } = processor;
  switch (input.kind) {
    case 'tick':
      if (role.kind === 'follower') tickFollower(processor, role);
      return;
    case 'message':
      onMessage(processor, input.from, input.message);
      return;
    case 'propose':
      propose(processor, input.request, input.command);
      return;
    case 'read':
      onRead(processor, input.request);
      return;
    case 'compact':
      compact(processor, input.index, input.state);
      return;
    case 'durable':
      // Processors persist nothing.
      return;
    case 'change':
    case 'transfer':
      out.put({ kind: 'reject', request: input.request, reason: 'unsupported' });
      return;
    default:
      unreachable(input);
  }
}

/** Ignores stale and duplicate responses. */
function onMessage<C>(processor: Processor<C>, from: NodeId, message: Message<C>): void {
  const { life } = processor.stamp;
  const disk = processor.disks.find(({ node }) => node === from);
  const asked = disk?.request?.message;
  if (disk === undefined || message.life !== life || message.number !== asked?.number) return;
  disk.contactMs = processor.nowMs;
  if (message.kind === 'written' && asked.kind === 'write') {
    disk.written = asked.blocks.at(-1)?.slot ?? disk.written ?? disk.checked;
    disk.told = asked.chosen;
    disk.isUnread = processor.role.kind === 'leader';
  } else if (message.kind === 'blocks') onBlocks(processor, disk, message);
  else if (message.kind === 'saved' && asked.kind === 'save') onSaved(disk, asked, message);
  else if (message.kind === 'chunk') onChunk(processor, disk, message);
  disk.request = undefined;
}

function onBlocks<C>(
  processor: Processor<C>,
  disk: DiskProgress<C>,
  message: MessageOf<'blocks', C>,
): void {
  const before = processor.role;
  for (const area of message.areas) onHeader(processor, area);
  disk.saved = message.saved;
  disk.isFull = message.isFull;
  const { role } = processor;
  // A higher ballot has aborted ours.
  if (role !== before) return;
  if (role.kind !== 'leader' && message.saved > (role.page?.after ?? processor.chosen)) {
    loadFrom(processor, disk);
    return;
  }
  if (disk.written !== undefined) disk.written = Math.max(disk.written, message.saved);
  if (role.kind === 'follower') onFollowerBlocks(processor, role, disk, message);
  else if (role.kind === 'candidate') onCandidateBlocks(processor, role, disk, message);
  else onLeaderBlocks(processor, disk, message);
}
