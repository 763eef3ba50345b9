/**
 * Builds the test of a situation that defines its own faults. A situation is a circumstance that a
 * hunt tries to reach, such as a crash during maintenance. Such a test has some writes, those
 * faults, and nothing else that could hide their effect. `t` is the election timeout in ms.
 */

import { pick, type Random } from '#packages/core/random/random';
import { valueSizeWithin } from '#workloads/value-size';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { compose, inTimeOrder } from './compose.ts';
import { clientsPerNode } from './election-load.ts';
import type { Plan } from './plan.ts';
import { between } from './sampling.ts';
import { endOf, relative } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/** The length of the longest fault sequence of any situation, in election timeouts. */
const longestSequence = 17;

/**
 * The sizes of large values. They are just below the usual limits of a request: 64 KiB and 256 KiB.
 */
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
  // The faults are timed in election timeouts, which are shortened if necessary to fit the user's
  // `--time`.
  const t = Math.min(Math.max(space.t, electionTimeoutOf(spec)), fixedMs / longestSequence);
  // The sequence begins at the leader, once the cluster has had time to elect one.
  const anchor = { at: between(random, 1.5 * t, 2 * t), target: 'leader' };
  const placement = { ...space, t, anchor, ...(seconds !== undefined && { endMs: fixedMs }) };
  const entries = relative(faults)(random, placement).map((entry) => ({ ...entry, sequence }));
  const time = seconds ?? Math.ceil(endOf(entries) + t) / 1000;
  const maxValueSize = valueSizeWithin(systems.get(spec.system)?.maxValueSize ?? Infinity);
  const valueSize = Math.min(maxValueSize, pick(random, valueSizes));
  const rate = Math.ceil((bytes ? bytes / valueSize : operations) / time);
  // If the user has set a higher rate, there are more values, so each is made smaller.
  const padding = bytes && {
    valueSize: Math.ceil(valueSize / Math.max(1, (subject.rate ?? 0) / rate)),
  };
  const { sim } = spec;
  // Goroutines are not delayed, unless the user has asked for that.
  const goroutineOptions = !Object(subject.sim).goroutines && sim?.goroutines;
  return {
    ...spec,
    time,
    // A real test keeps its rate, unless it must write a certain number of bytes.
    ...((sim ?? bytes) && { rate: subject.rate ?? rate }),
    clients: subject.clients ?? spec.nodes * clientsPerNode(subject),
    workloadOptions: { ...padding, ...spec.workloadOptions },
    ...(sim &&
      goroutineOptions && { sim: { ...sim, goroutines: { ...goroutineOptions, stalls: 0 } } }),
    nemesis: [],
    schedule: inTimeOrder(compose(entries, space, 1000 * time)),
  };
}
