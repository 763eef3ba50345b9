/**
 * Omni-Paxos (Ng, Haridi and Carbone, "Omni-Paxos: Breaking the Barriers of Partial Connectivity",
 * EuroSys 2023), as a pure state machine.
 *
 * It has two decoupled parts. Ballot leader election (`election`) considers only connectivity,
 * never the log. Sequence Paxos (`leader`, `follower`, `reads`, `catch-up`) replicates the log
 * under any elected leader. `core` holds the state. This file dispatches inputs, and drops Sequence
 * Paxos messages outside the promised ballot.
 */

import { broken, unreachable } from '../../../packages/core/invariant.ts';
import { sizesOf } from '../../../packages/core/quorum.ts';
import type {
  Algorithm,
  AlgorithmConfig,
  Effect,
  Input,
  NodeId,
  RandomSource,
  Status,
} from '../../../src/builtin/consensus/algorithm.ts';
import { checkQuorums, wantedSizes } from '../../../src/builtin/consensus/flexible-quorums.ts';
import { checkConfig } from '../../../src/builtin/consensus/options.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import {
  OutgoingSnapshots,
  SnapshotReceiver,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import { compact, learnFrom, onLearn, onLearned, onSnapshot } from './catch-up.ts';
import { changeMembers, proceedWithChange } from './change.ts';
import { decide, emitDecided, followerNamed, type OmniPaxos } from './core.ts';
import { onHeartbeat, onHeartbeatReply, tellOfNext, tickElection } from './election.ts';
import { beginElection } from './election-round.ts';
import { onAccept, onAcceptSync, onPrepare } from './follower.ts';
import { concludeHandOver, handOver, onTakeOver, proceedWithHandOver } from './hand-over.ts';
import {
  decideByMajority,
  onAccepted,
  onPromise,
  prepared,
  propose,
  tickLeader,
} from './leader.ts';
import { isMember, numberOfMembers, stopSignOf } from './membership.ts';
import type { OmniPaxosMessage, OmniPaxosRecord } from './messages.ts';
import { onNoPiece, onPiece } from './migration.ts';
import { startNextConfiguration } from './next-members.ts';
import type { OmniPaxosOptions } from './options.ts';
import { onRead, releaseReads } from './reads.ts';
import { recover } from './recovery.ts';
import { waitingFor } from './waiting.ts';
import { omniPaxosWitness } from './witness.ts';

type Message<C> = OmniPaxosMessage<C>;

/**
 * Creates a node from its durable records, which are empty on first start. Elections need no
 * randomness. Throws RangeError on an invalid configuration and BrokenInvariant on invalid records.
 */
export function createOmniPaxos<Command>(
  config: AlgorithmConfig,
  options: OmniPaxosOptions,
  durable: readonly unknown[],
  _random: RandomSource,
  nowMs: number,
): Algorithm<Message<Command>, OmniPaxosRecord<Command>, Command> {
  checkConfig(config);
  checkQuorums(config.members, options);
  const recovered = recover<Command>(durable);
  const { promised, acceptedIn, log, snapshot } = recovered;
  const membership = recovered.membership ?? { number: 0, since: 0, members: config.members };
  const { members } = membership;
  const out = new Outbox<Message<Command>, OmniPaxosRecord<Command>, Command>();
  const omni: OmniPaxos<Command> = {
    self: config.self,
    membership,
    peers: members.filter((node) => node !== config.self),
    sizes: sizesOf(members.length, wantedSizes(options.quorums)),
    config,
    options,
    election: beginElection(nowMs),
    log,
    out,
    trace: config.trace === false ? undefined : (event) => out.put({ kind: 'trace', event }),
    nowMs,
    promised,
    acceptedIn,
    ballotSequence: 0,
    durableSequence: 0,
    decided: log.offset,
    emitted: log.offset,
    role: { kind: 'follower' },
    leader: undefined,
    snapshot,
    gatherer: new SnapshotReceiver(),
    sendings: new OutgoingSnapshots(config),
    learningMs: Number.NEGATIVE_INFINITY,
    source: undefined,
    teacher: undefined,
    handedOver: undefined,
    migration: undefined,
  };
  if (omni.trace !== undefined)
    out.witness = omniPaxosWitness(omni.trace, recovered, () => omni.membership);
  if (snapshot !== undefined) {
    const { index, term, state } = snapshot;
    out.put({ kind: 'restore', index, term, state });
  }
  decide(omni, recovered.decided);
  return {
    step: (input) => step(omni, input),
    status: () => status(omni),
    quietUntilMs: () => quietUntilMs(omni),
    waitingFor: (atMs) => waitingFor({ ...omni, nowMs: atMs }),
  };
}

function quietUntilMs<C>(omni: OmniPaxos<C>): number {
  const { election, role, out } = omni;
  const hasWork = omni.emitted < omni.decided || !out.isEmpty;
  if (hasWork || omni.handedOver !== undefined) return 0;
  const untilMs = Math.min(election.endsMs, election.nextAskMs);
  if (role.kind !== 'leader') return untilMs;
  const isBusy = role.change !== undefined || role.handOver !== undefined;
  return isBusy ? 0 : Math.min(untilMs, role.nextRoundMs);
}

/** A leader without a quorum reports itself as a follower, because it may have been replaced. */
function status<C>(omni: OmniPaxos<C>): Status {
  const { role, promised, leader, decided, log, membership } = omni;
  const next = stopSignOf(omni);
  const { members } = membership;
  const configuration = next === undefined ? { members } : { members, next };
  const about = { term: promised, commitIndex: decided, lastIndex: log.lastIndex, configuration };
  if (role.kind === 'follower') return { role: 'follower', leader, ...about };
  if (role.start === undefined) return { role: 'candidate', leader: undefined, ...about };
  return role.isHeard
    ? { role: 'leader', leader, ...about }
    : { role: 'follower', leader: undefined, ...about };
}

