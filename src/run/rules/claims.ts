/** The claims of a run's final checks, each with its evidence. */

import { type Claim, isMissed } from '#packages/core/claim';
import { type ExcuseName, excuse, excused } from '#packages/core/excuse';
import { type Counts, type Miss, observed } from '#packages/core/observation';
import type { FinalCheck } from '../../system-kind/tolerance.ts';
import { adapterOf, systems } from '../../systems/index.ts';
import type { TestSpec } from '../spec/spec.ts';
import { evidenceIn, type RecordedRun, rules } from './all.ts';
import { calmRequestsIn, requestsAreAnswered } from './answers.ts';
import { mayRotate } from './calm-leader.ts';
import { evidenceKinds, isCheckable } from './evidence.ts';
import { outageChecks } from './fault-tolerance.ts';
import { expiriesIn, leaseMsOf, overdueLeases } from './leases.ts';
import { type ProbeRecord, recordsOf, requestsOf } from './probes.ts';
import type { Evidence } from './rule.ts';

const claimOf = (name: string, counts: Counts, ifNone: Miss): Claim => ({
  kind: 'liveness',
  name,
  observation: observed(
    Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)),
    ifNone,
  ),
  tests: 1,
  mayBeChance: true,
});

function recordsOfCheck(probes: readonly ProbeRecord[], name: FinalCheck): readonly ProbeRecord[] {
  const from = probes.findIndex((one) => one.kind === 'check' && one.name === name);
  const to = probes.findIndex((one, i) => i > from && one.kind === 'check');
  return from < 0 ? [] : probes.slice(from, to < 0 ? undefined : to);
}

const notReached: Miss = {
  cause: 'the test ended before this check, or without a quorum',
  remedy: 'see its other findings',
  isOptional: true,
};

const excusedClaim = (name: string, by: ExcuseName): Claim => ({
  ...claimOf(name, {}, notReached),
  observation: excused([excuse(by)]),
});

function checkClaim(probes: readonly ProbeRecord[], name: FinalCheck): Claim {
  const own = recordsOfCheck(probes, name);
  const [skipped] = recordsOf(own, 'check-skipped');
  if (skipped !== undefined) {
    const { cause, remedy, isOptional } = skipped;
    return claimOf(name, {}, { cause, remedy, ...(isOptional && { isOptional }) });
  }
  const calm = name === 'idle' ? recordsOf(probes, 'idle') : [];
  const counts = {
    outages: recordsOf(own, 'outage').length,
    'requests during them': requestsOf(own, 'outage').length,
    'writes watched': name === 'replication' ? requestsOf(own, 'healed').length : 0,
    operations: recordsOf(own, 'operation').length,
    'idle periods': calm.filter((one) => !one.isUnderLoad).length,
    'periods with requests': calm.filter((one) => one.isUnderLoad).length,
  };
  return claimOf(name, counts, notReached);
}

/** The miss of a system whose fault tolerance is neither declared nor inferred. */
export function unknownTolerance({ system }: TestSpec): Miss {
  const line =
    system === 'maelstrom'
      ? `--system-options '{"tolerates":"minority"}'`
      : '`tolerates: minority` to the adapter';
  return {
    cause: 'failover was not required, because the fault tolerance of the system is unknown',
    remedy: `add ${line}`,
  };
}

/** Tells the author of a replicated program that a pass says nothing about failover. */
function untestedFailover({ spec, probes, traits }: Evidence): Claim[] {
  const isMaelstrom = spec.system === 'maelstrom';
  const isUsers = spec.systemFile !== undefined || (isMaelstrom && spec.schedule.length > 0);
  const { value } = traits.tolerance ?? {};
  if (!isUsers || spec.nodes < 3 || value === 'none' || value === 0) return [];
  const hasOutage =
    outageChecks.some((name) => spec.finalChecks?.includes(name)) ||
    recordsOf(probes, 'outage').length > 0;
  if (hasOutage) return [];
  const miss =
    value === undefined
      ? unknownTolerance(spec)
      : {
          cause: 'no node was kept down until the others served',
          remedy: 'hunt with the default faults, or test with --final-checks failover',
        };
  return [claimOf('failover', {}, { ...miss, isOptional: true })];
}

/** A single view agrees with itself. */
function memberClaims(probes: readonly ProbeRecord[]): Claim[] {
  const last = recordsOf(probes, 'members').at(-1);
  if (last === undefined) return [];
  const { length } = Object.keys(last.views);
  const miss = {
    cause: 'fewer than two members reported their voters',
    remedy: "make the adapter's `members` work at every node, also after a restart",
  };
  return [claimOf('members', { 'views compared': length > 1 ? length : 0 }, miss)];
}

