/** Describes the trace events and messages of Multi-Paxos for scenario narration. */

import { unreachable } from '#packages/core/invariant';
import type { LogCommand } from '#packages/core/kv/command';
import type { TraceEvent } from '../algorithm.ts';
import { ballotAt, listOf, numberOf, textOf } from '../scenario/detail.ts';
import { commandLabel, membersLabel } from '../scenario/logged.ts';
import { ballotName, type Facts, type Sent } from '../scenario/terms.ts';
import type { PaxosMessage, Proposal } from './messages.ts';

type Message = PaxosMessage<LogCommand>;

/** The cast is safe: only Multi-Paxos puts messages into this mailbox. */
const decode = (message: unknown): Message => message as Message;

/** Abbreviates long lists, which are mostly the no-ops of a reconfiguration. */
function places(list: readonly Proposal<LogCommand>[]): string {
  const told = list.map(({ slot, command, members }) => {
    const label = members === undefined ? commandLabel(command) : membersLabel({ members });
    return `slot ${slot} ${label}`;
  });
  return told.length > 9 ? `${told.slice(0, 8).join(', ')}, ... ${told.at(-1)}` : told.join(', ');
}

export function paxosLabel(raw: unknown): string {
  const message = decode(raw);
  switch (message.kind) {
    case 'canvass':
      return 'canvass';
    case 'canvassReply':
      return `canvassReply ${message.willing ? 'willing' : 'not willing'}`;
    case 'p1a':
      return `p1a ${ballotName(message.ballot)} from slot ${message.fromSlot}`;
    case 'p1b':
      return `p1b ${ballotName(message.ballot)}, accepted: ${message.accepted.map((p) => `${places([p])} in ${ballotName(p.ballot)}`).join(', ') || 'nothing undecided'}`;
    case 'p2a':
      return `p2a ${ballotName(message.ballot)}: ${places(message.proposals)}`;
    case 'p2b':
      return `p2b ${ballotName(message.ballot)}: slot ${message.slots.join(', ')}`;
    case 'preempted':
      return `preempted, promised ${ballotName(message.ballot)}`;
    case 'heartbeat':
      return `heartbeat ${ballotName(message.ballot)}, decided below slot ${message.decided}`;
    case 'heartbeatReply':
      return `heartbeatReply ${ballotName(message.ballot)}`;
    case 'readQuery':
      return `readQuery round ${message.round}`;
    case 'readReply':
      return `readReply round ${message.round}, highest accepted slot ${message.maxAccepted}`;
    case 'learn':
      return `learn from slot ${message.fromSlot}`;
    case 'learned':
      return `learned ${places(message.decisions)}${message.more ? ', there are more' : ''}`;
    case 'handOver':
      return `handOver ${ballotName(message.ballot)}`;
    case 'snapshot':
      return `snapshot up to slot ${message.chunk.index}, chunk ${message.chunk.number + 1}`;
    default:
      return 'unknown message';
  }
}

export function describePaxosEvent(self: string, event: TraceEvent): string | undefined {
  return phaseSaid(self, event) ?? leadSaid(self, event);
}

function phaseSaid(self: string, event: TraceEvent): string | undefined {
  const ballot = ballotAt(event, 'ballot');
  switch (event.ev) {
    case 'promised':
      return `${self} promises ballot ${ballot}: nothing lower will be accepted here any more.`;
    case 'adopted':
      return `${self} has promises for exactly ${ballot} from ${listOf(event, 'quorum').join(', ')}, a quorum.${again(self, event)}`;
    case 'preempted':
      return `${self} abandons ballot ${ballot}: ${ballotAt(event, 'by')} is higher. It backs off.`;
    case 'proposed':
      return `${self} proposes for slot ${numberOf(event, 'slot')} in ballot ${ballot}.`;
    case 'accepted':
      return `${self} accepts slot ${listOf(event, 'slots').join(', ')} in ballot ${ballot}: it is the ballot it promised.`;
    case 'chosen':
      return `${self} counts ${listOf(event, 'quorum').join(', ')} for slot ${numberOf(event, 'slot')} in ballot ${ballot}, a quorum: decided.`;
    case 'extended':
      return `${self} has promises for ${ballot} from ${listOf(event, 'quorum').join(', ')}: a quorum of all who decide from slot ${numberOf(event, 'fromSlot')} on.`;
    case 'governing':
      return event['next'] === undefined
        ? `${self} knows that ${listOf(event, 'members').join(', ')} decide every slot that is still open.`
        : `${self} knows that ${listOf(event, 'members').join(', ')} decide, and from slot ${numberOf(event, 'from')} on ${listOf(event, 'next').join(', ')}.`;
    case 'holeFilled':
      return `No node in the quorum accepted anything for slot ${numberOf(event, 'slot')}, so nothing was chosen there: ${self} fills the hole with a no-op.`;
    default:
      return undefined;
  }
}

