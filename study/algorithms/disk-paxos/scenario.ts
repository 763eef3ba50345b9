/** Runs and narrates Disk Paxos in scenarios. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import {
  defaultLimits,
  defaultTiming,
  type TraceEvent,
} from '../../../src/builtin/consensus/algorithm.ts';
import { agreed } from '../../../src/builtin/consensus/scenario/agreements.ts';
import {
  count,
  listOf,
  numberOf,
  parseWrite,
  textOf,
  valueText,
} from '../../../src/builtin/consensus/scenario/detail.ts';
import {
  commandLabel,
  createLogged,
  writeCommand,
} from '../../../src/builtin/consensus/scenario/logged.ts';
import {
  type AcceptedSlot,
  type Agreement,
  ballotName,
  type Facts,
  type Machine,
  type MachineSetup,
  type OnDisk,
  type ScenarioTerms,
} from '../../../src/builtin/consensus/scenario/terms.ts';
import { isDisk, processorLog } from './create-log.ts';
import { DiskNode } from './disk-node.ts';
import type { Block, DiskPaxosMessage, DiskPaxosRecord, Written } from './messages.ts';
import { diskPaxosRoles } from './roles.ts';

/** The cast is safe, because all nodes of a scenario run the same algorithm. */
const decode = (message: unknown): DiskPaxosMessage<LogCommand> =>
  message as DiskPaxosMessage<LogCommand>;

function create(setup: MachineSetup): Machine {
  const { self, members, options, disk, incarnation } = setup;
  const config = { self, members, timing: defaultTiming, limits: defaultLimits };
  if (!isDisk(config, options)) return createLogged(processorLog(incarnation), setup);
  const node = new DiskNode(config, disk, diskPaxosRoles(members, options).voters);
  return {
    step: (input) => {
      if (input.kind === 'message') node.receive(input.from, decode(input.message));
      else if (input.kind === 'durable') node.durable(input.sequence);
      else if (input.kind !== 'tick') {
        throw new RangeError(`${self} is a disk, and serves no clients`);
      }
      return node.take();
    },
    status: () => ({ role: 'disk', term: 0, leader: undefined, commit: 0 }),
  };
}

/** `{A: [x=1@5, y=2@5], B: 7}`: the blocks that A has there, and a ballot that B has begun. */
const startingDisk = (given: Readonly<Record<string, unknown>>): readonly unknown[] =>
  Object.entries(given).map(([owner, area]): DiskPaxosRecord<LogCommand> => {
    const blocks = Array.isArray(area)
      ? area.map((entry: unknown, i) => blockOf(entry, i + 1))
      : [];
    const ballot = Array.isArray(area)
      ? Math.max(0, ...blocks.map(({ term }) => term))
      : count(area, `the ballot of ${owner}`);
    return { owner, life: 0, number: 0, ballot, chosen: 0, blocks };
  });

function blockOf(entry: unknown, slot: number): Block<LogCommand> {
  const match = /^(\S+)@(\d+)$/.exec(valueText(entry));
  const write = match?.[1] === undefined ? undefined : parseWrite(match[1]);
  if (match === null || write === undefined) {
    throw new RangeError(
      `slot ${slot} is ${JSON.stringify(entry)}; a write with its ballot such as x=1@3 is needed`,
    );
  }
  return { slot, term: Number(match[2]), command: writeCommand(slot, write.key, write.value) };
}

/** The newest block of each slot and processor. */
function blocksOn(records: readonly Written<LogCommand>[]): readonly AcceptedSlot[] {
  const places = new Map<string, AcceptedSlot>();
  for (const { owner, blocks } of records) {
    for (const { slot, term: round, command } of blocks) {
      const ballot = { round, node: owner };
      places.set(`${owner} ${slot}`, { slot, ballot, label: commandLabel(command) });
    }
  }
  return [...places.values()];
}

function facts({ records: raw, machine, decided }: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const records = (raw as readonly DiskPaxosRecord<LogCommand>[]).flatMap((record) =>
    'snapshot' in record ? [] : [record],
  );
  const status = machine?.status();
  const highest = records.toSorted((a, b) => b.ballot - a.ballot)[0];
  return {
    role: status?.role ?? 'down',
    term: status?.term ?? 0,
    leader: status?.leader,
    vote: undefined,
    promised: highest && { round: highest.ballot, node: highest.owner },
    accepted: blocksOn(records),
    log: decided,
    commit: status?.commit ?? 0,
  };
}

const placeName = ({ slot, ballot, label }: AcceptedSlot): string =>
  `${slot}: ${label}@${ballot.round}`;

