/**
 * Dense tests of a built-in algorithm: a dense schedule, small limits, and few requests. Most bugs
 * that a plain hunt misses need several unusual things at once, such as a compaction during a
 * membership change with a small commit limit.
 */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { dense, withFewKinds } from '../generate/layouts.ts';
import type { HuntSubject } from '../subject.ts';
import { drawUnsizedTest, faultSpace } from './draw.ts';
import { withCanary, withNewFinalChecks, withSmallRetention } from './draw-final-checks.ts';
import { withSizes } from './draw-sizes.ts';

/**
 * One chunk is in flight at a time, so a large state on a slow network needs larger ones, or its
 * transfer would look like a stall.
 */
function chunkScale({ sim, systemOptions, oddValues }: TestSpec): number {
  const latencyMs = sim?.network.latencyMs.mean ?? 0;
  const slowness = Math.max(1, (60 * latencyMs) / Number(systemOptions['electionTimeoutMs']));
  return slowness * (oddValues === true ? 4 : 1);
}

/**
 * Frequent compaction, snapshots in many chunks although the state is small, and a Multi-Paxos
 * window that makes membership changes cheap.
 */
function withSmallLogs(spec: TestSpec, random: Random): TestSpec {
  const options = spec.systemOptions;
  const caps = Object.entries({
    window: pick(random, [8, 64]),
    compactBytes: pick(random, [1, 1, 1000, Number.POSITIVE_INFINITY]),
    pieceSize: Math.ceil(chunkScale(spec) * pick(random, [100, 300, Number.POSITIVE_INFINITY])),
  })
    .filter(([name]) => name in options)
    .map(([name, cap]) => [name, Math.min(cap, Number(options[name]))]);
  return { ...spec, systemOptions: { ...options, ...Object.fromEntries(caps) } };
}

/** Generates a test with densely packed faults of a few kinds, small logs and a light load. */
export function drawDenseTest(subject: HuntSubject, seed: number): TestSpec {
  const random = independentStream(seed, 'dense');
  const plain = withSmallLogs(drawUnsizedTest(subject, seed), random);
  const whole = faultSpace(subject, plain);
  const space = withFewKinds(random, whole);
  const triggers = Array.from({ length: random.below(5) }, () => pick(random, whole.triggers));
  const requestsPerTimeout = pick(random, [2, 6]);
  const test = {
    ...plain,
    ...dense(random, space, triggers),
    clients: plain.nodes,
    rate: Math.min(plain.rate, Math.ceil((1000 * requestsPerTimeout) / space.t)),
  };
  const sized = withSmallRetention(withSizes(test, { isTight: true }));
  return withNewFinalChecks(withCanary(sized, random), random);
}
