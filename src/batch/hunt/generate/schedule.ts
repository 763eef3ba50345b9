/** The faults of real clusters and simulated programs: which kinds they get, and in which style of schedule. */

import { faults, faultsOf, shippedKinds } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { expendable } from '#packages/core/roles';
import { known } from '../../../run/spec/known.ts';
import { isExcluded, needsPeers, possibleKinds } from '../../../run/spec/possible-faults.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { drawDenseSchedule, someFaults } from './dense.ts';
import { faultPatterns, patternsWithLosses } from './fault-patterns.ts';
import { drawSchedule } from './patterned.ts';
import type { FaultSpace } from './reactions.ts';
import { between, type Pattern } from './timing-patterns.ts';

/** The fault kinds that need no privileges, and that every system must tolerate. */
export const usualKinds: readonly string[] = shippedKinds.filter(
  (kind) => faults.get(kind)?.isUsual,
);

/** Those of the usual kinds that this system can have. Throws BadInput for an unknown system. */
export function usualKindsOf({ system, systemOptions = {}, nodes }: HuntSubject) {
  const kind = known(systems, 'system', system);
  const options = kind.options.safeParse(systemOptions);
  const running = options.success ? kind.running?.(options.data) : undefined;
  const possible = (running?.faults ?? possibleKinds(kind)).filter(
    (one) => !isExcluded(one, [system]),
  );
  if (running !== undefined) return possible;
  return usualKinds.filter((one) => possible.includes(one) && !(nodes === 1 && needsPeers(one)));
}

/** The allowed kinds in random order. Throws BadInput for an unknown kind. */
export const shuffledKinds = (subject: HuntSubject, random: Random): readonly string[] =>
  shuffle(
    random,
    faultsOf(subject.nemesis ?? usualKindsOf(subject)).map(({ kind }) => kind),
  );

/** A kill stands in for a power loss that is not allowed. Other faults that are not allowed are dropped. */
const restricted =
  (pattern: Pattern, space: FaultSpace): Pattern =>
  (random, options) => {
    const allows = (kind: string): boolean => space.faults.some((one) => one.kind === kind);
    return pattern(random, options).flatMap((slot) => {
      if (slot.fault === undefined || allows(slot.fault.kind)) return [slot];
      if (slot.fault.kind === 'power-loss') return [{ ...slot, fault: { kind: 'kill' } }];
      // `drawSchedule` fills a slot that stops or isolates a node with an allowed fault.
      return faults.get(slot.fault.kind)?.isGrave ? [slot] : [];
    });
  };

export function patterned(
  random: Random,
  spec: TestSpec,
  space: FaultSpace,
): readonly ScheduleEntry[] {
  const { t, nodes } = space;
  const [name, pattern] = pick(random, Object.entries(faultPatterns));
  const endMs = Math.ceil(spec.time * 1000);
  const window = {
    fromMs: between(random, 0, Math.min(3 * t, endMs / 4)),
    untilMs: patternsWithLosses.has(name) ? Math.ceil(0.7 * endMs) : endMs,
    endMs,
    electionTimeoutMs: t,
    nodes,
    spare: expendable(nodes, rolesOf(spec)).length,
  };
  return drawSchedule(spec.seed, window, restricted(pattern, space), {
    ...space,
    isRequested: true,
  });
}

function dense(random: Random, spec: TestSpec, space: FaultSpace): readonly ScheduleEntry[] {
  const few = { ...space, faults: someFaults(random, space.faults) };
  return drawDenseSchedule(random, few, space.triggers, spec.time * 1000).schedule;
}

/** Half of the tests keep the schedule that `dissent test` would generate. A quarter get a fault pattern, and a quarter a dense schedule. */
export function withScheduleStyle(spec: TestSpec, space: FaultSpace): TestSpec {
  const random = independentStream(spec.seed, 'schedule-style');
  const style = weighted(random, [
    [undefined, 2],
    [patterned, 1],
    [dense, 1],
  ] as const);
  const endMs = spec.time * 1000;
  const { cutStyle } = known(systems, 'system', spec.system);
  const schedule = (style?.(random, spec, space) ?? [])
    .filter(({ at }) => at < endMs)
    .map(({ fault, ...entry }) => ({
      ...entry,
      for: Math.min(entry.for, endMs - entry.at),
      fault: cutStyle !== undefined && 'style' in fault ? { ...fault, style: cutStyle } : fault,
    }));
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return schedule.length === 0 ? spec : { ...spec, nemesis: [], schedule };
}
