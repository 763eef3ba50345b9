/** Adapts the Multi-Paxos implementation to scenarios. */

import type { LogCommand } from '#packages/core/kv/command';
import { agreed, promisedBy } from '../scenario/agreements.ts';
import { onlyKeys, parseBallot, parseWrite, valueText } from '../scenario/detail.ts';
import { commandLabel, createLogged, membersLabel, writeCommand } from '../scenario/logged.ts';
import {
  type AcceptedSlot,
  type Agreement,
  ballotName,
  type Facts,
  type OnDisk,
  type ScenarioTerms,
} from '../scenario/terms.ts';
import { initialHistory } from './configurations.ts';
import { createPaxosLog } from './create-log.ts';
import type { PaxosRecord, Pvalue } from './messages.ts';
import { recover } from './recovery.ts';
import { describePaxosEvent, explainPaxosMessage, paxosLabel } from './scenario-words.ts';

/** `{accepted: [slot 1 x=1 in 1.A, ...], promised: 2.B}`. */
function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  onlyKeys(given, ['accepted', 'promised']);
  const accepted = given['accepted'] ?? [];
  if (!Array.isArray(accepted)) {
    throw new RangeError(`accepted is ${JSON.stringify(accepted)}; a list is needed`);
  }
  const records: PaxosRecord<LogCommand>[] = accepted.map((text: unknown) => {
    const match = /^slot (\d+) (\S+) in (\S+)$/.exec(valueText(text));
    const write = match === null ? undefined : parseWrite(String(match[2]));
    if (match === null || write === undefined) {
      throw new RangeError(
        `accepted holds ${JSON.stringify(text)}; it is written slot 1 x=1 in 1.A`,
      );
    }
    const ballot = parseBallot(match[3], 'the ballot of accepted');
    const slot = Number(match[1]);
    const command = writeCommand(slot, write.key, write.value);
    return { kind: 'accept', ballot, proposals: [{ slot, command }] };
  });
  if (given['promised'] !== undefined) {
    records.push({ kind: 'promise', ballot: parseBallot(given['promised'], 'promised') });
  }
  return records;
}

const placeOf = ({ slot, ballot, command, members }: Pvalue<LogCommand>): AcceptedSlot => ({
  slot,
  ballot,
  label: members === undefined ? commandLabel(command) : membersLabel({ members }),
});

function facts(source: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const first = initialHistory(source.members, 1);
  const { acceptor, learner } = recover<LogCommand>(source.records, first);
  const status = source.machine?.status();
  return {
    role: status?.role ?? 'down',
    term: acceptor.ballot.round,
    leader: status?.leader,
    vote: undefined,
    promised: acceptor.ballot.round === 0 ? undefined : acceptor.ballot,
    accepted: acceptor.acceptedFrom(source.decided.length + 1).map(placeOf),
    log: source.decided,
    commit: source.decided.length,
    configuration: learner.configurations.inForce(),
  };
}

const placeName = ({ slot, ballot, label }: AcceptedSlot): string =>
  `slot ${slot} ${label} in ${ballotName(ballot)}`;

const rows = (node: Facts): readonly (readonly [string, string])[] => [
  ['role', node.role],
  ['promised', node.promised === undefined ? 'nothing' : ballotName(node.promised)],
  ['undecided', node.accepted.map(placeName).join('; ') || 'nothing'],
  ['decided', node.log.map(({ label }, i) => `${i + 1}: ${label}`).join(', ') || 'nothing'],
];

const agreements = (disks: readonly OnDisk[]): readonly Agreement[] => [
  ...promisedBy(disks),
  ...agreed(disks, 'commit', ({ accepted }) =>
    accepted.map((place) => `${placeName(place)} is accepted at`),
  ),
];

function acceptedBy(raw: unknown): readonly AcceptedSlot[] {
  const record = raw as PaxosRecord<LogCommand>;
  if (record.kind !== 'accept') return [];
  const { ballot, proposals } = record;
  return proposals.map((proposal) => placeOf({ ...proposal, ballot }));
}

export const paxosScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'ballots', 'members'],
  create: (setup) => createLogged(createPaxosLog, setup),
  startingDisk,
  label: paxosLabel,
  facts,
  rows,
  why: explainPaxosMessage,
  said: describePaxosEvent,
  acceptedBy,
  agreements,
};
