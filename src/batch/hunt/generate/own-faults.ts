/** The layout of a situation with its own faults: some writes, those faults, and nothing else. */

import { pick, type Random } from '#packages/core/random/random';
import { valueSizeWithin } from '#workloads/value-size';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { compose, inTimeOrder } from './compose.ts';
import { clientsPerNode } from './election-test.ts';
import type { Plan } from './plan.ts';
import { between } from './sampling.ts';
import { endOf, relative } from './sequence.ts';
import { electionTimeoutOf, type FaultSpace } from './space.ts';

/** In election timeouts. */
const longestSequence = 17;

/** Below the usual limits of a request: 64 KiB and 256 KiB. */
const valueSizes = [60_000, 250_000, 250_000];

/** Gives a test the faults of its situation, and a load to match. */
export function withOwnFaults(
  spec: TestSpec,
  { subject, name, sequence = name, faults = () => [], test: { operations = 70, bytes } }: Plan,
  space: FaultSpace,
  seconds: number | undefined,
  random: Random,
): TestSpec {
  const fixedMs = (seconds ?? Infinity) * 1000;
  const t = Math.min(Math.max(space.t, electionTimeoutOf(spec)), fixedMs / longestSequence);
  const anchor = { at: between(random, 1.5 * t, 2 * t), target: 'leader' };
  const placement = { ...space, t, anchor, ...(seconds !== undefined && { endMs: fixedMs }) };
  const entries = relative(faults)(random, placement).map((entry) => ({ ...entry, sequence }));
  const time = seconds ?? Math.ceil(endOf(entries) + t) / 1000;
  const allowed = valueSizeWithin(systems.get(spec.system)?.maxValueSize ?? Infinity);
  const valueSize = Math.min(allowed, pick(random, valueSizes));
  const rate = Math.ceil((bytes ? bytes / valueSize : operations) / time);
  // At the user's own rate, there may be far more values.
  const padding = bytes && {
    valueSize: Math.ceil(valueSize / Math.max(1, (subject.rate ?? 0) / rate)),
  };
  const { sim } = spec;
  const delays = !Object(subject.sim).goroutines && sim?.goroutines;
  return {
    ...spec,
    time,
    ...((sim ?? bytes) && { rate: subject.rate ?? rate }),
    clients: subject.clients ?? spec.nodes * clientsPerNode(subject),
    workloadOptions: { ...padding, ...spec.workloadOptions },
    ...(sim && delays && { sim: { ...sim, goroutines: { ...delays, stalls: 0 } } }),
    nemesis: [],
    schedule: inTimeOrder(compose(entries, space, 1000 * time)),
  };
}
