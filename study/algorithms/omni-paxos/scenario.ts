/** Runs Omni-Paxos in scenarios. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import { promisedBy } from '../../../src/builtin/consensus/scenario/agreements.ts';
import { count, onlyKeys } from '../../../src/builtin/consensus/scenario/detail.ts';
import { createLogged, entriesOf } from '../../../src/builtin/consensus/scenario/logged.ts';
import {
  ballotName,
  type Facts,
  type ScenarioTerms,
} from '../../../src/builtin/consensus/scenario/terms.ts';
import { ownerOf } from './ballot.ts';
import { createOmniPaxosLog } from './create-log.ts';
import type { OmniPaxosRecord } from './messages.ts';
import { recover } from './recovery.ts';
import {
  describeOmniPaxosEvent,
  explainOmniPaxosMessage,
  omniPaxosLabel,
  placeName,
  placeOf,
} from './scenario-words.ts';

/**
 * `{promised: 4, accepted: 3, log: [x=1@3, ...]}`: each write with the ballot in which it was
 * proposed first.
 */
function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  onlyKeys(given, ['promised', 'accepted', 'log']);
  const entries = entriesOf(given['log'] ?? [], 'ballot');
  const ballot = count(given['accepted'] ?? entries.at(-1)?.term ?? 0, 'accepted');
  const promised = count(given['promised'] ?? ballot, 'promised');
  const records: OmniPaxosRecord<LogCommand>[] = [
    { kind: 'promise', ballot: promised },
    { kind: 'accept', ballot, decided: 0, after: 0, entries },
  ];
  return records;
}

function facts(source: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const { promised, log, membership } = recover<LogCommand>(source.records);
  const members = membership?.members ?? source.members;
  const node = ownerOf(promised, members);
  const status = source.machine?.status();
  const places = Array.from({ length: log.lastIndex }, (_, i) => {
    // Compacted entries are no longer in the log.
    if (i < log.offset) return source.decided[i] ?? { term: log.offsetTerm, label: 'snapshot' };
    return placeOf(log.at(i + 1));
  });
  return {
    role: status?.role ?? 'down',
    term: promised,
    leader: status?.leader,
    vote: undefined,
    promised: node === undefined ? undefined : { round: promised, node },
    accepted: [],
    log: places,
    commit: status?.commit ?? 0,
    configuration: { members },
  };
}

const rows = (node: Facts): readonly (readonly [string, string])[] => [
  ['role', node.role],
  ['promised', node.promised === undefined ? 'nothing' : ballotName(node.promised)],
  ['log', node.log.map(placeName).join(' ') || 'empty'],
  ['decided', String(node.commit)],
];

export const omniPaxosScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'ballots', 'members'],
  create: (setup) => createLogged(createOmniPaxosLog, setup),
  startingDisk,
  label: omniPaxosLabel,
  facts,
  rows,
  why: explainOmniPaxosMessage,
  said: describeOmniPaxosEvent,
  acceptedBy: () => [],
  agreements: promisedBy,
};
