/**
 * Chooses the final checks of a generated test (docs/liveness.md#fault-tolerance).
 *
 * A final check is an outage or an operation that follows the workload, such as a failover.
 * `survivors` keeps some nodes down after the faults, and requires the others to serve. The checks
 * are costly, so seeds take turns, and a seed's `Plan` adds further ones.
 */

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

/**
 * Whether a fault of a sequence lasts until the end of the workload. Otherwise the cluster has
 * recovered by then.
 */
const endsInFaults = ({ schedule, time }: TestSpec): boolean =>
  schedule.some((entry) => entry.sequence !== undefined && reachesEnd(entry, time));

const reachesEnd = (entry: ScheduleEntry, time: number): boolean =>
  entry.at + entry.for >= Math.floor(1000 * time);

/**
 * Extends a fault that reaches the end of the workload until the final heal. That heal waits for
 * the last requests, and the cluster must not recover meanwhile.
 */
export const untilHeal = (entry: ScheduleEntry, { opTimeoutMs }: TestSpec): ScheduleEntry => ({
  ...entry,
  for: entry.for + 3 * opTimeoutMs,
});

const extendedUntilHeal = (spec: TestSpec): ScheduleEntry[] =>
  spec.schedule.map((entry) => (reachesEnd(entry, spec.time) ? untilHeal(entry, spec) : entry));

const applies = (check: FinalCheck, spec: TestSpec, kinds: readonly string[]): boolean =>
  check === 'survivors'
    ? canCheckSurvivors(spec, kinds) && endsInFaults(spec)
    : obstacleTo(check, spec, kinds) === undefined;

/** Whether `survivors` would run in this test. Only the sentinel shows that it has a key. */
export const canCheckSurvivors = (spec: TestSpec, kinds: readonly string[]): boolean =>
  spec.sentinel === true && allowsSurvivors(spec, kinds);

/** Whether a test can have the final check `survivors`. */
export const allowsSurvivors = (spec: TestSpec, kinds: readonly string[]): boolean =>
  !mayLoseVoters(spec) && obstacleTo('survivors', spec, kinds) === undefined;

/** Whether the test consists of random faults. Such a test is shorter than most final checks. */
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
 * The seeds at which each final check is due (see `Turn`). Checks with the same `at` share a test,
 * so that fewer tests have a long final phase. `idle` is cheap, and comes often enough for the
 * short hunts of a campaign.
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

/**
 * Whether the test may change the set of voters. A check may then be skipped, and a removed node
 * may disrupt even a correct cluster.
 */
const mayChangeVoters = ({ episode, schedule }: TestSpec): boolean =>
  Boolean(episode?.spares) ||
  schedule.some(({ fault }) => ['membership', 'damage'].includes(fault.kind));

/** Returns the test with this final check added. */
export const withFinalCheck = (spec: TestSpec, check: FinalCheck): TestSpec => ({
  ...spec,
  ...(check === 'survivors' &&
    !spec.finalChecks?.includes(check) && { schedule: extendedUntilHeal(spec) }),
  finalChecks: finalChecks.filter((one) => one === check || spec.finalChecks?.includes(one)),
});

/** Returns the turns of the final checks, for a hunt with these fault kinds. */
export const finalCheckTurns = (
  kinds: readonly string[],
  allows: (check: FinalCheck, spec: TestSpec) => boolean = () => true,
): Turn[] =>
  finalChecks.map((check) => {
    // A hunt whose only fault is membership changes has no test without them, so any of its tests
    // may get this check.
    const isOnlyMembership = check === 'reconfiguration' && kinds.length === 1;
    return {
      ...turns[check],
      fits: (spec) =>
        (isOnlyMembership || !mayChangeVoters(spec)) &&
        allows(check, spec) &&
        applies(check, spec, kinds),
      add: (spec) => withFinalCheck(spec, check),
    };
  });

/**
 * The recurring turn of a final check, which ensures that any range of 100 seeds has that check.
 */
export interface Turn {
  /**
   * A turn begins at the seed `at`, and again every `every` seeds. It lasts until a test `fits`,
   * which then gets the check.
   */
  readonly at: number;
  readonly every?: number;
  readonly fits: (spec: TestSpec) => boolean;
  readonly add: (spec: TestSpec) => TestSpec;
}

/**
 * The default of `Turn.every`. Any 100 consecutive seeds then contain the first 26 seeds of a turn,
 * among which a test is likely to fit.
 */
const defaultPeriod = 75;

/**
 * Wraps a generator so that the first test that fits a turn gets its check. To tell whether a test
 * is the first, the turn's earlier tests are generated again: a test must depend only on its seed,
 * and not on which seeds have run.
 */
export function withTurns(
  generate: Strategy['generate'],
  turnsOf: (subject: HuntSubject) => readonly Turn[],
): Strategy['generate'] {
  // The tests of the last period are cached. Seeds usually come in order, so few are generated
  // twice.
  const recent = new WeakMap<HuntSubject, Map<number, TestSpec>>();
  return (subject, seed) => {
    const test = generate(subject, seed);
    const tests = (recent.get(subject) ?? new Map<number, TestSpec>()).set(seed, test);
    recent.set(subject, tests);
    for (const other of tests.keys())
      if (Math.abs(seed - other) > defaultPeriod) tests.delete(other);
    const testOf = (earlier: number): TestSpec =>
      getOrCreate(tests, earlier, () => generate(subject, earlier));
    function isDue({ at, every = defaultPeriod, fits }: Turn): boolean {
      if (seed < at || !fits(test)) return false;
      const start = seed - ((seed - at) % every);
      for (let earlier = seed - 1; earlier >= start; earlier -= 1)
        if (fits(testOf(earlier))) return false;
      return true;
    }
    const due = turnsOf(subject).filter(isDue);
    return due.reduce((spec, { add }) => add(spec), test);
  };
}
