/**
 * Reports situations as claims of the kind `scenario`, so that the summary can list those that no
 * test reached. A hunt begins with all of them missed, and each conclusive test adds those that it
 * reached. They never affect a verdict.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance. A
 * claim records whether something was exercised, and a missed one names its cause and a remedy.
 */

import { type Claim, isMissed } from '#packages/core/claim';
import { excuse, excused } from '#packages/core/excuse';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { type Miss, missed, moreTests } from '#packages/core/observation';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { programSimulatorOf, systems } from '../../../systems/index.ts';
import { impossibleChecks } from '../generate/check-obstacles.ts';
import { huntPlanOf } from '../generate/plan.ts';
import { showsElections } from '../protocol-depth.ts';
import type { Run } from '../runner.ts';
import { strategyOf } from '../strategies.ts';
import type { HuntSubject, ProbedSubject } from '../subject.ts';
import { requestsIn } from './requests.ts';
import { situations } from './table.ts';

/** The claim that excuses large values if the system cannot store strings. */
const withoutStrings: Claim = {
  kind: 'scenario',
  name: 'large-values',
  observation: excused([excuse('integers-only')]),
  tests: 0,
};

function untested(kind: Claim['kind'], name: string, miss: Miss): Claim {
  return { kind, name, observation: missed({ ...miss, isOptional: true }), tests: 0 };
}

const withoutSearch = untested('scenario', 'search', {
  cause: "the explorer's search, which cannot model this hunt's workload, guarantee or options",
  remedy: 'also hunt without them, as hunt-reference.md lists',
});

/** Returns the claims with which a hunt begins. Each counts as missed until a test reaches it. */
export function requiredClaims(subject: ProbedSubject, world: TestSpec['world']): Claim[] {
  const { space, required, unmet, isExplored } = huntPlanOf(subject, world);
  const checks = [...impossibleChecks(subject, strategyOf(subject.system, world))].map(
    ([name, { cause, remedy }]) => untested('liveness', name, { cause, remedy }),
  );
  if (space === undefined) return checks;
  const claims = [...required, ...unmet.keys()].flatMap((name) => {
    const { title: cause, remedy: defaultRemedy, ownRemedy } = situations[name];
    const advice =
      (ownRemedy && systems.get(subject.system)?.remedies?.[ownRemedy]) || defaultRemedy;
    const remedy = unmet.get(name) ?? `${moreTests}${advice ? `, or ${advice}` : ''}`;
    return cause === undefined ? [] : untested('scenario', name, { cause, remedy });
  });
  const isStepped = world === 'sim' && programSimulatorOf(subject.system)?.loop !== undefined;
  const search = isStepped && !isExplored ? [withoutSearch] : [];
  return [...search, ...claims, ...(subject.lostString ? [withoutStrings] : []), ...checks];
}

const observedOnce = { kind: 'observed', counts: { tests: 1 } } as const;

/** Returns a claim for each situation that the run reached. `faults` are those that took effect. */
export function shownClaims(
  { spec, outcome: { history, electedNs = [], snapshots = [] } }: Run,
  subject: HuntSubject,
  faults: readonly FaultWindow[],
): Claim[] {
  const { required, kinds } = huntPlanOf(subject, spec.world);
  const showsLeaders = showsElections(spec);
  const records = { spec, history, faults, kinds, showsLeaders, electedNs, snapshots };
  const evidence = { ...records, ...requestsIn(spec, history) };
  return required
    .filter((name) => situations[name].isReached?.(evidence))
    .map((name) => ({ kind: 'scenario', name, observation: observedOnce, tests: 1 }));
}

/**
 * Whether a hunt drops a run's own `snapshot` claim in favour of the situation `snapshot`. It does
 * so if the run recorded where and when snapshots were installed.
 */
export const isSuperseded = ({ kind, name }: Claim, { snapshots = [] }: Run['outcome']): boolean =>
  kind === 'scenario' && name === 'snapshot' && snapshots.length > 0;

/**
 * Whether a claim only says that the test had no `failover` check. A hunt drops it, because other
 * tests have that check, or the summary says why none can.
 */
export const isLeftToOthers = (claim: Claim, { finalChecks: own = [] }: TestSpec): boolean =>
  claim.kind === 'liveness' &&
  claim.name === 'failover' &&
  isMissed(claim) &&
  !own.includes('failover');
