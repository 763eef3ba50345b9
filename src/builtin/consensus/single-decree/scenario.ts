/** Runs and narrates single-decree Paxos in scenarios. */

import { unreachable } from '#packages/core/invariant';
import type { TraceEvent } from '../algorithm.ts';
import { agreed, promisedBy } from '../scenario/agreements.ts';
import {
  ballotAt,
  isObject,
  listOf,
  numberOf,
  onlyKeys,
  parseBallot,
  textOf,
  valueText,
} from '../scenario/detail.ts';
import {
  type Agreement,
  ballotName,
  type Facts,
  type Machine,
  type MachineInput,
  type MachineSetup,
  type OnDisk,
  type ScenarioTerms,
} from '../scenario/terms.ts';
import type { SingleDecreeMessage, SingleDecreeRecord } from './messages.ts';
import { recover } from './recovery.ts';
import { createSingleDecree, type SingleDecreeInput } from './single-decree.ts';

type Message = SingleDecreeMessage<string>;

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): Message => message as Message;

function create({ self, members, options, disk, random, nowMs }: MachineSetup): Machine {
  const unknown = Object.keys(options)[0];
  if (unknown !== undefined) {
    throw new RangeError(`unknown option of single-decree: ${unknown}; it has none`);
  }
  const config = { self, members, retransmitMs: 100, backoffMs: 100 };
  const node = createSingleDecree<string>(config, disk, random, nowMs);
  return {
    step: (input) => node.step(inputOf(input)),
    status: () => {
      const { proposer, ballot, chosen } = node.status();
      const commit = chosen === undefined ? 0 : 1;
      return { role: proposer, term: ballot?.round ?? 0, leader: undefined, commit };
    },
  };
}

function inputOf(input: MachineInput): SingleDecreeInput<string> {
  switch (input.kind) {
    case 'message':
      return { ...input, message: decode(input.message) };
    case 'write':
    case 'read':
    case 'compact':
    case 'change':
    case 'transfer':
      throw new RangeError(
        `single-decree has no ${input.kind}; its steps are prepares and proposes`,
      );
    case 'durable':
    case 'propose':
    case 'tick':
      return input;
    default:
      return unreachable(input);
  }
}

function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  onlyKeys(given, ['promised', 'accepted']);
  const records: SingleDecreeRecord<string>[] = [];
  if (given['accepted'] !== undefined) {
    const match = /^(\S+) in (\S+)$/.exec(valueText(given['accepted']));
    if (match === null) {
      throw new RangeError(
        `accepted is ${JSON.stringify(given['accepted'])}; it is written VALUE in BALLOT, such as Apple in 1.A`,
      );
    }
    const ballot = parseBallot(match[2], 'the ballot of accepted');
    records.push({ kind: 'accept', ballot, value: String(match[1]) });
  }
  if (given['promised'] !== undefined) {
    records.push({ kind: 'promise', ballot: parseBallot(given['promised'], 'promised') });
  }
  return records;
}

function label(raw: unknown): string {
  const message = decode(raw);
  const ballot = ballotName(message.ballot);
  switch (message.kind) {
    case 'prepare':
      return `prepare ${ballot}`;
    case 'promise':
      return message.accepted === undefined
        ? `promise ${ballot}, nothing accepted`
        : `promise ${ballot}, accepted ${message.accepted.value} in ${ballotName(message.accepted.ballot)}`;
    case 'accept':
      return `accept ${ballot} ${message.value}`;
    case 'accepted':
      return `accepted ${ballot}`;
    case 'nack':
      return `nack ${ballot}, promised ${ballotName(message.promised)}`;
    case 'learn':
      return `learn ${message.value}`;
    default:
      return 'unknown message';
  }
}

function said(self: string, event: TraceEvent): string | undefined {
  const ballot = ballotAt(event, 'ballot');
  switch (event.ev) {
    case 'decreePrepared':
      return `${self} wants ${textOf(event, 'value')} and starts ballot ${ballot}, higher than any it has seen: ballots are never used twice.`;
    case 'decreePromised':
      return promised(self, event, ballot);
    case 'decreeRefused':
      return `${self} refuses ${ballot}: it promised ${ballotAt(event, 'promised')}, which is higher. A nack says so, so that the proposer need not wait for a timeout.`;
    case 'decreeProposed':
      return proposed(self, event, ballot);
    case 'decreeAccepted':
      return `${self} accepts ${textOf(event, 'value')} in ballot ${ballot}: nothing higher was promised.`;
    case 'decreeChosen':
      return `${self} counts acceptances in ballot ${ballot} from ${listOf(event, 'quorum').join(', ')}, a majority: ${textOf(event, 'value')} is chosen, for ever.`;
    case 'decreeLearned':
      return `${self} learns that ${textOf(event, 'value')} is chosen.`;
    case 'decreeOvertaken':
      return `${self} abandons ballot ${ballot}: ${ballotAt(event, 'by')} is higher. It backs off for a random ${numberOf(event, 'waitMs')} ms.`;
    default:
      return undefined;
  }
}

