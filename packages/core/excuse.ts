/**
 * An excuse sets aside a violation or a test that a correct system could also have caused. It may
 * hide a bug, so its claim never counts as tested, and summaries name it with its seeds.
 */

import { missed, type Observation } from './observation.ts';

/**
 * Each row has a correct design and a bug with the same symptom in `test/protocol/excuses`, or in
 * `test/integration/sim-verdicts/inferences` if a declaration tells them apart.
 */
export const excuseTable = {
  'unmapped-message': {
    cause: 'only a message without a mapping could justify a step',
    remedy: 'map that type, or list it in events.stateless',
  },
  'undecoded-message': {
    cause: 'a step was justified by no message, but some traffic was not decoded',
    remedy: 'decode all traffic between the nodes (docs/messages.md)',
  },
  'unmatched-mapping': {
    cause: 'a step was justified by no message, but a mapping or a field never matched',
    remedy: 'compare the mappings with the examples of `dissent adapter --world sim`',
  },
  'flexible-quorum': {
    cause: 'less than a majority sufficed, which is safe only with flexible quorums',
    remedy: 'if the system has none, declare `tolerates: minority` or test with partitions',
  },
  'half-quorum': {
    cause:
      'half of an even cluster sufficed in one phase, which is safe while the other needs a majority',
    remedy:
      'if that is unintended, require more than half; otherwise list odd sizes in `hunt.nodes`',
  },
  'reconfigured-node': {
    cause: 'a smaller quorum or an erased log was justified only by a membership change',
    remedy: 'this is usual; invariants and checkers still cover those steps',
  },
  'configured-leader': {
    cause: 'a node led term 1 without requesting votes',
    remedy: 'check that only the configured first leader can do so',
  },
  'stale-grant': {
    cause: "a second vote in a term may have granted a later request, with its voter's old term",
    remedy: 'let a vote state the term of its request',
  },
  'unexplained-field': {
    cause: 'a response that violates the inferred mapping has a field that may change its meaning',
    remedy: 'run `dissent adapter --save-mapping`; if the field does, exclude it with `when`',
  },
  'unprepared-ballot': {
    cause: 'a proposal replaced the value of a lower ballot without a `prepare` of its own',
    remedy: 'map every message that asks for a promise, and omit `slot` if it covers later slots',
  },
  'unproposed-slot': {
    cause: 'a slot was decided without a proposal',
    remedy: 'unless the owner of a slot may skip it, map every message that proposes a value',
  },
  'decided-slot': {
    cause: 'an acceptor granted a lower ballot for a slot that it may know to be chosen',
    remedy: 'exclude the responses that carry the chosen value with `when`',
  },
  'late-snapshot-line': {
    cause:
      'a node logged a snapshot below its applied index, and did not apply those entries again',
    remedy: 'let events.snapshot match only a snapshot that replaces the state, as it does so',
  },
  'loading-snapshot': {
    cause: 'a follower rejected an append that it could accept, perhaps while it loaded a snapshot',
    remedy: 'map `rejected.lastIndex`',
  },
  'unchecked-heartbeat': {
    cause: 'a follower accepted a heartbeat although it lacked the previous entry',
    remedy: 'check that such a heartbeat advances neither a match index nor a commit index',
  },
  'damaged-disk': {
    cause: 'a node violated the rule after a fault had damaged its files',
    remedy: 'also hunt without such faults',
  },
  'disk-fault': {
    cause: 'a node logged a fatal error after a fault of its disk',
    remedy: 'a node may stop then; check in its log that this was the cause',
  },
  witness: {
    cause: 'a node was sent only entries without their commands, as a witness is',
    remedy: 'if the system has no witnesses, its leader drops commands',
  },
  'log-only-voter': {
    cause: 'a voter acknowledged every committed entry but never applied one, as a witness does',
    remedy: 'if it has a state machine, it ignores the commit index',
  },
  'single-applier': {
    cause: 'a voter did not apply the last entry, which only one node had applied',
    remedy: 'check that every voter learns which entries are committed',
  },
  'distinguished-learner': {
    cause: 'only one node applied the committed entries, even after further writes',
    remedy: 'unless the design has a single learner, its followers never learn what is committed',
  },
  'sparse-log': {
    cause: 'a voter seemed to lag, but no log showed each acknowledged write',
    remedy: 'print and flush a line of `events.apply` for every entry',
  },
  'higher-ballot': {
    cause: 'a voter that had promised a higher ballot than the others did not catch up',
    remedy: 'let an acceptor tell a leader that its ballot is too low',
  },
  'long-steps': {
    cause: 'the nodes stalled until the steps were shortened, so that a round trip took about 5 ms',
    remedy:
      'lengthen their shortest timeout or lease, or lower `electionTimeoutMs` to five times that',
  },
  'rotating-leader': {
    cause:
      'a calm cluster kept holding elections, but changed its leader so rarely that this may be its design',
    remedy: 'declare `stableLeader: true` or `false` in the adapter',
  },
  'real-clock': {
    cause: "the nodes stalled unless the system's clock followed virtual time",
    remedy: 'take the time from `now`',
  },
  'unrepeated-failure': {
    cause: 'a program that does not repeat failed as an ordinary process, but not in its last run',
    remedy: 'make the program repeat, or run more tests',
  },
  'skewed-lease': {
    cause: 'a lock that was granted before the clocks were healed outlasted its lease',
    remedy: 'time leases with a monotonic clock, or also hunt without clock faults',
  },
  'disconnected-task': {
    cause: 'a lost connection ended a task that may only have served that connection',
    remedy: 'catch that error, or match it with logs.ignore or logs.fatal',
  },
  'crash-cleanup': {
    cause:
      'a fatal line or a false assertion may come from the destructors of a crashed node, which a real crash would not run',
    remedy: 'update the glue with `dissent init`, or use the simulator option `stepLoop.isolated`',
  },
  'refused-size': {
    cause: 'an even cluster did not start',
    remedy: 'set `hunt.nodes` if the system refuses four nodes',
  },
  'empty-is-missing': {
    cause: 'an empty value read like a missing key, so it was checked as a delete',
    remedy: 'add `empty: stored` to `client.write`, or `empty: missing` if that is intended',
    needsDeclaration: true,
  },
  'empty-altered': {
    cause: 'an acknowledged empty value read as another value, so no more were sent',
    remedy: 'add `empty: stored` to `client.write`, or `empty: refused` if it takes none',
    needsDeclaration: true,
  },
  'empty-refused': {
    cause: 'the server refused an empty value, so no more were sent',
    remedy: 'add `empty: stored` to `client.write`, or `empty: refused` if that is intended',
  },
  'integers-only': {
    cause: 'the system returned an integer but not a string, so no test had large or odd values',
    remedy: 'declare `values: strings`, or `values: integers` if that is intended',
  },
  'rejected-value': {
    cause: 'a write of a large or odd key or value kept failing, but an ordinary one succeeded',
    remedy: 'declare `values: strings`, with `maxValueSize` if there is a limit',
  },
} as const;

