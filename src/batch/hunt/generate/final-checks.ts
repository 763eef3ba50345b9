/** Chooses the final checks of a generated test (docs/liveness.md#fault-tolerance). */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { getOrCreate } from '#packages/core/maps';
import { independentStream } from '#packages/core/random/random';
import { mayLoseVoters } from '../../../run/recovery/survivors.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type FinalCheck, finalChecks } from '../../../system-kind/tolerance.ts';
import type { HuntSubject } from '../subject.ts';
import { obstacleTo } from './check-obstacles.ts';
import type { Plan } from './plan.ts';
import type { Strategy } from './strategy.ts';

/** Otherwise the cluster has recovered by the end of the workload. */
const endsInFaults = ({ schedule, time }: TestSpec): boolean =>
  schedule.some((entry) => entry.sequence !== undefined && reachesEnd(entry, time));

const reachesEnd = (entry: ScheduleEntry, time: number): boolean =>
  entry.at + entry.for >= Math.floor(1000 * time);

/** The heal waits for the last requests. Without faults, the cluster would recover meanwhile. */
const untilHeal = ({ schedule, time, opTimeoutMs }: TestSpec): ScheduleEntry[] =>
  schedule.map((entry) =>
    reachesEnd(entry, time) ? { ...entry, for: entry.for + 3 * opTimeoutMs } : entry,
  );

const applies = (check: FinalCheck, spec: TestSpec, kinds: readonly string[]): boolean =>
  obstacleTo(check, spec, kinds) === undefined &&
  (check !== 'survivors' ||
    (spec.sentinel === true && endsInFaults(spec) && allowsSurvivors(spec, kinds)));

/** Whether a test can have the final check `survivors`. */
export const allowsSurvivors = (spec: TestSpec, kinds: readonly string[]): boolean =>
  !mayLoseVoters(spec) && obstacleTo('survivors', spec, kinds) === undefined;

/** Such a test is shorter than most checks. */
const hasRandomFaults = ({ schedule }: TestSpec): boolean =>
  schedule.some(({ sequence }) => sequence === 'random-faults' || sequence === 'random-operations');

/** Gives a test the final checks of its plan. */
export function withFinalChecks(test: TestSpec, plan: Plan): TestSpec {
  const { finalChecks: _, ...spec } = test;
  const random = independentStream(spec.seed, 'final-checks');
  const isDue = (check: FinalCheck): boolean => {
    const oneIn = spec.focus === undefined ? undefined : plan.test.finalChecks?.[check];
    if (oneIn !== undefined && random.below(oneIn) === 0) return true;
    if (check === 'idle' || check === 'replication' || check === 'survivors') return false;
    return plan.has(check) && (check === 'failover' || !hasRandomFaults(spec));
  };
  const chosen = finalChecks.filter((one) => isDue(one) && applies(one, spec, plan.kinds));
  return chosen.reduce(withFinalCheck, spec);
}

/**
 * Checks with the same turn share a test, and so its longer final phase. `idle` is cheap, and comes
 * often enough for the short hunts of a campaign.
 */
const turns: Readonly<Record<FinalCheck, Pick<Turn, 'at' | 'every'>>> = {
  idle: { at: 7, every: 15 },
  transfers: { at: 16 },
  reconfiguration: { at: 16 },
  replication: { at: 32 },
  pauses: { at: 32 },
  isolation: { at: 32 },
  failover: { at: 44 },
  'long-outage': { at: 44 },
  survivors: { at: 58 },
};

/** A check may then be skipped, and a removed node may disrupt even a correct cluster. */
const mayChangeVoters = ({ episode, schedule }: TestSpec): boolean =>
  Boolean(episode?.spares) ||
  schedule.some(({ fault }) => ['membership', 'damage'].includes(fault.kind));

/** Returns the same test with this check too. */
export const withFinalCheck = (spec: TestSpec, check: FinalCheck): TestSpec => ({
  ...spec,
  ...(check === 'survivors' && !spec.finalChecks?.includes(check) && { schedule: untilHeal(spec) }),
  finalChecks: finalChecks.filter((one) => one === check || spec.finalChecks?.includes(one)),
});

/** Returns the turns of the final checks, for a hunt with these fault kinds. */
export const finalCheckTurns = (
  kinds: readonly string[],
  allows: (check: FinalCheck, spec: TestSpec) => boolean = () => true,
): Turn[] =>
  finalChecks.map((check) => {
    // A hunt of membership changes alone has no test without them.
    const isAlone = check === 'reconfiguration' && kinds.length === 1;
    return {
      ...turns[check],
      fits: (spec) =>
        (isAlone || !mayChangeVoters(spec)) && allows(check, spec) && applies(check, spec, kinds),
      add: (spec) => withFinalCheck(spec, check),
    };
  });

/** A check that some tests of every hunt must have, so that no range of 100 seeds lacks it. */
export interface Turn {
  /** A turn begins at this seed, and then after `every` seeds. It lasts until a test fits. */
  readonly at: number;
  readonly every?: number;
  readonly fits: (spec: TestSpec) => boolean;
  readonly add: (spec: TestSpec) => TestSpec;
}

/** Any 100 seeds then contain the first 26 of a turn. */
const usualPeriod = 75;

/**
 * Wraps a generator so that the first test that fits a turn gets its check. Earlier tests are
 * generated again to find it, because a plan depends only on its seed.
 */
export function withTurns(
  generate: Strategy['generate'],
  turnsOf: (subject: HuntSubject) => readonly Turn[],
): Strategy['generate'] {
  // Seeds usually come in order, so the tests of the last period spare most of that work.
  const recent = new WeakMap<HuntSubject, Map<number, TestSpec>>();
  return (subject, seed) => {
    const own = generate(subject, seed);
    const tests = (recent.get(subject) ?? new Map<number, TestSpec>()).set(seed, own);
    recent.set(subject, tests);
    for (const other of tests.keys()) if (Math.abs(seed - other) > usualPeriod) tests.delete(other);
    const testOf = (earlier: number): TestSpec =>
      getOrCreate(tests, earlier, () => generate(subject, earlier));
    function isDue({ at, every = usualPeriod, fits }: Turn): boolean {
      if (seed < at || !fits(own)) return false;
      const start = seed - ((seed - at) % every);
      for (let earlier = seed - 1; earlier >= start; earlier -= 1)
        if (fits(testOf(earlier))) return false;
      return true;
    }
    const due = turnsOf(subject).filter(isDue);
    return due.reduce((spec, { add }) => add(spec), own);
  };
}
