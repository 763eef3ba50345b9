/**
 * Situations as claims of the kind `scenario`. A hunt begins with all of them missed, and each
 * conclusive test adds those that it shows. They never affect a verdict.
 */

import type { Claim } from '#packages/core/claim';
import { excuse, excused } from '#packages/core/excuse';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { missed } from '#packages/core/observation';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { agendaOf } from '../generate/plan.ts';
import { showsElections } from '../protocol-depth.ts';
import type { Run } from '../runner.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject, ProbedSubject } from '../subject.ts';
import { impossibleCheckClaims } from './final-checks.ts';
import { requestsIn } from './requests.ts';
import { situations } from './table.ts';

const withoutStrings: Claim = {
  kind: 'scenario',
  name: 'large-values',
  observation: excused([excuse('integers-only')]),
  tests: 0,
};

/**
 * Returns a missed, optional claim for each situation that concerns the hunt, with a remedy. It
 * stands until a test reaches the situation.
 */
function owedSituations(subject: ProbedSubject, world: TestSpec['world']): Claim[] {
  const { space, owed, outOfReach } = agendaOf(subject, world);
  if (space === undefined) return [];
  const claims = [...owed, ...outOfReach.keys()].flatMap((name): Claim[] => {
    const { title: cause, remedy: usual, ownRemedy } = situations[name];
    const other = (ownRemedy && systems.get(subject.system)?.remedies?.[ownRemedy]) || usual;
    if (cause === undefined) return [];
    const remedy = outOfReach.get(name) ?? `run more tests${other ? `, or ${other}` : ''}`;
    const observation = missed({ cause, remedy, isOptional: true });
    return [{ kind: 'scenario', name, observation, tests: 0 }];
  });
  return subject.lostString ? [...claims, withoutStrings] : claims;
}

/** Returns the claims with which a hunt begins, all missed. */
export const owedClaims = (subject: ProbedSubject, world: TestSpec['world']): Claim[] => [
  ...owedSituations(subject, world),
  ...impossibleCheckClaims(subject, strategyOf(subject.system, world)),
];

const once = { kind: 'observed', counts: { tests: 1 } } as const;

/**
 * Returns an observed claim for each situation that the run reached. `faults` are those that took
 * effect.
 */
export function shownClaims(
  { spec, outcome: { history, electedNs = [], snapshots = [] } }: Run,
  subject: HuntSubject,
  faults: readonly FaultWindow[],
): Claim[] {
  const { owed, kinds } = agendaOf(subject, spec.world);
  const showsLeaders = showsElections(spec);
  const evidence = {
    spec,
    history,
    faults,
    kinds,
    showsLeaders,
    electedNs,
    snapshots,
    ...requestsIn(spec, history),
  };
  return owed
    .filter((name) => situations[name].sign?.(evidence))
    .map((name) => ({ kind: 'scenario', name, observation: once, tests: 1 }));
}

/**
 * Whether this is a run's own claim of a snapshot, although it recorded where and when they were
 * installed. The situation's `Sign` then decides instead.
 */
export const isSupersededBySign = (
  { kind, name }: Claim,
  { snapshots = [] }: Run['outcome'],
): boolean => kind === 'scenario' && name === 'snapshot' && snapshots.length > 0;
