/** Draws the schedules of short tests, which systems without an adapter get. */

import { faultsOf } from '#nemesis/index';
import { independentStream, type Random, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { withElections } from './election-test.ts';
import { dense, layered, withFewKinds } from './layouts.ts';
import type { Plan } from './plan.ts';
import { between } from './sampling.ts';
import type { FaultSpace } from './space.ts';

/** Returns the allowed fault kinds in random order. Throws BadInput for an unknown kind. */
export const shuffledKinds = ({ kinds }: Plan, random: Random): readonly string[] =>
  shuffle(
    random,
    faultsOf(kinds).map(({ kind }) => kind),
  );

/**
 * Draws the faults of a test without an adapter. Except in election tests, half keep the schedule
 * that `dissent test` would generate. A quarter get a layered schedule, in which several series of
 * faults overlap, and a quarter a dense one, with many short faults of few kinds.
 */
export function withShortSchedule(spec: TestSpec, plan: Plan, space: FaultSpace): TestSpec {
  if (spec.system === 'maelstrom' && plan.name === 'elections')
    return withElections(spec, plan, plan.subject.time);
  const random = independentStream(spec.seed, 'schedule-style');
  const endMs = Math.floor(spec.time * 1000);
  if (random.below(2) === 0) return spec;
  const schedule =
    random.below(2) === 0
      ? layered(random, space, between(random, 0, Math.min(3 * space.t, endMs / 4)), endMs)
      : dense(random, withFewKinds(random, space), space.triggers, endMs).schedule;
  // `nemesis` is cleared, or the workload would continue until every kind in it has taken effect.
  return schedule.length === 0 ? spec : { ...spec, nemesis: [], schedule };
}
