/** Runs and narrates CASPaxos in scenarios. A scenario uses one register. */

import { unreachable } from '../../../packages/core/invariant.ts';
import {
  defaultLimits,
  defaultTiming,
  type TraceEvent,
} from '../../../src/builtin/consensus/algorithm.ts';
import type { ReplicaEffect, ReplicaInput } from '../../../src/builtin/consensus/replica.ts';
import { agreed, promisedBy } from '../../../src/builtin/consensus/scenario/agreements.ts';
import {
  ballotAt,
  listOf,
  numberOf,
  onlyKeys,
  valueText,
} from '../../../src/builtin/consensus/scenario/detail.ts';
import {
  type AcceptedSlot,
  type Agreement,
  ballotName,
  type Facts,
  type Machine,
  type MachineEffect,
  type MachineInput,
  type MachineSetup,
  type OnDisk,
  type ScenarioTerms,
} from '../../../src/builtin/consensus/scenario/terms.ts';
import { nodesMax } from './limits.ts';
import type { Accepted, CasPaxosMessage, CasPaxosRecord } from './messages.ts';
import { createCasPaxosReplica } from './replica.ts';

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): CasPaxosMessage => message as CasPaxosMessage;

function create({ self, members, options, disk, random, nowMs }: MachineSetup): Machine {
  const replica = createCasPaxosReplica({
    algorithm: 'caspaxos',
    config: { self, members, timing: defaultTiming, limits: defaultLimits },
    options,
    durable: disk,
    random,
    nowMs,
    incarnation: 1,
  });
  return {
    step: (input) => replica.step(inputOf(input)).flatMap(effectOf),
    status: () => ({ role: 'up', term: 0, leader: undefined, commit: 0 }),
  };
}

function inputOf(input: MachineInput): ReplicaInput {
  const { nowMs } = input;
  switch (input.kind) {
    case 'tick':
    case 'durable':
      return input;
    case 'message':
      return {
        kind: 'peer',
        nowMs,
        from: input.from,
        message: { kind: 'algorithm', message: input.message },
      };
    case 'write': {
      const { request, key, value } = input;
      const command = { f: 'write', key, value } as const;
      // Every request of a scenario comes from another client.
      const body = { kind: 'command', session: request * nodesMax, sequence: 1, command } as const;
      return { kind: 'client', nowMs, request, body };
    }
    case 'read': {
      const body = { kind: 'query', query: { f: 'read', key: input.key } } as const;
      return { kind: 'client', nowMs, request: input.request, body };
    }
    case 'propose':
    case 'compact':
    case 'change':
    case 'transfer':
      throw new RangeError(`caspaxos has no ${input.kind}; a step of it is: client A writes x=1`);
    default:
      return unreachable(input);
  }
}

function effectOf(effect: ReplicaEffect): readonly MachineEffect[] {
  if (effect.kind === 'reply') {
    const { request, response } = effect;
    return response.kind === 'ok' ? [{ kind: 'answered', request, result: response.result }] : [];
  }
  if (effect.kind !== 'send') return [effect];
  const { message } = effect;
  return message.kind === 'algorithm' ? [{ ...effect, message: message.message }] : [];
}

const placeOf = ({ key, ballot, value }: Accepted & { readonly key: string }): AcceptedSlot => ({
  slot: value.version,
  ballot,
  label: `${key}=${valueText(value.value)}`,
});

function acceptedBy(raw: unknown): readonly AcceptedSlot[] {
  const record = raw as CasPaxosRecord;
  if (record.kind !== 'accept') return [];
  const { key, ballot, state: value } = record;
  return [placeOf({ key, ballot, value })];
}

function facts({ records, machine }: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const promised = (records as readonly CasPaxosRecord[])
    .flatMap((record) => (record.kind === 'sessions' ? [] : [record.ballot]))
    .at(-1);
  return {
    role: machine === undefined ? 'down' : 'up',
    term: promised?.round ?? 0,
    leader: undefined,
    vote: undefined,
    promised,
    accepted: records.flatMap(acceptedBy).slice(-1),
    log: [],
    commit: 0,
  };
}

