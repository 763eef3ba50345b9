/** Tests that share a prefix with a given one, as those of crash points and of the shrinker do. */

import { fraction, independentStream, pick } from '#packages/core/random/random';
import type { TestSpec } from '#src/run/spec/spec';

type Change = (spec: TestSpec, ms: number) => Partial<TestSpec>;

const kill = (at: number) => ({ at, for: 300, target: 'one', fault: { kind: 'kill' } });

/** Each changes a test from `ms` on. Round times coincide with status requests and other faults. */
const changes: readonly Change[] = [
  (spec, ms) => ({ schedule: [...spec.schedule, kill(ms)] }),
  (spec, ms) => ({ schedule: [...spec.schedule, kill(1000 * Math.floor(ms / 1000))] }),
  (spec, ms) => ({
    schedule: [...spec.schedule, { ...kill(ms), on: { disk: 'write' }, target: 'trigger' }],
  }),
  (spec, ms) => ({ schedule: spec.schedule.filter(({ at }) => at < ms) }),
  (spec, ms) => ({
    schedule: spec.schedule.map((one) =>
      one.at < ms && one.at + one.for > ms ? { ...one, for: ms - one.at } : one,
    ),
  }),
  (spec, ms) => ({ time: ms / 1000, schedule: spec.schedule.filter(({ at }) => at < ms) }),
  (spec) => ({ time: spec.time + 0.5 }),
  (spec, ms) =>
    spec.operations
      ? { operations: spec.operations.filter(({ at }, i) => at < ms || i % 2 === 0) }
      : { finalChecks: [] },
  (spec, ms) => ({ seed: spec.seed + ms }),
];

export const changeCount = changes.length;

/** Consecutive numbers take the kinds of change in turn. */
export function relatedTest(spec: TestSpec, number: number): TestSpec {
  const random = independentStream(number, 'related');
  const ms = Math.ceil(spec.time * 1000 * (0.3 + 0.65 * fraction(random)));
  const first = { ...spec, ...changes[number % changeCount]?.(spec, ms) };
  if (number < changeCount || random.below(2) === 0) return first;
  return { ...first, ...pick(random, changes.slice(0, -1))(first, ms - 1) };
}
