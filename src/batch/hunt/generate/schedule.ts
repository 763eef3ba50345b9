/**
 * The faults of real clusters and simulated programs: which kinds they get, and in which style of
 * schedule.
 */

import { faults, faultsOf, shippedKinds } from '#nemesis/index';
import { independentStream, type Random, shuffle } from '#packages/core/random/random';
import { known } from '../../../run/spec/known.ts';
import { isExcluded, needsPeers, possibleKinds } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { dense, layered, withFewKinds } from './layouts.ts';
import { between } from './sequence.ts';
import type { FaultSpace } from './space.ts';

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

/**
 * Half of the tests keep the schedule that `dissent test` would generate. A quarter get a layered
 * schedule, and a quarter a dense one.
 */
export function withScheduleStyle(spec: TestSpec, space: FaultSpace): TestSpec {
  const random = independentStream(spec.seed, 'schedule-style');
  const endMs = Math.floor(spec.time * 1000);
  if (random.below(2) === 0) return spec;
  const schedule =
    random.below(2) === 0
      ? layered(random, space, between(random, 0, Math.min(3 * space.t, endMs / 4)), endMs)
      : dense(random, withFewKinds(random, space), space.triggers, endMs).schedule;
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return schedule.length === 0 ? spec : { ...spec, nemesis: [], schedule };
}
