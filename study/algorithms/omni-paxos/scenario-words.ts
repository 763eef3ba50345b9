/** Narrates Omni-Paxos trace events and messages in scenarios. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import type { TraceEvent } from '../../../src/builtin/consensus/algorithm.ts';
import { listOf, numberOf, textOf } from '../../../src/builtin/consensus/scenario/detail.ts';
import { commandLabel, membersLabel } from '../../../src/builtin/consensus/scenario/logged.ts';
import type { Facts, LogSlot } from '../../../src/builtin/consensus/scenario/terms.ts';
import { configurationOf } from './ballot.ts';
import { numberOfMembers } from './membership.ts';
import type { Entry, LogClaim, OmniPaxosMessage } from './messages.ts';

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): OmniPaxosMessage<LogCommand> =>
  message as OmniPaxosMessage<LogCommand>;

export const placeName = ({ label, term }: LogSlot): string => `${label}@${term}`;

export const placeOf = ({ term, command, configuration }: Entry<LogCommand>): LogSlot => ({
  term,
  label:
    configuration === undefined ? commandLabel(command) : `stop:${membersLabel(configuration)}`,
});

const entriesText = (entries: readonly Entry<LogCommand>[]): string =>
  entries.map((entry) => placeName(placeOf(entry))).join(' ') || 'nothing';

const claimText = ({ acceptedIn, length }: LogClaim): string =>
  `log up to ${length}, accepted in ${acceptedIn}`;

export function omniPaxosLabel(raw: unknown): string {
  const message = decode(raw);
  switch (message.kind) {
    case 'heartbeat':
      return `heartbeat round ${message.round}`;
    case 'heartbeatReply': {
      const { round, ballot, isConnected, lost } = message;
      const missing = lost === 0 ? '' : `, misses the leader of ${lost}`;
      return `heartbeatReply round ${round}, ballot ${ballot}, ${isConnected ? '' : 'not '}connected${missing}`;
    }
    case 'prepare':
      return `prepare ${message.ballot}, ${claimText(message)}`;
    case 'promise': {
      const { ballot, tail } = message;
      const more = tail === undefined ? '' : `: ${entriesText(tail.entries)} after ${tail.after}`;
      return `promise ${ballot}, ${claimText(message)}${more}`;
    }
    case 'acceptSync':
    case 'accept':
      return `${message.kind} ${message.ballot}: ${entriesText(message.entries)} after ${message.after}, decided ${message.decided}`;
    case 'accepted':
      return `accepted ${message.ballot} up to ${message.length}`;
    case 'learn':
      return `learn what follows ${message.decided}`;
    case 'learned':
      return `learned ${entriesText(message.entries)} after ${message.after}`;
    case 'snapshot':
      return `snapshot up to ${message.chunk.index}, chunk ${message.chunk.number + 1}`;
    case 'takeOver':
      return `takeOver, above ballot ${message.ballot}`;
    default:
      return 'unknown message';
  }
}

export const describeOmniPaxosEvent = (self: string, event: TraceEvent): string | undefined =>
  electionSaid(self, event) ?? logSaid(self, event);

function electionSaid(self: string, event: TraceEvent): string | undefined {
  const { term } = event;
  const heard = listOf(event, 'heard').join(', ') || 'no other node';
  switch (event.ev) {
    case 'connection':
      return event['isConnected'] === true
        ? `${self} heard from ${heard}: including itself, enough to be elected.`
        : `${self} heard from ${heard}: including itself, too few to be elected.`;
    case 'ballotRaised':
      return `${whyRaised(self, event)} It takes ballot ${numberOf(event, 'ballot')}; the node with the highest one in the next round leads.`;
    case 'becomeCandidate':
      return `${self} hears a quorum, and no node that can lead in a higher ballot: it leads in ballot ${term}, and first asks for promises.`;
    case 'prepared':
      return `${listOf(event, 'quorum').join(', ')} have promised ballot ${term}, a quorum. What was accepted in the highest ballot, and of that the longest log, has everything that was ever decided: ${self} adopts it.`;
    case 'becomeLeader':
      return `Ballot ${term} begins with a log up to index ${numberOf(event, 'lastIndex')}.`;
    case 'becomeFollower':
      return `${self} promises ballot ${term} to ${textOf(event, 'leader')}: it ignores lower ballots from now on.`;
    case 'stepDown':
      return `${self} no longer leads in ballot ${term}.`;
    case 'transferStarted':
      return `${self} accepts no new commands, so that ${textOf(event, 'to')} can take over.`;
    case 'takeOverSent':
      return `Everything is decided: ${self} tells ${textOf(event, 'to')} to lead.`;
    case 'transferEnded':
      return `${textOf(event, 'to')} has not taken over: ${self} remains leader.`;
    case 'leadHeard':
      return event['isHeard'] === true
        ? `A quorum responds to ${self} again: it continues to lead in ballot ${term}.`
        : `No quorum has responded to ${self} for an election timeout: it accepts no requests.`;
    default:
      return undefined;
  }
}

const whyRaised = (self: string, event: TraceEvent): string =>
  event['lost'] === 0
    ? `No node that ${self} hears from has a ballot to lead in.`
    : `${self} hears from no node that can lead in ballot ${numberOf(event, 'lost')} or above.`;

function logSaid(self: string, event: TraceEvent): string | undefined {
  const index = numberOf(event, 'index');
  switch (event.ev) {
    case 'synchronised':
      return `${self} now has the leader's log, and accepts in ballot ${event.term}.`;
    case 'append': {
      const end = index + numberOf(event, 'count') - 1;
      return `${self} appends ${end === index ? `index ${index}` : `indices ${index} to ${end}`} to its log.`;
    }
    case 'conflictTruncated':
      return `${self} removes ${numberOf(event, 'count')} entries, from index ${index} on: the best log does not have them, so they were never decided.`;
    case 'commit':
      return event['role'] === 'leader'
        ? `A quorum accepted everything up to index ${index} in this ballot: decided.`
        : `${self} learns that everything up to index ${index} is decided.`;
    case 'stopSign':
      return `${self} now has a stop-sign at ${index}. Nothing may follow it: next ${listOf(event, 'members').join(', ')} are the members.`;
    case 'configured':
      return `The stop-sign at ${index} is decided. ${self} uses the configuration ${listOf(event, 'members').join(', ')}, whose ballots are all above ${event.term}.`;
    case 'snapshotInstalled':
      return `${self} restores the state after index ${index}; its log restarts there.`;
    case 'readRequested':
      return `${self} must not respond yet: another node may lead by now. It waits until a quorum has responded to round ${numberOf(event, 'round')} in its ballot.`;
    case 'readConfirmed':
      return event['round'] === 0
        ? `${self} has heard of no later leader, and responds at once, without confirming its leadership.`
        : `A quorum responded to round ${numberOf(event, 'round')}, which began after the read: ${self} may respond.`;
    default:
      return undefined;
  }
}

/** Narrates the messages that have no trace event, such as a silently ignored lower ballot. */
export function explainOmniPaxosMessage(
  self: string,
  from: string,
  raw: unknown,
  before: Facts,
): string[] {
  const message = decode(raw);
  if (message.kind === 'learn') return [`${self} tells ${from} what it knows to be decided.`];
  const [theirs, ours] = [numberOfMembers(message), configurationOf(before.term)];
  if (theirs > ours) {
    return [`Other members decide by now. ${self} asks ${from} what it has missed.`];
  }
  if (theirs < ours) return [`${self} tells ${from} that others are the members by now.`];
  if (message.kind === 'heartbeat') {
    return [`${self} says what it could lead in, and whether it hears a quorum.`];
  }
  if (message.kind === 'heartbeatReply') return [`${self} has heard ${from} in this round.`];
  if (message.ballot >= before.term) return [];
  return [`${self} has promised ballot ${before.term}: it ignores ballot ${message.ballot}.`];
}