function rows({ role, promised, accepted, log, term }: Facts): [string, string][] {
  if (role !== 'disk' && accepted.length === 0 && promised === undefined) {
    return [
      ['role', role],
      ['ballot', term === 0 ? 'none' : String(term)],
      ['chosen', log.map(({ label }) => label).join(' ') || 'nothing'],
    ];
  }
  const owners = [...new Set(accepted.map(({ ballot }) => ballot.node))].sort();
  return [
    ['role', role],
    ['highest ballot', promised === undefined ? 'none' : ballotName(promised)],
    ...owners.map((owner): [string, string] => [
      `blocks of ${owner}`,
      accepted
        .filter(({ ballot }) => ballot.node === owner)
        .map(placeName)
        .join(', '),
    ]),
  ];
}

/**
 * Lists the disks that hold each block. A majority alone does not choose a slot, because the disks
 * must also be read afterwards.
 */
const agreements = (disks: readonly OnDisk[]): readonly Agreement[] =>
  agreed(disks, undefined, ({ accepted }) =>
    accepted.map(
      ({ label: command, slot, ballot }) =>
        `${command} for slot ${slot} in ballot ${ballotName(ballot)} is on`,
    ),
  );

const blocksText = (blocks: readonly Block<LogCommand>[]): string =>
  blocks.map(({ slot, term, command }) => `${slot}: ${commandLabel(command)}@${term}`).join(', ') ||
  'no blocks';

function label(raw: unknown): string {
  const message = decode(raw);
  switch (message.kind) {
    case 'write':
      return message.blocks.length === 0
        ? `write ballot ${message.ballot}`
        : `write ballot ${message.ballot}, ${blocksText(message.blocks)}`;
    case 'written':
      return 'written';
    case 'read':
      return message.count === 0
        ? 'read ballots'
        : `read ballots, and slots ${message.after + 1} to ${message.after + message.count}`;
    case 'blocks': {
      const ballots = message.areas.map(({ owner, ballot }) => `${owner} in ballot ${ballot}`);
      return `blocks: ${ballots.join(', ') || 'none was written'}; ${blocksText(message.blocks)}`;
    }
    case 'alive':
      return 'alive';
    case 'save':
      return `save the snapshot up to slot ${message.chunk.index}, part ${message.chunk.number + 1}`;
    case 'saved':
      return 'saved';
    case 'load':
      return 'load the snapshot';
    case 'chunk':
      return `the snapshot up to slot ${message.chunk.index}, part ${message.chunk.number + 1}`;
    default:
      return 'unknown message';
  }
}

/** Narrates the messages that have no trace event. */
function why(self: string, from: string, raw: unknown): string[] {
  const { kind } = decode(raw);
  if (kind === 'written') return [`It is on ${from}. Only now may ${self} read there.`];
  if (kind === 'alive') return [`${self} notes that ${from} is alive, in memory only.`];
  return kind === 'blocks' ? [`${self} has read ${from}.`] : [];
}

function said(self: string, event: TraceEvent): string | undefined {
  const { term } = event;
  const index = numberOf(event, 'index');
  switch (event.ev) {
    case 'blocksWritten':
      return `${self} writes it down. It does not compare ballots: the processors do, when they read.`;
    case 'blocksRead':
      return `${self} tells ${textOf(event, 'by')} what all processors have written.`;
    case 'becomeCandidate':
      return `${self} has read a majority of the disks, and no other processor has a recent heartbeat: it begins ballot ${term}, and writes that on every disk before it reads them.`;
    case 'prepared':
      return `Ballot ${term} is on ${listOf(event, 'quorum').join(', ')}, a majority of the disks, and nothing higher. Of what others wrote there, ${self} adopts the command of the highest ballot for each slot.`;
    case 'becomeLeader':
      return `${self} leads in ballot ${term}, which begins with a log up to slot ${numberOf(event, 'lastIndex')}.`;
    case 'becomeFollower':
      return event['leader'] === null
        ? `${self} reaches no majority of the disks, and abandons ballot ${term}.`
        : `${self} reads that ${textOf(event, 'leader')} has begun ballot ${term}.`;
    case 'stepDown':
      return `${self} finds a higher ballot on a disk: its own is over, and what it was writing may be chosen or not.`;
    case 'leadHeard':
      return event['isHeard'] === true
        ? `${self} reaches a majority of the disks again, and continues in ballot ${term}.`
        : `${self} reaches no majority of the disks: it accepts no requests.`;
    case 'commit':
      return event['role'] === 'leader'
        ? `A majority of the disks had the blocks of ${self} up to slot ${index} when they were read, and no higher ballot: chosen.`
        : `${self} knows everything that is chosen up to slot ${index}.`;
    case 'readConfirmed':
      return event['round'] === 0
        ? `${self} has heard of no later leader, and responds at once, without reading any disk.`
        : `A majority of the disks, read since the client asked, shows no higher ballot: ${self} may respond.`;
    default:
      return undefined;
  }
}

export const diskPaxosScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'ballots'],
  create,
  startingDisk,
  label,
  facts,
  rows,
  why,
  said,
  acceptedBy: () => [],
  agreements,
};