const placeName = ({ slot, ballot, label }: AcceptedSlot): string =>
  `version ${slot}, ${label}, in ${ballotName(ballot)}`;

const rows = ({ promised, accepted }: Facts): readonly (readonly [string, string])[] => [
  ['promised', promised === undefined ? 'nothing' : ballotName(promised)],
  ['accepted', accepted.map(placeName).join() || 'nothing'],
];

const agreements = (disks: readonly OnDisk[]): readonly Agreement[] => [
  ...promisedBy(disks),
  ...agreed(disks, 'commit', ({ accepted }) =>
    accepted.map((place) => `${placeName(place)}, is accepted last at`),
  ),
];

function label(raw: unknown): string {
  const message = decode(raw);
  const ballot = ballotName(message.ballot);
  switch (message.kind) {
    case 'prepare':
      return `prepare ${ballot}`;
    case 'promise':
      return message.accepted === undefined
        ? `promise ${ballot}, nothing accepted`
        : `promise ${ballot}, accepted ${placeName(placeOf({ ...message.accepted, key: message.key }))}`;
    case 'accept': {
      const { key, state } = message;
      const next = message.next === undefined ? '' : `, and promise ${ballotName(message.next)}`;
      return `accept ${ballot} ${key}=${valueText(state.value)}${next}`;
    }
    case 'accepted':
      return `accepted ${ballot}`;
    case 'nack':
      return `nack ${ballot}, promised ${ballotName(message.promised)}`;
    default:
      return 'unknown message';
  }
}

function said(self: string, event: TraceEvent): string | undefined {
  const ballot = ballotAt(event, 'ballot');
  const quorum = listOf(event, 'quorum').join(', ');
  switch (event.ev) {
    case 'registerPromised': {
      const accepted = ballotAt(event, 'accepted');
      const report =
        event['accepted'] === null
          ? 'It has accepted nothing.'
          : `It must report what it accepted in ${accepted}.`;
      return `${self} promises ${ballot}: nothing lower will be accepted here any more. ${report}`;
    }
    case 'registerRefused':
      return `${self} refuses ${ballot}: it promised ${ballotAt(event, 'promised')}, which is higher.`;
    case 'registerProposed':
      return proposed(self, event, ballot, quorum);
    case 'registerAccepted':
      return event['next'] === null
        ? `${self} accepts the new state in ballot ${ballot}.`
        : `${self} accepts the new state in ballot ${ballot}, and promises ${ballotAt(event, 'next')} with it.`;
    case 'registerChosen':
      return `${self} counts acceptances in ballot ${ballot} from ${quorum}, a majority: version ${numberOf(event, 'version')} is chosen.`;
    case 'registerRead':
      return `${quorum}, a majority, all report the same state: it is chosen, and ${self} responds from it at once.`;
    case 'registerOvertaken':
      return `${self} abandons ballot ${ballot}: ${ballotAt(event, 'by')} is higher. It retries after a random ${numberOf(event, 'waitMs')} ms.`;
    default:
      return undefined;
  }
}

function proposed(self: string, event: TraceEvent, ballot: string, quorum: string): string {
  const why = event['direct']
    ? `${quorum} promised ${ballot} along with the last change, so ${self} need not ask again.`
    : `${self} has promises for ${ballot} from ${quorum}: a majority.`;
  const from =
    event['parent'] === null
      ? 'None has accepted anything, so it begins with an empty register.'
      : `The newest state reported is that of ${ballotAt(event, 'parent')}; the change is made to it.`;
  return `${why} ${from} That gives version ${numberOf(event, 'version')}.`;
}

export const casPaxosScenario: ScenarioTerms = {
  traits: ['requests', 'ballots'],
  create,
  startingDisk: (given) => {
    onlyKeys(given, []);
    return [];
  },
  label,
  facts,
  rows,
  why: () => [],
  said,
  acceptedBy,
  agreements,
};
