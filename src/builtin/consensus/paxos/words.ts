/** Describes the trace events of Multi-Paxos for reports. */

import { type EventFormatters, span } from '../words.ts';
import type { Ballot } from './ballot.ts';

const few = (slots: readonly number[]): string =>
  slots.length === 0
    ? 'nothing'
    : `slot ${slots.slice(0, 6).join(', ')}${slots.length > 6 ? ', …' : ''}`;

const named = ({ round, node }: Ballot): string => `ballot ${round} of ${node}`;

export const paxosEvents: EventFormatters = {
  acceptorRecovered: ({ ballot, slots, slotOut }) => [
    'disk',
    'recovers',
    `finds on its disk: promised ${named(ballot)}, accepted ${few(slots)}, all below ${slotOut} decided`,
  ],
  promiseAsked: ({ ballot, to, fromSlot }) => [
    'other',
    'prepare',
    `asks ${to} to promise ${named(ballot)}, from slot ${fromSlot}`,
  ],
  promiseSent: ({ ballot, to, slots }) => [
    'other',
    'promise',
    `promises ${named(ballot)} to ${to}, and reports that it accepted ${few(slots)}`,
  ],
  acceptanceSent: ({ ballot, to, slots }) => [
    'other',
    'accepted',
    `tells ${to} that it accepted ${few(slots)} in ${named(ballot)}`,
  ],
  promised: ({ ballot }) => ['vote', 'promises', `promises ${named(ballot)}`],
  promiseKeptBack: ({ candidate }) => [
    'vote',
    'keeps back',
    `promises ${candidate} nothing while another leader has its lease`,
  ],
  leaseAsked: ({ round }) => ['other', `lease? ${round}`, `asks for a lease, in round ${round}`],
  leaseGranted: ({ to, round }) => [
    'other',
    `lease ${round}`,
    `grants ${to} a lease, in round ${round}`,
  ],
  handOverSent: ({ to }) => ['role', 'transfers', `asks ${to} to take over`],
  adopted: ({ ballot, quorum, fromSlot, lastSlot }) => [
    'role',
    'adopted',
    `has promises for ${named(ballot)} from ${quorum.join(', ')}; proposes slots ${fromSlot} to ${lastSlot} again`,
  ],
  extended: ({ ballot, quorum, fromSlot }) => [
    'role',
    'extended',
    `has promises for ${named(ballot)} from ${quorum.join(', ')} for the slots from ${fromSlot} on`,
  ],
  governing: ({ from, members, next }) => [
    'other',
    'members',
    next === undefined
      ? `knows that ${members.join(', ')} decide`
      : `knows that ${members.join(', ')} decide, and from slot ${from} on ${next.join(', ')}`,
  ],
  preempted: ({ ballot, by }) => [
    'role',
    'preempted',
    `abandons ${named(ballot)}, preempted by ${named(by)}`,
  ],
  proposed: ({ ballot, slot }) => [
    'log',
    `propose ${slot}`,
    `proposes a command for slot ${slot} in ${named(ballot)}`,
  ],
  accepted: ({ ballot, slots }) => [
    'log',
    `accept ${slots.slice(0, 3).join(',')}`,
    `accepts ${few(slots)} in ${named(ballot)}`,
  ],
  chosen: ({ ballot, slot, quorum }) => [
    'commit',
    `chosen ${slot}`,
    `counts slot ${slot} as chosen in ${named(ballot)}, by ${quorum.join(', ')}`,
  ],
  canvassRefused: ({ candidate }) => ['vote', 'refuses', `rejects the canvass of ${candidate}`],
  roundRepeated: ({ round }) => [
    'other',
    `round ${round}`,
    `asks again in round ${round} whether it still leads`,
  ],
  holeFilled: ({ slot }) => ['log', `no-op ${slot}`, `fills slot ${slot} with a no-op`],
  caughtUp: ({ fromSlot, count }) => [
    'log',
    `+${span(fromSlot, count)}`,
    `learns slots ${span(fromSlot, count)} from another node`,
  ],
};