function again(self: string, event: TraceEvent): string {
  const [from, to] = [numberOf(event, 'fromSlot'), numberOf(event, 'lastSlot')];
  if (to < from) return ' None of them reports anything undecided.';
  const slots = to === from ? `Slot ${from}` : `Slots ${from} to ${to}`;
  return ` ${slots} may have been decided by an earlier leader: ${self} proposes again what was reported there in the highest ballot.`;
}

function leadSaid(self: string, event: TraceEvent): string | undefined {
  const { term } = event;
  switch (event.ev) {
    case 'becomeCandidate':
      return `${self} scouts with round ${term}, higher than any it has seen and its own alone.`;
    case 'becomeLeader':
      return `${self} leads round ${term}.`;
    case 'becomeFollower':
      return event['leader'] === null
        ? `${self} knows no leader.`
        : `${self} follows ${textOf(event, 'leader')} in round ${term}.`;
    case 'stepDown':
      return event['reason'] === 'check-quorum'
        ? `${self} has not heard from a quorum for an election timeout: it may be partitioned, so it steps down.`
        : `${self} sees a higher ballot: it steps down.`;
    case 'caughtUp':
      return `${self} learns ${numberOf(event, 'count')} decided slots, from slot ${numberOf(event, 'fromSlot')} on.`;
    case 'commit':
      return `${self} knows every slot up to ${numberOf(event, 'index')} as decided, without a gap.`;
    case 'readRequested':
      return `${self} must not respond yet: it first asks a quorum of acceptors for the highest slot they accepted (round ${numberOf(event, 'round')}).`;
    case 'readConfirmed':
      return event['round'] === 0
        ? `${self} has heard of no later leader, and responds at once, without confirming its leadership.`
        : `A quorum responded to round ${numberOf(event, 'round')}, and everything up to slot ${numberOf(event, 'readIndex')} is applied: ${self} may respond.`;
    default:
      return undefined;
  }
}

/** Rejections leave no trace event, so they are explained from the reply that was sent. */
export function explainPaxosMessage(
  self: string,
  from: string,
  raw: unknown,
  before: Facts,
  sent: readonly Sent[],
): string[] {
  const message = decode(raw);
  const replies = sent.map((reply) => decode(reply.message));
  const refused = replies.find((reply) => reply.kind === 'preempted');
  if (refused !== undefined) {
    return [
      `${self} refuses ${'ballot' in message ? ballotName(message.ballot) : from}: it promised ${ballotName(refused.ballot)}, which is higher, and says so.`,
    ];
  }
  switch (message.kind) {
    case 'canvass': {
      const willing = replies.some((reply) => reply.kind === 'canvassReply' && reply.willing);
      return [
        willing
          ? `${self} has no leader either: it would support ${from}.`
          : `${self} would not support ${from}: it hears a leader, or knows that others decide.`,
      ];
    }
    case 'p1b':
      return before.role === 'candidate'
        ? [`${self} counts the promise of ${from} for ${ballotName(message.ballot)}.`]
        : [`${self} does not need this promise any more.`];
    case 'p2b':
      return before.role === 'leader'
        ? [`${self} counts ${from} for slot ${message.slots.join(', ')}.`]
        : [`${self} no longer leads, and ignores this.`];
    case 'p1a':
      return sent.length > 0
        ? [
            `${self} tells ${from} everything undecided that it accepted, so that nothing chosen can be lost.`,
          ]
        : [];
    case 'heartbeatReply':
      return [`${self} hears that ${from} still follows it.`];
    case 'canvassReply':
      return before.role === 'candidate' && message.willing
        ? [`${self} counts ${from} as willing.`]
        : [];
    case 'heartbeat':
    case 'learn':
    case 'learned':
    case 'p2a':
    case 'preempted':
    case 'readQuery':
    case 'readReply':
    case 'snapshot':
    case 'handOver':
      return [];
    default:
      return unreachable(message);
  }
}
