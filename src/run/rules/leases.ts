/** The rule on locks whose holders have abandoned them. */

import { keyName } from '#checkers/identity';
import { calledBefore } from '#checkers/objects/findings';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { isRefusal } from '#packages/core/history/refusal';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { algorithmOf } from '../../systems/index.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { Evidence, Rule, Violation } from './rule.ts';

/** Returns the lease of the lock workload. Undefined unless the test has locks that must expire. */
export function leaseMsOf({ system, workload, workloadOptions }: TestSpec): number | undefined {
  const { leaseMs } = workloadOptions;
  const isLeased = workload === 'lock' && algorithmOf(system) === undefined;
  return isLeased && typeof leaseMs === 'number' ? leaseMs : undefined;
}

const byLock = (history: History): Pair[][] => [
  ...Map.groupBy(pairs(history), ({ invoke }) => invoke.key).values(),
];

/**
 * Counts the grants of a lock that another followed, although no client had tried to release them.
 */
export const expiriesIn = (history: History): number =>
  byLock(history).flatMap((all) => {
    const releases = all.filter(({ invoke }) => invoke.f === 'release');
    const released = new Set(
      releases.flatMap(({ invoke, completion }) =>
        completion?.type === 'fail' || completion?.value === false ? [] : invoke.value,
      ),
    );
    return all
      .filter(({ invoke, completion }) => invoke.f === 'acquire' && completion?.type === 'ok')
      .slice(0, -1)
      .filter(({ completion }) => !released.has(completion?.value));
  }).length;

/**
 * Each refused acquire of one lock, with the last time before it at which it may have been granted.
 */
function refusalsIn(all: readonly Pair[]) {
  const acquires = all.filter(({ invoke }) => invoke.f === 'acquire');
  const grants = acquires.filter(({ completion }) => completion?.type !== 'fail');
  const latestNs = [0];
  for (const { completion } of grants)
    latestNs.push(Math.max(latestNs.at(-1) ?? 0, completion?.time ?? Infinity));
  return acquires.flatMap(({ invoke, completion }) =>
    completion !== undefined && isRefusal(completion)
      ? { invoke, grantedNs: latestNs[calledBefore(grants, completion.index)] ?? 0 }
      : [],
  );
}

/** The refusals of a lock that should have been free by then. */
export function overdueLeases({ spec, history }: Pick<Evidence, 'spec' | 'history'>) {
  const leaseMs = leaseMsOf(spec);
  const healedNs = leaseMs === undefined ? undefined : phaseStartNs(history, 'final');
  if (leaseMs === undefined || healedNs === undefined) return [];
  // A deadline that was taken from a skewed clock lasts longer by its offset.
  const wasSkewed = faultWindowsOf(history).some(
    ({ kind, outcome }) => kind === 'clock' && outcome.kind !== 'skipped',
  );
  return byLock(history)
    .flatMap(refusalsIn)
    .map(({ invoke, grantedNs }) => ({
      invoke,
      // A new leader may start every lease anew.
      fromNs: Math.max(grantedNs, healedNs),
      mayBeSkewed: wasSkewed && grantedNs < healedNs,
    }))
    .filter(
      ({ invoke, fromNs }) => invoke.time - fromNs > (leaseMs + spec.recoveryTimeoutMs) * 1e6,
    );
}

export const leasesExpire: Rule = {
  name: 'leases-expire',
  requires:
    'With `leaseMs`, no lock stays held for its lease plus the recovery limit. After a clock fault, a grant before the heal is [excused](#excuses).',
  assumes: 'Clients do not renew leases, and a lease lasts no longer than `leaseMs`.',
  otherwise: 'liveness failure',
  needs: ['leases'],
  check({ spec, history }): Violation[] {
    const overdue = overdueLeases({ spec, history }).find(({ mayBeSkewed }) => !mayBeSkewed);
    if (overdue === undefined) return [];
    const { invoke, fromNs } = overdue;
    const seconds = ((invoke.time - fromNs) / 1e9).toFixed(1);
    return [
      {
        explanation: `the lock ${keyName(invoke.key)} stayed held for ${seconds} s without a new grant`,
        suffix: `, although leaseMs is ${leaseMsOf(spec)}`,
        fromNs,
        untilNs: invoke.time,
      },
    ];
  },
};