function step<C>(
  omni: OmniPaxos<C>,
  input: Input<Message<C>, C>,
): readonly Effect<Message<C>, OmniPaxosRecord<C>, C>[] {
  omni.nowMs = Math.max(omni.nowMs, input.nowMs);
  handle(omni, input);
  // A crash during compaction may restore the old WAL, so this step must persist nothing new.
  if (input.kind === 'compact') return omni.out.take();
  for (let sign = emitDecided(omni); sign !== undefined; sign = emitDecided(omni)) {
    startNextConfiguration(omni, sign);
  }
  if (omni.role.kind === 'leader') {
    proceedWithChange(omni, omni.role);
    proceedWithHandOver(omni, omni.role);
  }
  concludeHandOver(omni);
  releaseReads(omni);
  return omni.out.take();
}

function handle<C>(omni: OmniPaxos<C>, input: Input<Message<C>, C>): void {
  switch (input.kind) {
    case 'tick':
      tickElection(omni);
      if (omni.role.kind === 'leader') tickLeader(omni, omni.role);
      return;
    case 'message':
      onMessage(omni, input.from, input.message);
      return;
    case 'propose':
      propose(omni, input.request, input.command);
      return;
    case 'read':
      onRead(omni, input.request);
      return;
    case 'durable':
      onDurable(omni, input.sequence);
      return;
    case 'compact':
      compact(omni, input.index, input.state);
      return;
    case 'change':
      changeMembers(omni, input.request, input.members);
      return;
    case 'transfer':
      handOver(omni, input.request, input.to);
      return;
    default:
      unreachable(input);
  }
}

function onDurable<C>(omni: OmniPaxos<C>, sequence: number): void {
  if (sequence > omni.out.lastSequence) {
    broken(`sequence ${sequence} is durable, but only ${omni.out.lastSequence} were written`);
  }
  omni.durableSequence = sequence;
  omni.log.completed(sequence);
  const { durableIndex } = omni.log;
  omni.trace?.({ ev: 'durable', term: omni.promised, sequence, durableIndex });
  if (omni.role.kind !== 'leader') return;
  prepared(omni, omni.role);
  decideByMajority(omni, omni.role);
}

function onMessage<C>(omni: OmniPaxos<C>, from: NodeId, message: Message<C>): void {
  const { kind } = message;
  const { migration } = omni;
  if (kind === 'learned' && migration?.asked.get(from)?.after === message.after) {
    onPiece(omni, migration, from, message);
  } else if (kind === 'snapshot' && migration?.asked.has(from) && omni.teacher !== from) {
    // The source has compacted the requested segment.
    onNoPiece(omni, migration, from);
  } else if ((kind === 'learned' || kind === 'snapshot') && omni.teacher === from) {
    dispatch(omni, from, message);
  } else if (!isAmongMembers(omni, from, message)) onOutsideConfiguration(omni, from, message);
  else if (kind === 'heartbeat') onHeartbeat(omni, from, message);
  else if (kind === 'heartbeatReply') onHeartbeatReply(omni, from, message);
  // The log has entries decided in a higher ballot, so this ballot can decide nothing more.
  else if (message.ballot < omni.log.lastTerm) return;
  else if (kind === 'prepare') onPrepare(omni, from, message);
  else if (message.ballot === omni.promised) dispatch(omni, from, message);
}

const isAmongMembers = <C>(omni: OmniPaxos<C>, from: NodeId, message: Message<C>): boolean =>
  numberOfMembers(message) === omni.membership.number &&
  isMember(omni) &&
  omni.membership.members.includes(from);

/**
 * Handles a message between different configurations, or involving a non-member. The outdated side
 * is notified and catches up.
 */
function onOutsideConfiguration<C>(omni: OmniPaxos<C>, from: NodeId, message: Message<C>): void {
  const [theirs, ours] = [numberOfMembers(message), omni.membership.number];
  if (theirs > ours) learnFrom(omni, from);
  else if (message.kind === 'learn') onLearn(omni, from, message);
  else if (theirs < ours) tellOfNext(omni, from);
  else if (message.kind === 'prepare' && !isMember(omni)) learnFrom(omni, from);
  else if (message.kind === 'heartbeat' && isMember(omni)) {
    // The reply stops the sender's announcements, so our membership must be durable first.
    onHeartbeat(omni, from, message, omni.ballotSequence);
  } else if (message.kind === 'heartbeatReply' && !isMember(omni)) {
    onHeartbeatReply(omni, from, message);
  }
}

type InBallot<C> = Exclude<Message<C>, { kind: 'heartbeat' | 'heartbeatReply' | 'prepare' }>;

function dispatch<C>(omni: OmniPaxos<C>, from: NodeId, message: InBallot<C>): void {
  const { role } = omni;
  const follower = role.kind === 'leader' ? followerNamed(role, from) : undefined;
  if (follower !== undefined) follower.contactMs = omni.nowMs;
  switch (message.kind) {
    case 'acceptSync':
      onAcceptSync(omni, from, message);
      return;
    case 'accept':
      onAccept(omni, from, message);
      return;
    case 'learn':
      onLearn(omni, from, message);
      return;
    case 'learned':
      onLearned(omni, from, message);
      return;
    case 'snapshot':
      onSnapshot(omni, from, message);
      return;
    case 'takeOver':
      onTakeOver(omni);
      return;
    case 'promise':
    case 'accepted':
      if (role.kind !== 'leader' || follower === undefined) return;
      if (message.kind === 'promise') onPromise(omni, role, follower, message);
      else onAccepted(omni, role, follower, message);
      return;
    default:
      unreachable(message);
  }
}
