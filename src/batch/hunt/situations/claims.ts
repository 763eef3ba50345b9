/**
 * Situations as claims of the kind `scenario`. A hunt begins with all of them missed, and each
 * conclusive test adds those that it shows. They never affect a verdict.
 */

import { type Claim, isMissed } from '#packages/core/claim';
import { excuse, excused } from '#packages/core/excuse';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { type Miss, missed, moreTests } from '#packages/core/observation';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { impossibleChecks } from '../generate/check-obstacles.ts';
import { huntPlanOf } from '../generate/plan.ts';
import { showsElections } from '../protocol-depth.ts';
import type { Run } from '../runner.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject, ProbedSubject } from '../subject.ts';
import { requestsIn } from './requests.ts';
import { situations } from './table.ts';

const withoutStrings: Claim = {
  kind: 'scenario',
  name: 'large-values',
  observation: excused([excuse('integers-only')]),
  tests: 0,
};

function untested(kind: Claim['kind'], name: string, miss: Miss): Claim {
  return { kind, name, observation: missed({ ...miss, isOptional: true }), tests: 0 };
}

/** Returns the claims with which a hunt begins. Each is missed until a test reaches it. */
export function owedClaims(subject: ProbedSubject, world: TestSpec['world']): Claim[] {
  const { space, owed, unmet } = huntPlanOf(subject, world);
  const checks = [...impossibleChecks(subject, strategyOf(subject.system, world))].map(
    ([name, { cause, remedy }]) => untested('liveness', name, { cause, remedy }),
  );
  if (space === undefined) return checks;
  const claims = [...owed, ...unmet.keys()].flatMap((name) => {
    const { title: cause, remedy: usual, ownRemedy } = situations[name];
    const other = (ownRemedy && systems.get(subject.system)?.remedies?.[ownRemedy]) || usual;
    const remedy = unmet.get(name) ?? `${moreTests}${other ? `, or ${other}` : ''}`;
    return cause === undefined ? [] : untested('scenario', name, { cause, remedy });
  });
  return [...claims, ...(subject.lostString ? [withoutStrings] : []), ...checks];
}

const once = { kind: 'observed', counts: { tests: 1 } } as const;

/** Returns a claim for each situation that the run reached, by the `faults` that took effect. */
export function shownClaims(
  { spec, outcome: { history, electedNs = [], snapshots = [] } }: Run,
  subject: HuntSubject,
  faults: readonly FaultWindow[],
): Claim[] {
  const { owed, kinds } = huntPlanOf(subject, spec.world);
  const showsLeaders = showsElections(spec);
  const records = { spec, history, faults, kinds, showsLeaders, electedNs, snapshots };
  const evidence = { ...records, ...requestsIn(spec, history) };
  return owed
    .filter((name) => situations[name].isReached?.(evidence))
    .map((name) => ({ kind: 'scenario', name, observation: once, tests: 1 }));
}

/**
 * Whether this is a run's own claim of a snapshot, although it recorded where and when they were
 * installed. The situation's `isReached` then decides instead.
 */
export const isSuperseded = ({ kind, name }: Claim, { snapshots = [] }: Run['outcome']): boolean =>
  kind === 'scenario' && name === 'snapshot' && snapshots.length > 0;

/** Whether a test only says that it had no failover. Other tests have one, or the hunt says why. */
export const isLeftToOthers = (claim: Claim, { finalChecks: own = [] }: TestSpec): boolean =>
  claim.kind === 'liveness' &&
  claim.name === 'failover' &&
  isMissed(claim) &&
  !own.includes('failover');