function promised(self: string, event: TraceEvent, ballot: string): string {
  const { accepted, before } = event;
  const zero = isObject(before) && before['round'] === 0;
  const again = ballotAt(event, 'before') === ballot;
  const than = zero ? 'it had promised nothing' : `higher than ${ballotAt(event, 'before')}`;
  const reports = isObject(accepted)
    ? `It must report that it accepted ${valueText(accepted['value'])}.`
    : 'It has accepted nothing to report.';
  return again
    ? `${self} promised ${ballot} before, and says so again. ${reports}`
    : `${self} promises ${ballot} (${than}): nothing lower will be accepted here any more. ${reports}`;
}

function proposed(self: string, event: TraceEvent, ballot: string): string {
  const quorum = `${self} has promises for ${ballot} from ${listOf(event, 'quorum').join(', ')}: a majority.`;
  const { adopted } = event;
  const [value, wanted] = [textOf(event, 'value'), textOf(event, 'wanted')];
  if (!isObject(adopted))
    return `${quorum} None reports a value, so it is free to propose its own: ${value}.`;
  const from = valueText(adopted['from']);
  const in_ = isObject(adopted['ballot'])
    ? `${valueText(adopted['ballot']['round'])}.${valueText(adopted['ballot']['node'])}`
    : '';
  const given = value === wanted ? '' : ` It must give up ${wanted}:`;
  return `${quorum} The highest ballot reported is ${in_}, by ${from}, with ${value}.${given} ${value} may have been chosen already, so it must propose ${value}.`;
}

function facts(source: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const acceptor = recover<string>(source.records);
  const { promised: ballot, accepted } = acceptor;
  return {
    role: source.machine?.status().role ?? 'down',
    term: source.machine?.status().term ?? 0,
    leader: undefined,
    vote: undefined,
    promised: ballot.round === 0 ? undefined : ballot,
    accepted:
      accepted === undefined ? [] : [{ slot: 1, ballot: accepted.ballot, label: accepted.value }],
    log: source.decided,
    commit: source.decided.length,
  };
}

const roles: Readonly<Record<string, string>> = {
  idle: 'waits',
  backingOff: 'steps back',
};

function rows(node: Facts): readonly (readonly [string, string])[] {
  const [accepted] = node.accepted;
  const proposer = roles[node.role] ?? node.role;
  return [
    ['promised', node.promised === undefined ? 'nothing' : ballotName(node.promised)],
    [
      'accepted',
      accepted === undefined ? 'nothing' : `${accepted.label} in ${ballotName(accepted.ballot)}`,
    ],
    ['proposer', node.term === 0 ? proposer : `${proposer}, round ${node.term}`],
    ['knows', node.log[0]?.label ?? 'nothing'],
  ];
}

function why(self: string, from: string, raw: unknown, before: Facts): string[] {
  const message = decode(raw);
  const ballot = ballotName(message.ballot);
  if (message.kind === 'prepare' || message.kind === 'accept') {
    return before.commit > 0 ? [`${self} knows the chosen value and tells it instead.`] : [];
  }
  if (message.kind === 'promise') {
    if (before.role === 'preparing' && before.term === message.ballot.round) {
      return [`${self} counts the promise of ${from} for ${ballot}.`];
    }
    return [`${self} does not need this promise any more: it is not preparing ${ballot}.`];
  }
  if (message.kind === 'accepted') {
    if (before.role === 'proposing' && before.term === message.ballot.round) {
      return [`${self} counts the acceptance of ${from} in ${ballot}.`];
    }
    return [`${self} does not need this any more: it is not proposing in ${ballot}.`];
  }
  if (message.kind === 'nack' && before.term !== message.ballot.round) {
    return [`${self} is not in ballot ${ballot} any more and only notes the higher round.`];
  }
  return [];
}

const agreements = (disks: readonly OnDisk[]): readonly Agreement[] => [
  ...promisedBy(disks),
  ...agreed(disks, 'commit', ({ accepted }) =>
    accepted.map(({ label: value, ballot }) => `${value} in ${ballotName(ballot)} is accepted at`),
  ),
];

function acceptedBy(raw: unknown): ReturnType<ScenarioTerms['acceptedBy']> {
  const record = raw as SingleDecreeRecord<string>;
  if (record.kind !== 'accept') return [];
  return [{ slot: 1, ballot: record.ballot, label: record.value }];
}

export const singleDecreeScenario: ScenarioTerms = {
  traits: ['value', 'ballots'],
  create,
  startingDisk,
  label,
  facts,
  rows,
  why,
  said,
  acceptedBy,
  agreements,
};
