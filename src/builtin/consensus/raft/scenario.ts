/** Adapts the Raft implementation to scenarios. */

import type { LogCommand } from '#packages/core/kv/command';
import { agreed } from '../scenario/agreements.ts';
import { count, onlyKeys, parseWrite, valueText } from '../scenario/detail.ts';
import {
  commandLabel,
  createLogged,
  membersLabel,
  unnamedKey,
  unnamedLabel,
  writeCommand,
} from '../scenario/logged.ts';
import type { Agreement, Facts, LogSlot, OnDisk, ScenarioTerms } from '../scenario/terms.ts';
import { createRaftLog } from './create-log.ts';
import type { Entry, RaftRecord } from './messages.ts';
import { recover } from './recovery.ts';
import { describeRaftEvent, explainRaftMessage, raftLabel } from './scenario-words.ts';

/** `{term, vote, log}`; the log is a list of terms, or of writes with their terms: `x=1@2`. */
function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  onlyKeys(given, ['term', 'vote', 'log']);
  const log = given['log'] ?? [];
  if (!Array.isArray(log)) {
    throw new RangeError(`log is ${JSON.stringify(log)}; a list such as [1, 1, x=1@2] is needed`);
  }
  const entries = log.map((entry: unknown, i) => entryOf(entry, i + 1));
  const term = count(given['term'] ?? entries.at(-1)?.term ?? 0, 'term');
  const vote = given['vote'] === undefined ? null : valueText(given['vote']);
  const records: RaftRecord<LogCommand>[] = [{ kind: 'hardState', term, vote }];
  if (entries.length > 0) records.push({ kind: 'entries', from: 1, entries });
  return records;
}

function entryOf(entry: unknown, index: number): { term: number; command: LogCommand } {
  const match = /^(?:(\S+)@)?(\d+)$/.exec(valueText(entry));
  const write = match?.[1] === undefined ? undefined : parseWrite(match[1]);
  if (match === null || (match[1] !== undefined && write === undefined)) {
    throw new RangeError(
      `entry ${index} of the log is ${JSON.stringify(entry)}; a term such as 2, or a write with its term such as x=1@2, is needed`,
    );
  }
  const term = Number(match[2]);
  const [key, value] = write === undefined ? [unnamedKey, term] : [write.key, write.value];
  return { term, command: writeCommand(index, key, value) };
}

function facts(source: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const { records, members, decided } = source;
  const { term, votedFor, log, configurations } = recover<LogCommand>(records, members);
  // Compacted entries are no longer in the log.
  const places: LogSlot[] = Array.from(
    { length: log.offset },
    (_, i) => decided[i] ?? { term: log.offsetTerm, label: 'snapshot' },
  );
  for (let index = log.offset + 1; index <= log.lastIndex; index += 1) {
    places.push(placeOf(log.at(index)));
  }
  const status = source.machine?.status();
  return {
    role: status?.role ?? 'down',
    term,
    leader: status?.leader,
    vote: votedFor,
    promised: undefined,
    accepted: [],
    log: places,
    commit: status?.commit ?? 0,
    configuration: configurations.newest.configuration,
  };
}

const placeOf = ({ term, command, configuration }: Entry<LogCommand>): LogSlot => ({
  term,
  label: configuration === undefined ? commandLabel(command) : membersLabel(configuration),
});

const rows = (node: Facts): readonly (readonly [string, string])[] => [
  ['role', node.role],
  ['term', String(node.term)],
  ['voted for', node.vote ?? 'nobody'],
  ['log', node.log.length === 0 ? 'empty' : node.log.map(placeName).join(' ')],
  ['committed', String(node.commit)],
];

/** `x=1@2`, or the bare term for the unnamed entries of a starting disk. */
const placeName = ({ label, term }: LogSlot): string =>
  label === unnamedLabel(term) ? String(term) : `${label}@${term}`;

function agreements(disks: readonly OnDisk[]): readonly Agreement[] {
  const newest = Math.max(...disks.map(({ facts: f }) => f.term));
  if (newest === 0) return [];
  const votes = agreed(disks, 'elect', ({ term, vote }) =>
    term === newest && vote !== undefined ? [`votes for ${vote} in term ${newest}:`] : [],
  );
  return [...votes, ...replicated(disks)];
}

/** Which nodes store each uncommitted entry of the latest leader. */
function replicated(disks: readonly OnDisk[]): readonly Agreement[] {
  const leaders = disks.filter(({ facts: f }) => f.role === 'leader');
  const leader = leaders.sort((a, b) => b.facts.term - a.facts.term)[0];
  if (leader === undefined) return [];
  const { commit, log, term } = leader.facts;
  return log.slice(commit, commit + 4).map((entry, i) => {
    const index = commit + 1 + i;
    const holders = disks.filter(({ facts: f }) => f.log[index - 1]?.term === entry.term);
    const but = `not committed by counting, since it is of term ${entry.term} and ${leader.node} leads term ${term}`;
    return {
      words: `index ${index} of ${leader.node}'s log (${placeName(entry)}) is on the disks of`,
      nodes: holders.map(({ node }) => node),
      quorum: 'commit',
      ...(entry.term !== term && { but }),
    };
  });
}

export const raftScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'votes', 'members'],
  create: (setup) => createLogged(createRaftLog, setup),
  startingDisk,
  label: raftLabel,
  facts,
  rows,
  why: explainRaftMessage,
  said: describeRaftEvent,
  acceptedBy: () => [],
  agreements,
};
