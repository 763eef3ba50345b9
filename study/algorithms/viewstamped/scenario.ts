/** Runs Viewstamped Replication in scenarios. */

import type { LogCommand } from '../../../packages/core/kv/command.ts';
import { enteredBy } from '../../../src/builtin/consensus/scenario/agreements.ts';
import { count, onlyKeys } from '../../../src/builtin/consensus/scenario/detail.ts';
import {
  commandLabel,
  createLogged,
  entriesOf,
} from '../../../src/builtin/consensus/scenario/logged.ts';
import type { Facts, ScenarioTerms } from '../../../src/builtin/consensus/scenario/terms.ts';
import { createViewstampedLog } from './create-log.ts';
import type { ViewstampedRecord } from './messages.ts';
import { recover } from './recovery.ts';
import {
  describeViewstampedEvent,
  explainViewstampedMessage,
  placeName,
  viewstampedLabel,
} from './scenario-words.ts';
import { firstView } from './view-change.ts';

/** `{view: 4, normal: 3, log: [x=1@3, ...]}`: each write with the view in which it was proposed. */
function startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[] {
  onlyKeys(given, ['view', 'normal', 'log']);
  const entries = entriesOf(given['log'] ?? [], 'view');
  const normal = count(given['normal'] ?? entries.at(-1)?.term ?? 0, 'normal');
  const view = count(given['view'] ?? normal, 'view');
  const records: ViewstampedRecord<LogCommand>[] = [
    { kind: 'view', view },
    { kind: 'log', view: normal, commit: 0, after: 0, entries },
  ];
  return records;
}

function facts(source: Parameters<ScenarioTerms['facts']>[0]): Facts {
  const { view, log } = recover<LogCommand>(source.records);
  const status = source.machine?.status();
  const places = Array.from({ length: log.lastIndex }, (_, i) => {
    // Compacted operations are no longer in the log.
    if (i < log.offset) return source.decided[i] ?? { term: log.offsetTerm, label: 'snapshot' };
    const { term, command } = log.at(i + 1);
    return { term, label: commandLabel(command) };
  });
  return {
    role: status?.role ?? 'down',
    // The first view starts without a view change.
    term: Math.max(view, firstView),
    leader: status?.leader,
    vote: undefined,
    promised: undefined,
    accepted: [],
    log: places,
    commit: status?.commit ?? 0,
  };
}

const rows = (node: Facts): readonly (readonly [string, string])[] => [
  ['role', node.role],
  ['view', String(node.term)],
  ['log', node.log.map(placeName).join(' ') || 'empty'],
  ['committed', String(node.commit)],
];

export const viewstampedScenario: ScenarioTerms = {
  traits: ['requests', 'log', 'views'],
  create: (setup) => createLogged(createViewstampedLog, setup),
  startingDisk,
  label: viewstampedLabel,
  facts,
  rows,
  why: explainViewstampedMessage,
  said: describeViewstampedEvent,
  acceptedBy: () => [],
  agreements: enteredBy,
};
