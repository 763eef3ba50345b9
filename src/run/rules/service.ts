/** The rules on serving requests after the heal. */

import type { Operation } from '#packages/core/history/operation';
import { canMakeProgress } from '#packages/core/roles';
import { plural } from '#reports/kit/text';
import { membersAt } from '../execute/member-marks.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { nodesOfClients } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import { externalExits } from './external-causes.ts';
import { majorityServes } from './fault-tolerance.ts';
import { firstResponders, type RequestRecord, recordsOf, unservedIn } from './probes.ts';
import { type Evidence, type Rule, type Violation, violationBy } from './rule.ts';
import type { Servers } from './traits.ts';

type Run = Pick<Evidence, 'history' | 'spec' | 'traits'>;

/**
 * The nodes that had a client and served none in the final phase; empty if the run did not get that
 * far. Nodes that were lost to an external cause are exempt, and so are all if no quorum is left.
 */
export function unservedNodes({ history, spec, traits }: Run): string[] {
  const finalNs = phaseStartNs(history, 'final');
  if (finalNs === undefined || phaseStartNs(history, 'end') === undefined) return [];
  // A completion names the node that responded; a client that was redirected is served too.
  const homes = new Map<Operation['process'], string | undefined>();
  const served = new Set<string | undefined>();
  for (const op of history) {
    if (op.type === 'invoke') homes.set(op.process, op.node);
    else if (op.type === 'ok' && op.time >= finalNs) served.add(homes.get(op.process) ?? op.node);
  }
  // No client was bound to a node that joined later; the liveness probes cover it.
  const known = new Set(membersAt(history, nodesOf(spec), finalNs));
  const members = membersAt(history, nodesOf(spec));
  const roles = rolesOf(spec, members);
  // With regions of their own, the clients that an open loop has used may not cover their nodes.
  const used = spec.regions?.clients && new Set(homes.values());
  const clientNodes = [...new Set(nodesOfClients(spec, roles.servers))].filter(
    (node) => used?.has(node) ?? true,
  );
  const ended = new Set(externalExits(history).map(({ node }) => node));
  const left = members.filter((node) => !ended.has(node));
  if (!canMakeProgress(left, roles) || traits.excuses(members.filter((node) => ended.has(node))))
    return [];
  return clientNodes.filter((node) => known.has(node) && !served.has(node) && !ended.has(node));
}

function unservedClients(run: Evidence): Violation[] {
  // Once the survivors have stalled, the clients do not wait for the whole limit.
  const isOfSurvivors = recordsOf(run.probes, 'check').at(-1)?.name === 'survivors';
  if (isOfSurvivors && majorityServes.check(run).length > 0) return [];
  const unserved = unservedNodes(run);
  if (unserved.length === 0) return [];
  const fromNs = phaseStartNs(run.history, 'final') ?? 0;
  const untilNs = phaseStartNs(run.history, 'end') ?? 0;
  const seconds = Math.round((untilNs - fromNs) / 1e8) / 10;
  const explanation = `${unserved.join(', ')} did not serve any client within ${seconds} s`;
  return [{ explanation, fromNs, untilNs }];
}

/** The requests that a node kept refusing, of the kinds that `servers` are known to serve. */
const refusals = ({ probes, traits }: Evidence, servers: Servers): RequestRecord[] =>
  unservedIn(probes, 'direct').filter(({ isRead }) => traits.serversOf(isRead) === servers);

export const healedClusterServes: Rule = {
  name: 'healed-cluster-serves',
  requires:
    'The clients of every node can read and write. If every node served before the first fault, none may keep refusing.',
  assumes: 'A node that does not serve a request forwards, redirects or refuses it.',
  otherwise: 'liveness failure',
  check: (evidence) => [
    ...unservedClients(evidence),
    ...violationBy(unservedIn(evidence.probes, 'healed')),
    ...violationBy(refusals(evidence, 'every node')),
  ],
};

/** A violation is only inconclusive, because the node may have a role that serves nothing. */
export const followersServe: Rule = {
  name: 'followers-serve',
  requires: 'No node keeps refusing a request that two other nodes serve.',
  assumes: 'Followers have the same role.',
  otherwise: 'inconclusive',
  needs: ['chosen nodes'],
  check: (evidence) =>
    [...Map.groupBy(refusals(evidence, 'several nodes'), ({ isRead }) => isRead)].flatMap(
      ([isRead, refused]) => {
        const serving = firstResponders(evidence.probes, isRead).toSorted().join(' and ');
        return violationBy(refused, `, although ${serving} served it`);
      },
    ),
};

const sizeAdvice = '; if the values are too large, declare `maxValueSize` in the adapter';

/** A violation is only inconclusive, because the system may be right to reject the writes. */
export const failedOperationsRecover: Rule = {
  name: 'failed-operations-recover',
  requires:
    'Writes succeed that had failed the last two times on a key, or the last five times on any.',
  assumes: 'Values up to `maxValueSize` are accepted.',
  otherwise: 'inconclusive',
  check: ({ spec, probes }) =>
    violationBy(
      unservedIn(probes, 'repeat'),
      spec.workloadOptions['valueSize'] === undefined ? '' : sizeAdvice,
    ),
};

/**
 * How many writes must stay invisible for a violation. One write may have been overwritten by an
 * earlier, indeterminate one.
 */
export const fewestInvisibleWrites = 3;

export const writesAreVisible: Rule = {
  name: 'writes-are-visible',
  requires: 'A write that a node acknowledges can be read back there.',
  assumes: 'A stale read catches up within the recovery limit.',
  otherwise: 'safety violation',
  needs: ['read-back'],
  check: ({ probes }) =>
    recordsOf(probes, 'read-back')
      .filter(({ written, seen }) => seen === undefined && written.length >= fewestInvisibleWrites)
      .map(({ node, written, lastRead, fromNs, untilNs }) => ({
        explanation: `${node} acknowledged ${plural(written.length, 'write')} in ${((untilNs - fromNs) / 1e9).toFixed(1)} s`,
        suffix: `, but no read showed any of them: after the write of ${written.at(-1)}, it returned ${lastRead}`,
        fromNs,
        untilNs,
      })),
};
