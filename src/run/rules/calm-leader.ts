/** The rule that a calm cluster keeps its leader, and its excuse for one that rotates. */

import { type Miss, notApplicable } from '#packages/core/observation';
import { plural } from '#reports/kit/text';
import { systems } from '../../systems/index.ts';
import { isLeaderless } from '../spec/build-spec.ts';
import type { TestSpec } from '../spec/spec.ts';
import { recordsOf } from './probes.ts';
import type { Evidence, Rule, Violation } from './rule.ts';

/**
 * The lengths of the calm periods in election timeouts, and how many in a row must have elections.
 * One election may have an earlier cause, such as a delayed message. Real time is dear and a busy
 * host causes elections too, so real periods are shorter, and more of them must agree.
 */
export const calmPeriodsIn = {
  sim: { idle: 20, underLoad: 10, count: 2 },
  real: { idle: 5, underLoad: 5, count: 4 },
} as const;

/**
 * In election timeouts. A leader that followers depose by their timers lasts one or two, and one
 * that rotates on purpose usually much longer.
 */
const shortTenure = 4;

export const unknownLeader: Miss = {
  cause: 'the leader was unknown',
  remedy: 'add `leads` or `events.leader` to the adapter',
};

/** Why the system need not keep a leader; undefined if it must. */
export function whyNoStableLeader(spec: TestSpec): Miss | undefined {
  const kind = systems.get(spec.system);
  if (kind?.stableLeader === false) {
    const cause = 'the adapter declares that leadership rotates';
    return { cause, remedy: 'remove `stableLeader: false` if it does not', isOptional: true };
  }
  if (!isLeaderless(spec)) return undefined;
  const hasNone = kind?.algorithm !== undefined || kind?.hasOwnIo === false;
  return hasNone ? { cause: 'the system has no leader', remedy: notApplicable } : unknownLeader;
}

/** Consecutive calm periods that all had elections. */
interface Unrest extends Required<Pick<Violation, 'explanation' | 'fromNs' | 'untilNs'>> {
  /** Whether leadership may rotate like this on purpose. */
  readonly isExcused: boolean;
  /** Whether another node took over in every period. */
  readonly isRotation: boolean;
}

function unrestIn({ spec, probes }: Evidence, isUnderLoad: boolean): Unrest[] {
  const lengths = calmPeriodsIn[spec.world];
  const periods = recordsOf(probes, 'idle').filter((one) => !one.isUnderLoad === !isUnderLoad);
  const [first, last] = [periods[0], periods[lengths.count - 1]];
  if (!first || !last || periods.some((one) => one.elections === 0)) return [];
  const elections = periods.reduce((sum, one) => sum + one.elections, 0);
  const renewals = periods.reduce((sum, one) => sum + (one.renewals ?? 0), 0);
  const timeouts = lengths.count * (isUnderLoad ? lengths.underLoad : lengths.idle);
  const isDeclared = systems.get(spec.system)?.stableLeader === true;
  const mustStay = spec.world === 'sim' && (isDeclared || last.mustStay === true);
  const load = isUnderLoad ? 'with one write at a time' : 'without requests';
  const count = `at least ${plural(elections, 'election')} in ${timeouts} election timeouts`;
  return [
    {
      explanation: `without faults and ${load}, there were ${count} (first leader: ${first.before}; last: ${last.after})`,
      fromNs: first.fromNs,
      untilNs: last.untilNs,
      isExcused: !mustStay && (elections - renewals) * shortTenure < timeouts,
      isRotation: periods.every((one) => one.elections > (one.renewals ?? 0)),
    },
  ];
}

const unrestOf = (evidence: Evidence): Unrest[] =>
  [false, true].flatMap((isUnderLoad) => unrestIn(evidence, isUnderLoad));

/**
 * Whether elections kept occurring, but the leader changed so rarely that this may be the design.
 */
export const mayRotate = (evidence: Evidence): boolean =>
  unrestOf(evidence).some(({ isExcused }) => isExcused);

export const calmLeaderStays: Rule = {
  name: 'calm-leader-stays',
  requires:
    'A healed cluster [keeps its leader](liveness.md#a-stable-leader), without requests and with them.',
  assumes:
    'Leadership passes to another node slowly at most, unless the adapter has `stableLeader: false`.',
  otherwise: 'liveness failure',
  finalChecks: ['idle'],
  check(evidence) {
    const { system, systemFile } = evidence.spec;
    const canDeclare = systemFile !== undefined && systems.get(system)?.stableLeader === undefined;
    const suffix = canDeclare ? '; if it rotates by design, declare `stableLeader: false`' : '';
    return unrestOf(evidence)
      .filter(({ isExcused }) => !isExcused)
      .map(({ explanation, fromNs, untilNs }) => ({
        explanation,
        fromNs,
        untilNs,
        when: '',
        suffix,
      }));
  },
};

/**
 * A leader that resigns on purpose and one whose timer deposes it look alike, so only the adapter
 * can decide. On a real host, the load of the machine may be the cause.
 */
export const rotationIsDeclared: Rule = {
  name: 'rotation-is-declared',
  requires:
    'Leadership does not keep passing to other nodes of a calm simulated cluster, even slowly.',
  assumes: 'A design that rotates its leader has `stableLeader: false`.',
  otherwise: 'inconclusive',
  finalChecks: ['idle'],
  check: (evidence) =>
    unrestOf(evidence)
      .filter(
        ({ isExcused, isRotation }) => isExcused && isRotation && evidence.spec.world === 'sim',
      )
      .slice(0, 1)
      .map(({ explanation }) => ({
        explanation,
        suffix: '; if it rotates by design, declare `stableLeader: false`, and otherwise `true`',
      })),
};
