/** Chooses the final checks of a generated test (docs/liveness.md#fault-tolerance). */

import { membership, transfer } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream } from '#packages/core/random/random';
import { expendable } from '#packages/core/roles';
import { outageFaultOf } from '../../../run/recovery/outages.ts';
import { usesOneKey } from '../../../run/recovery/sentinel.ts';
import { mayLoseVoters } from '../../../run/recovery/survivors.ts';
import { toleranceOf } from '../../../run/rules/traits.ts';
import { isLeaderless, nodesOf } from '../../../run/spec/build-spec.ts';
import { isExcluded } from '../../../run/spec/possible-faults.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { type FinalCheck, finalChecks } from '../../../system-kind/tolerance.ts';
import { agendaOf, planOf } from './plan.ts';
import type { Strategy } from './strategy.ts';

/** Slower links may cause elections in a correct cluster. */
const idleLatencyMsMax = 2;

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

function applies(check: FinalCheck, spec: TestSpec, kinds: readonly string[]): boolean {
  const roles = rolesOf(spec);
  const has = (kind: string): boolean => kinds.includes(kind) && !isExcluded(kind, [spec.system]);
  if (check === 'transfers')
    return (
      has(transfer.kind) && roles.voters.filter((node) => roles.servers.includes(node)).length > 1
    );
  if (check === 'reconfiguration') return has(membership.kind) && roles.voters.length > 2;
  const { value = 'none' } = toleranceOf(spec) ?? {};
  const spare =
    typeof value === 'number'
      ? Math.min(value, spec.nodes - 1)
      : expendable(nodesOf(spec), roles).length;
  if (value === 'none' || spare === 0) return false;
  if (check === 'survivors')
    return spec.sentinel === true && endsInFaults(spec) && allowsSurvivors(spec, kinds);
  if (check === 'replication') return applies('pauses', spec, kinds);
  if (check !== 'idle') return kinds.includes(outageFaultOf(spec, check) ?? '');
  const isFast =
    spec.regions === undefined &&
    (spec.sim?.network.latencyMs.mean ?? Infinity) <= idleLatencyMsMax;
  return spec.world === 'sim' && isFast && !isLeaderless(spec);
}

/**
 * Whether a test can have the final check `survivors`. Its write needs a key of its own, which a
 * node with a single register lacks.
 */
export const allowsSurvivors = (spec: TestSpec, kinds: readonly string[]): boolean =>
  !usesOneKey(spec) && !mayLoseVoters(spec) && applies('failover', spec, kinds);

/** The final checks that a test can have with these fault kinds. */
export const applicableChecks = (spec: TestSpec, kinds: readonly string[]): FinalCheck[] =>
  finalChecks.filter((check) => applies(check, spec, kinds));

/** Such a test is shorter than most checks. */
const hasRandomFaults = ({ schedule }: TestSpec): boolean =>
  schedule.some(({ sequence }) => sequence === 'random-faults' || sequence === 'random-operations');

/** Wraps a generator so that the seed chooses the final checks of each test. */
export const withFinalChecks =
  (generate: Strategy['generate']): Strategy['generate'] =>
  (subject, seed) => {
    const { finalChecks: _, ...spec } = generate(subject, seed);
    const plan = planOf(subject, spec.world, seed);
    const random = independentStream(seed, 'final-checks');
    const isDue = (check: FinalCheck): boolean => {
      const oneIn = spec.focus === undefined ? undefined : plan.focus.finalChecks?.[check];
      if (oneIn !== undefined && random.below(oneIn) === 0) return true;
      if (check === 'replication' || check === 'survivors' || !plan.has(check)) return false;
      return check === 'failover' || !hasRandomFaults(spec);
    };
    const { kinds } = agendaOf(subject, spec.world);
    const chosen = finalChecks.filter((one) => isDue(one) && applies(one, spec, kinds));
    const schedule = chosen.includes('survivors') ? untilHeal(spec) : spec.schedule;
    return chosen.length > 0 ? { ...spec, schedule, finalChecks: chosen } : spec;
  };
