/**
 * Ballot leader election (BLE). Any quorum-connected node can be elected, regardless of its log. In
 * each round, all nodes exchange heartbeats, and then apply these rules:
 *
 * - A node with replies from less than a quorum neither elects nor is elected.
 * - If the leader of the promised ballot replied and is quorum-connected, nothing changes.
 * - If no quorum-connected node has that ballot or a higher one, the node raises its own.
 * - If its own ballot is the highest and not yet promised, it becomes leader.
 *
 * Nodes do not gossip the leader's ballot, so two nodes without a link cannot keep preempting each
 * other. They do report an unreachable leader (`lost`), because a node that is not quorum-connected
 * needs another one to replace it.
 */

import type { NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { nextBallot } from './ballot.ts';
import type { OmniPaxos } from './core.ts';
import { lead } from './leader.ts';
import { isMember } from './membership.ts';
import type { MessageOf } from './messages.ts';

export function tickElection<C>(omni: OmniPaxos<C>): void {
  const { election, nowMs } = omni;
  const { electionTimeoutMs, heartbeatMs } = omni.config.timing;
  if (!isMember(omni)) return announceNext(omni);
  if (nowMs >= election.endsMs) {
    if (election.round > 0) endRound(omni);
    election.round += 1;
    election.followed = omni.promised;
    election.answers.clear();
    election.endsMs = nowMs + electionTimeoutMs;
  } else if (nowMs < election.nextAskMs) return;
  // Retry within the round, so that a lost message does not look like a failure, and a peer that
  // regains its quorum is noticed.
  election.nextAskMs = nowMs + heartbeatMs;
  for (const peer of omni.peers) {
    if (election.answers.get(peer)?.isConnected) continue;
    omni.out.send(peer, { kind: 'heartbeat', round: election.round, ...inConfiguration(omni) }, 0);
  }
}

/**
 * Removed members announce the new configuration until acknowledged, because its members may have
 * no other way to learn of it.
 */
function announceNext<C>(omni: OmniPaxos<C>): void {
  const { election, nowMs, membership } = omni;
  if (nowMs < election.nextAskMs) return;
  election.nextAskMs = nowMs + omni.config.timing.heartbeatMs;
  election.endsMs = election.nextAskMs;
  if (membership.number === 0) return;
  for (const peer of omni.peers) if (!election.answers.has(peer)) tellOfNext(omni, peer);
}

const inConfiguration = <C>({ membership: { number } }: OmniPaxos<C>) =>
  number === 0 ? {} : { configuration: number };

/** Notifies a node that is still in a stopped configuration. */
export const tellOfNext = <C>(omni: OmniPaxos<C>, to: NodeId): void =>
  omni.out.send(to, { kind: 'heartbeat', round: 0, ...inConfiguration(omni) }, 0);

export function onHeartbeat<C>(
  omni: OmniPaxos<C>,
  from: NodeId,
  { round }: MessageOf<'heartbeat', C>,
  afterDurable = 0,
): void {
  const { ballot, lost } = omni.election;
  // A leader that regains its quorum reports that before the round ends.
  const isConnected = hearsEnough(omni, Math.max(omni.election.heard, heardNow(omni)));
  const reply = { kind: 'heartbeatReply', round, ballot, isConnected, lost } as const;
  omni.out.send(from, { ...reply, ...inConfiguration(omni) }, afterDurable);
}

export function onHeartbeatReply<C>(
  { election }: OmniPaxos<C>,
  from: NodeId,
  { round, ballot, isConnected, lost }: MessageOf<'heartbeatReply', C>,
): void {
  if (round === election.round) election.answers.set(from, { ballot, isConnected, lost });
}

/** The nodes that have replied in this round, including this one. */
const heardNow = <C>({ election }: OmniPaxos<C>): number => election.answers.size + 1;

/**
 * An established leader needs only a replication quorum, which may be smaller than an election
 * quorum.
 */
const hearsEnough = <C>({ role, sizes }: OmniPaxos<C>, heard: number): boolean =>
  heard >= sizes.elect ||
  (role.kind === 'leader' && role.start !== undefined && heard >= sizes.commit);

function endRound<C>(omni: OmniPaxos<C>): void {
  const { election, promised, sizes } = omni;
  const answers = [...election.answers.values()];
  const heard = heardNow(omni);
  const canElect = heard >= sizes.elect;
  if (canElect !== election.heard >= sizes.elect) traceConnection(omni, canElect);
  election.heard = heard;
  const others = answers
    .filter((answer) => answer.isConnected || !omni.options.quorumFlag)
    .map(({ ballot }) => ballot);
  const hasLeader = promised > 0 && others.includes(promised);
  // A ballot promised during the round may be newer than the replies.
  if (hasLeader || election.followed !== promised) {
    election.lost = 0;
    // The leader is reachable, so withdraw any candidacy.
    if (hasLeader) election.ballot = 0;
    return;
  }
  const top = Math.max(hearsEnough(omni, heard) ? election.ballot : 0, ...others);
  election.lost = top < promised ? promised : 0;
  if (election.lost > 0 && omni.role.kind === 'follower') omni.leader = undefined;
  if (canElect) elect(omni, top, Math.max(election.lost, ...answers.map(({ lost }) => lost)));
}

function traceConnection<C>({ trace, promised, election }: OmniPaxos<C>, isConnected: boolean) {
  const heard = [...election.answers.keys()];
  trace?.({ ev: 'connection', term: promised, isConnected, heard });
}

function elect<C>(omni: OmniPaxos<C>, top: number, lost: number): void {
  const { election, promised, self } = omni;
  if (top < lost || top === 0) {
    election.ballot = nextBallot(lost, self, omni.membership.members);
    const heard = [...election.answers.keys()];
    omni.trace?.({ ev: 'ballotRaised', term: promised, ballot: election.ballot, lost, heard });
  } else if (top === election.ballot && top > promised) {
    lead(omni, top);
  }
}