function catchUpClaims({ spec, probes }: Evidence): Claim[] {
  const voters = [...recordsOf(probes, 'applied'), ...recordsOf(probes, 'idle-replica')];
  const excuses = voters.flatMap((one) => (one.excuse ? excuse(one.excuse, one.node) : []));
  const own = systems.get(spec.system)?.remedies?.progress;
  if (requestsOf(probes, 'return').length + voters.length === 0) return [];
  const remedy =
    spec.systemFile === undefined || systems.get(spec.system)?.ownWorkloads
      ? 'a stuck node is noticed only when it must serve'
      : 'add `committed` to `leads` in the adapter';
  const counts = {
    'returning nodes watched': recordsOf(probes, 'catch-up').length,
    'voters watched': voters.length,
  };
  const cause = 'no returning node reported its commit index';
  const claim = claimOf('catch-up', counts, { cause, remedy: own ?? remedy, isOptional: true });
  return [excuses.length > 0 ? { ...claim, observation: excused(excuses) } : claim];
}

function leaseClaims({ spec, history }: Evidence): Claim[] {
  const leaseMs = leaseMsOf(spec);
  if (leaseMs === undefined) return [];
  const isAwaited = leaseMs <= spec.recoveryTimeoutMs;
  const miss: Miss = {
    cause: isAwaited
      ? 'no abandoned lock was granted again'
      : 'the final reads do not await a lease that exceeds the recovery timeout',
    remedy: isAwaited ? 'test for longer' : 'set --recovery-timeout to at least the lease',
    isOptional: true,
  };
  const claim = claimOf('leases', { 'expired leases': isAwaited ? expiriesIn(history) : 0 }, miss);
  const isExcused = overdueLeases({ spec, history }).some(({ mayBeSkewed }) => mayBeSkewed);
  return [isExcused ? { ...claim, observation: excused([excuse('skewed-lease')]) } : claim];
}

const latencyClaims = (probes: readonly ProbeRecord[]): Claim[] =>
  recordsOf(probes, 'short-steps').map(() => excusedClaim('progress', 'long-steps'));

/**
 * Returns a claim for each rule whose evidence the run lacks, if an adapter or an option could
 * supply it. A single node has no replicas to compare, and a final check states its own gaps.
 */
function uncheckedRules({ spec, probes }: Evidence): Claim[] {
  const { evidence } = recordsOf(probes, 'start')[0] ?? {};
  if (evidence === undefined || spec.nodes === 1 || !adapterOf(spec.system)) return [];
  return rules.flatMap((rule) => {
    if (rule.otherwise !== 'liveness failure' || rule.finalChecks || isCheckable(rule, evidence))
      return [];
    const lacks = rule.needs?.flatMap((name) => evidenceKinds[name].lack ?? []) ?? [];
    if (lacks.length === 0) return [];
    const cause = lacks.map((one) => one.cause).join(', and ');
    const remedy = lacks.map((one) => one.remedy).join(', or ');
    return claimOf(rule.name, {}, { cause, remedy, isOptional: true });
  });
}

function answerClaims(run: Evidence): Claim[] {
  const { evidence = [] } = recordsOf(run.probes, 'start')[0] ?? {};
  if (!isCheckable(requestsAreAnswered, evidence)) return [];
  const probed = recordsOf(run.probes, 'answers')[0]?.sent ?? 0;
  const { sent, unanswered } = calmRequestsIn(run);
  // Only the probe can clear the suspicion of an unanswered request.
  const count = unanswered.length === 0 ? sent : probed;
  return [claimOf(requestsAreAnswered.name, { 'requests without faults': count }, notReached)];
}

/**
 * Returns the claims that say what the final checks and the other probes have tested. Empty without
 * probes.
 */
export function finalClaims(run: RecordedRun): Claim[] {
  const evidence = evidenceIn(run);
  const { spec, probes } = evidence;
  if (probes.length === 0) return [];
  const { finalChecks = [] } = spec;
  return [
    ...finalChecks.map((name) =>
      name === 'idle' && mayRotate(evidence)
        ? excusedClaim(name, 'rotating-leader')
        : checkClaim(probes, name),
    ),
    ...untestedFailover(evidence),
    ...uncheckedRules(evidence),
    ...answerClaims(evidence),
    ...catchUpClaims(evidence),
    ...memberClaims(probes),
    ...leaseClaims(evidence),
    ...latencyClaims(probes),
  ];
}

/** For each check that started: 1 if it could have failed, and otherwise 0. */
export const finalCheckCounters = (probes: readonly ProbeRecord[]): Counts =>
  Object.fromEntries(
    recordsOf(probes, 'check').map(({ name }) => [
      name,
      Number(!isMissed(checkClaim(probes, name))),
    ]),
  );
