/**
 * Generates the dense tests of a built-in algorithm, which have many short faults of few kinds,
 * small limits and few requests. Most bugs that a plain hunt misses need several unusual things at
 * once, such as a compaction during a membership change with a small commit limit.
 */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { dense, withFewKinds } from '../generate/layouts.ts';
import type { HuntSubject } from '../subject.ts';
import { drawUnsizedTest, faultSpace } from './draw.ts';
import { withCanary, withNewFinalChecks, withSmallRetention } from './draw-final-checks.ts';
import { withSizes } from './draw-sizes.ts';

/**
 * Returns the factor by which snapshot chunks must grow. One chunk is in flight at a time, so a
 * large state on a slow network needs larger ones, or its transfer would look like a liveness
 * failure.
 */
function chunkScale({ sim, systemOptions, oddValues }: TestSpec): number {
  const latencyMs = sim?.network.latencyMs.mean ?? 0;
  const slowness = Math.max(1, (60 * latencyMs) / Number(systemOptions['electionTimeoutMs']));
  return slowness * (oddValues === true ? 4 : 1);
}

/**
 * Returns the test with frequent compaction, snapshots in many chunks although the state is small,
 * and a Multi-Paxos window that makes membership changes cheap.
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
  const base = withSmallLogs(drawUnsizedTest(subject, seed), random);
  // A fault space has the fault kinds, their triggers, and the election timeout `t` in ms.
  const fullSpace = faultSpace(subject, base);
  const space = withFewKinds(random, fullSpace);
  const triggers = Array.from({ length: random.below(5) }, () => pick(random, fullSpace.triggers));
  const requestsPerTimeout = pick(random, [2, 6]);
  const test = {
    ...base,
    ...dense(random, space, triggers),
    clients: base.nodes,
    rate: Math.min(base.rate, Math.ceil((1000 * requestsPerTimeout) / space.t)),
  };
  const sized = withSmallRetention(withSizes(test, { isTight: true }));
  return withNewFinalChecks(withCanary(sized, random), random);
}
