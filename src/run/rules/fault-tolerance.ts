/** The rules on the outages and operations of the final checks. */

import { listed } from '#reports/kit/text';
import { inspections } from './monitored.ts';
import { type RecordOf, recordsOf, unservedIn } from './probes.ts';
import { type Evidence, type Rule, type Violation, violationBy } from './rule.ts';

/** The final checks that take nodes away. */
export const outageChecks = ['failover', 'pauses', 'isolation', 'long-outage'] as const;

const actions = { kill: 'stopped', pause: 'paused', partition: 'isolated' } as const;

/**
 * Returns the end of a sentence, such as ` while a final check had paused only n1`. It names the
 * check, because its outage is not among the faults of the test.
 */
export const duringOutage = ({ down, fault }: RecordOf<'outage'>): string =>
  ` while a final check had ${actions[fault]} only ${listed(down)}`;

/** Returns the end of a sentence, such as ` after the outage of n1 had ended`. */
export const afterOutage = ({ down }: RecordOf<'outage'>): string =>
  ` after the outage of ${listed(down)} had ended`;

const nameOf = ({ operation, nodes }: RecordOf<'operation'>): string =>
  operation === 'transfer'
    ? `the leadership transfer to ${nodes.join()}`
    : `the membership change to {${nodes.join(', ')}}`;

/** Returns the end of a sentence that names a transfer or a membership change: ` after ...`. */
export const afterOperation = (done: RecordOf<'operation'>): string => ` after ${nameOf(done)}`;

/** Probing ends at the first failure, so only the last outage can have one. */
function lastOutage({ probes, traits }: Evidence): RecordOf<'outage'> | undefined {
  const outage = recordsOf(probes, 'outage').at(-1);
  return outage && traits.excuses(outage.down, outage.primary) ? undefined : outage;
}

/** Returns advice for a stall during an outage, which may be more than the design tolerates. */
function adviceFor({ spec, traits, history }: Evidence, { down }: RecordOf<'outage'>): string {
  if (!history.some(({ type, process }) => type === 'ok' && process !== 'nemesis'))
    return '; no request succeeded before or after that either';
  // Flexible quorums need more than a majority, and so tolerate fewer failures than a minority.
  const mayBeFlexible =
    spec.systemFile !== undefined && traits.tolerance?.value === 'minority' && down.length > 1;
  return mayBeFlexible
    ? `; if a quorum of this design is larger than a majority, declare how many failures it survives, such as \`tolerates: ${down.length - 1}\``
    : traits.toleranceAdvice;
}

export const majorityServes: Rule = {
  name: 'majority-serves',
  requires: 'While nodes are down that the system `tolerates`, the others serve reads and writes.',
  assumes: 'Failover needs no operator.',
  otherwise: 'liveness failure',
  finalChecks: [...outageChecks, 'replication', 'survivors'],
  check(evidence) {
    const outage = lastOutage(evidence);
    if (outage === undefined) return [];
    const last = evidence.probes.findLast(({ kind }) =>
      ['outage', 'futile-transfer'].includes(kind),
    );
    const after =
      last?.kind === 'futile-transfer' ? `, after a leadership transfer to ${last.node}` : '';
    return violationBy(unservedIn(evidence.probes, 'outage'), adviceFor(evidence, outage)).map(
      (one) => ({ ...one, when: duringOutage(outage) + after }),
    );
  },
};

const lagging = ({ probes }: Evidence, isUnderLoad: boolean): Violation[] =>
  recordsOf(probes, 'catch-up')
    .filter((one) => one.isUnderLoad === isUnderLoad && one.index < one.goal)
    .map(({ node, index, goal, fromNs, untilNs }) => ({
      explanation: `${node} ${index < 0 ? 'reported no commit index' : `stayed at commit index ${index}`} after its outage, although ${goal} was committed`,
      when: isUnderLoad ? ' and clients kept writing' : ' in an idle cluster',
      fromNs,
      untilNs,
    }));

export const returningNodeRecovers: Rule = {
  name: 'returning-node-recovers',
  requires:
    'A node that returns to an idle cluster catches up before any write, if it reports its commit index. Then all nodes serve.',
  assumes: 'As `nodes-end-alike`. Omit `committed` if replicas catch up only on demand.',
  otherwise: 'liveness failure',
  finalChecks: [...outageChecks, 'replication'],
  check(evidence) {
    const outage = lastOutage(evidence);
    if (outage === undefined) return [];
    const when = afterOutage(outage);
    const unserved = violationBy(unservedIn(evidence.probes, 'return'));
    return [...lagging(evidence, false), ...unserved.map((one) => ({ ...one, when }))];
  },
};

export const followerCatchesUp: Rule = {
  name: 'follower-catches-up',
  requires: 'A node that returns while clients write catches up.',
  assumes: 'Writes at one node reach every replica, not just a quorum.',
  otherwise: 'liveness failure',
  needs: ['commit indices'],
  finalChecks: ['failover'],
  check: (evidence) => [
    ...lagging(evidence, true),
    ...inspections(evidence, 'follower-catches-up'),
  ],
};

/**
 * A violation is only inconclusive, because the host may be to blame. A crash is a finding of its
 * own.
 */
export const finalChecksFinish: Rule = {
  name: 'final-checks-finish',
  requires: 'The nodes of a final check can be stopped and started.',
  assumes: 'A node restarts within `startTimeoutMs`.',
  otherwise: 'inconclusive',
  check: ({ probes }) =>
    recordsOf(probes, 'check-error').map(({ name, error }) => ({
      explanation: `the final check ${name} could not finish: ${error}`,
      when: '',
    })),
};

function failedOperations(
  { probes }: Evidence,
  kind: RecordOf<'operation'>['operation'],
): Violation[] {
  const last = recordsOf(probes, 'operation').at(-1);
  if (last?.operation !== kind) return [];
  const { error, fromNs, untilNs } = last;
  if (error === undefined) {
    return violationBy(unservedIn(probes, 'operation')).map((one) => ({
      ...one,
      when: afterOperation(last),
    }));
  }
  const explanation = `${nameOf(last)} did not complete (last response: ${error})`;
  return [{ explanation, fromNs, untilNs }];
}

export const transferCompletes: Rule = {
  name: 'transfer-completes',
  requires: 'A leadership transfer completes, and the cluster then serves.',
  assumes: 'A request may be repeated. Any successor counts.',
  otherwise: 'liveness failure',
  finalChecks: ['transfers', 'reconfiguration'],
  check: (evidence) => [
    ...failedOperations(evidence, 'transfer'),
    ...inspections(evidence, 'transfer-completes'),
  ],
};

export const membershipChangeCompletes: Rule = {
  name: 'membership-change-completes',
  requires: 'A membership change completes, and the cluster then serves.',
  assumes: 'A request may be repeated. A leader may refuse its own removal.',
  otherwise: 'liveness failure',
  finalChecks: ['reconfiguration'],
  check: (evidence) => failedOperations(evidence, 'membership'),
};
