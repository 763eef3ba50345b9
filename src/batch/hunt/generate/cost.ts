/**
 * Estimates the cost of a simulated test of a program. The estimate uses only the test's spec, so
 * that it is the same on every machine. Its unit is one operation on one node. Requests cost CPU
 * time and idle time hardly does, so a test gets the time that its faults need and the requests
 * that it can afford.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { meanLength } from '#workloads/value-size';
import type { TestSpec } from '../../../run/spec/spec.ts';

/** The cost of a node's heartbeats and status requests per second. */
const idleCostPerSecond = 3;

/** Encoding, replicating and storing this much of a value costs as much as an operation. */
const bytesPerUnit = 20_000;

/** Estimates the work of a test's workload. A unit is one small operation on one node. */
export function costOf({ nodes, time, rate, workloadOptions }: TestSpec): number {
  const { valueSize = 0, paddedShare } = workloadOptions;
  const share = paddedShare === undefined ? 1 : Number(paddedShare) * meanLength;
  return (
    nodes * time * (rate * (1 + (Number(valueSize) * share) / bytesPerUnit) + idleCostPerSecond)
  );
}

/** The cost of starting a cluster and of the final phase, in the units of `costOf`. */
export const fixedCost = 200;

/** Estimates the work of a whole run. It counts a test's written operations, if any. */
export const runCost = (test: TestSpec): number =>
  fixedCost +
  costOf(test.operations ? { ...test, rate: test.operations.length / test.time } : test);

/** What a test of scale 1 may cost. */
const baseCost = 180;

/**
 * The factors by which a test's cost may exceed `baseCost`. `below` is the cumulative probability.
 * Most bugs show in a small test, but some thresholds are crossed only in a large one. So a scale
 * that is n times larger is about n times rarer, as in the restart strategy of Luby et al. (1993).
 */
const scales = [
  { scale: 1, below: 0.7 },
  { scale: 2.5, below: 0.92 },
  { scale: 7, below: 0.98 },
  { scale: 20, below: 0.997 },
  { scale: 80, below: 1 },
] as const;

/**
 * Returns the factor by which the cost of a seed's test exceeds the base cost. Multiples of an
 * irrational number give any range of seeds its share of each scale. The default seeds begin with
 * small scales.
 */
export function scaleOf(seed: number): number {
  const position = ((seed % 2 ** 32) * Math.SQRT2) % 1;
  return scales.find(({ below }) => position < below)?.scale ?? 1;
}

/**
 * The range of operations per second. Fewer would leave the faults nothing to lose, and more could
 * overload a correct server.
 */
const rates = { min: 3, max: 200 } as const;

/** Returns the operations per second at which a test has the cost of this scale. */
export function affordableRate(scale: number, nodes: number, seconds: number): number {
  // A single node counts as two, because clients cost the same however few nodes there are.
  const rate = (baseCost * scale) / Math.max(2, nodes) / seconds - idleCostPerSecond;
  return Math.round(Math.min(rates.max, Math.max(rates.min, rate)));
}

/** Returns the longest time for which all clients are cut off, and so send hardly any requests. */
export function unservedSeconds(schedule: Schedule): number {
  const cuts = schedule.filter(
    ({ fault, target }) => fault.kind === 'client-cut' && target === 'all',
  );
  return Math.max(0, ...cuts.map((cut) => cut.for)) / 1000;
}