export type ExcuseName = keyof typeof excuseTable;

/**
 * Whether the excuse sets aside an acknowledged write that did not read back. No test can tell that
 * design from the bug, so the result is inconclusive until the adapter says which it is.
 */
export const needsDeclaration = ({ name }: Pick<Excuse, 'name'>): boolean =>
  'needsDeclaration' in excuseTable[name];

export interface Excuse {
  readonly name: ExcuseName;
  /** What it relied on, such as the types of messages. */
  readonly subjects: readonly string[];
  /** The lowest seeds of a hunt's tests that needed it. */
  readonly seeds: readonly number[];
}

const listedMax = 5;

export const excuse = (name: ExcuseName, ...subjects: string[]): Excuse => ({
  name,
  subjects,
  seeds: [],
});

/** One for each name. The result does not depend on the order or the grouping. */
export const sumOfExcuses = (all: readonly Excuse[]): Excuse[] =>
  [...Map.groupBy(all, ({ name }) => name)]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, same]) => ({
      name,
      subjects: [...new Set(same.flatMap((one) => one.subjects))].sort().slice(0, listedMax),
      seeds: [...new Set(same.flatMap((one) => one.seeds))]
        .sort((a, b) => a - b)
        .slice(0, listedMax),
    }));

/** Such as `witness in seed 8: a node was sent only entries without their commands (n3)`. */
export function excuseText({ name, subjects, seeds }: Excuse): string {
  const where =
    seeds.length > 0 ? ` in seed${seeds.length > 1 ? 's' : ''} ${seeds.join(', ')}` : '';
  const what = subjects.length > 0 ? ` (${subjects.join(', ')})` : '';
  return `${name}${where}: ${excuseTable[name].cause}${what}`;
}

export function excused(all: readonly Excuse[]): Observation {
  const excuses = sumOfExcuses(all);
  return missed({
    cause: excuses.map(excuseText).join('; '),
    remedy: excuses.map(({ name }) => excuseTable[name].remedy).join('; '),
    ...(!excuses.some(needsDeclaration) && { isOptional: true }),
    excuses,
  });
}

export const excusesOf = (observation: Observation): readonly Excuse[] =>
  (observation.kind === 'missed' && observation.excuses) || [];
