/**
 * Draws the fault schedule and the duration of a simulated test of a built-in algorithm.
 *
 * A `FaultSpace` says what the schedule may use. Its `t` is the election timeout in ms, and `spare`
 * is the number of nodes that the cluster can lose.
 */

import { faultsOf } from '#nemesis/index';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { compose } from '../generate/compose.ts';
import { crash, isolate } from '../generate/faults.ts';
import { layered, triggered } from '../generate/layouts.ts';
import { between } from '../generate/sampling.ts';
import type { FaultSpace } from '../generate/space.ts';
import type { HuntSubject } from '../subject.ts';

/**
 * How long the workload continues after the last fault and after permanent crashes, in election
 * timeouts. It is short, because the liveness check covers later progress.
 */
const quietTimeouts = { afterFaults: 4, afterPermanentCrashes: 8 } as const;

/**
 * Permanently crashes as many nodes as the cluster can spare. The survivors must make progress,
 * whatever the earlier faults have left in their logs.
 */
const permanentCrashes = (
  random: Random,
  { t, spare }: FaultSpace,
  untilMs: number,
): ScheduleEntry[] =>
  Array.from({ length: spare }, () => ({
    at: between(random, Math.max(0, untilMs - 2 * t), untilMs),
    for: Infinity,
    fault: crash(random),
    target: pick(random, ['leader', 'follower', 'one']),
    sequence: 'minority-lost',
  }));

/** Slows the leader's clock and isolates it, so that it may trust its lease for too long. */
function slowLeader(
  random: Random,
  { t }: FaultSpace,
  at: number,
  minRate: number,
): ScheduleEntry[] {
  const rate = Math.max(minRate, pick(random, [0.1, 0.3, 0.5]));
  const leader = { target: 'leader', sequence: 'slow-leader' };
  return [
    { ...leader, at, for: 5 * t, fault: { kind: 'clock', mode: 'drift', rate } },
    { ...leader, at: at + t / 2, for: between(random, 2 * t, 4 * t), fault: isolate },
  ];
}

/**
 * Draws the duration and the fault schedule of a test. `baseSpace` is the test's fault space, which
 * has no clock faults if the test has leases. `kinds` are all the fault kinds that the hunt allows.
 */
export function drawFaults(
  { time, systemOptions }: HuntSubject,
  { seed, sim, systemOptions: options }: TestSpec,
  baseSpace: FaultSpace,
  kinds: readonly string[],
): Pick<TestSpec, 'time' | 'schedule'> {
  const random = independentStream(seed, 'swarm/schedule');
  const space = { ...baseSpace, hopMs: Math.ceil(sim?.network.latencyMs.mean ?? 1) };
  const untilMs = time ? Math.ceil(time * 1000) : between(random, 8, 32) * space.t;
  const fromMs = between(random, 0, Math.min(4 * space.t, untilMs / 4));
  const hasPermanentCrashes = random.below(5) === 0;
  const quietMs =
    space.t *
    (hasPermanentCrashes
      ? quietTimeouts.afterPermanentCrashes
      : pick(random, [0, 0, quietTimeouts.afterFaults]));
  const endMs = time ? untilMs : untilMs + quietMs;
  const withClocks = { ...space, faults: faultsOf(kinds) };
  // Leases that the hunt chose get only the drift that they tolerate. Leases that the user
  // configured get any clock fault.
  const minRate = systemOptions ? 0 : 1 - Number(options['maxClockDrift']);
  const hasDrift = options['reads'] === 'lease' && random.below(2) === 0;
  const others = [
    ...(hasDrift ? slowLeader(random, space, between(random, fromMs, untilMs / 2), minRate) : []),
    ...(hasPermanentCrashes ? permanentCrashes(random, space, untilMs) : []),
  ];
  // The schedule has timed sequences of faults, the faults above, and those that wait for an event.
  const schedule = [
    ...layered(random, systemOptions ? withClocks : space, fromMs, untilMs),
    ...compose(others, withClocks, endMs),
    ...triggered(random, space, untilMs),
  ];
  return { time: time ?? endMs / 1000, schedule };
}
