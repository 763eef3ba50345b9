/**
 * Varies the sizes, counts and timing of a test of an external system over orders of magnitude, at
 * a bounded total cost.
 *
 * A padded value is a workload's value that is extended to a random size. A test's scale, from
 * `cost.ts`, is the factor by which it may cost more than the smallest.
 */

import { allowsStaleReads } from '#checkers/consistency';
import { independentStream, pick, type Random } from '#packages/core/random/random';
import { type Magnitude, shippedWorkloads, workloads } from '#workloads/index';
import { oddValueSizeMax } from '#workloads/odd-values';
import { meanLength, valueSizeWithin } from '#workloads/value-size';
import type { WorkloadTraits } from '#workloads/workload';
import { workloadsOf } from '../../../run/spec/known.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { adapterOf, hasOwnIo, systems } from '../../../systems/index.ts';
import type { SituationName } from '../situations/table.ts';
import { type HuntSubject, takesStrings } from '../subject.ts';
import { fixedOptions } from './build.ts';
import { scaleOf } from './cost.ts';
import { planOf } from './plan.ts';
import { logUniform } from './sampling.ts';

/**
 * The budget of one test in each world. `bytes` is the total size of its padded values. `rate` is
 * the number of ordinary requests per second that it can afford; a test with a lower rate may have
 * proportionally larger requests.
 */
const budgets = {
  real: { bytes: 24e6, rate: 1500 },
  sim: { bytes: 4e6, rate: 200 },
} as const;

/**
 * The fraction of `budgets.sim.bytes` that a simulated test of scale 1 (see `cost.ts`) writes. It
 * may write more to reach `paddedValuesMin`.
 */
const smallTestShare = 1 / 16;

const closedLoopRate = 1000;
const finalReadsMax = 3000;
const clientsMax = 60;
const connectionsPerSecondMax = 20;

/**
 * The largest value, for nodes with their own I/O and for those that use Dissent's. Larger values
 * would mostly test Dissent's I/O, and take as long as ten other tests.
 */
const valueSizeMax = { ownIo: 8e6, dissentsIo: 4096 };

/** The largest value of an episode. It exceeds a page, and most buffers of streams. */
const episodeValueSizeMax = 20_000;

/** A test pads at least about this many values, so that some are read. */
const paddedValuesMin = 6;

/** Varies one aspect of a test, and returns the changed fields. */
type Variation = (spec: TestSpec, random: Random, subject: HuntSubject) => Partial<TestSpec>;

/** Returns the traits of a test's workload, which are empty for an unknown workload. */
export const traitsOf = ({ system, workload }: TestSpec): WorkloadTraits =>
  workloadsOf(system).get(workload)?.traits ?? {};
const rateOf = ({ closedLoop, rate }: TestSpec): number => (closedLoop ? closedLoopRate : rate);
const operationsOf = (spec: TestSpec): number => rateOf(spec) * spec.time;
const finalReadsOf = (spec: TestSpec): number => Math.min(finalReadsMax, operationsOf(spec));

function affordableMax({ max, scales }: Magnitude, spec: TestSpec): number {
  if (scales === 'keys') return Math.min(max, finalReadsOf(spec) / spec.clients);
  // An ordinary request has up to four steps.
  return scales === 'request' ? Math.min(max, (4 * budgets[spec.world].rate) / rateOf(spec)) : max;
}

const declaredMagnitudes: Variation = (spec, random, subject) => {
  const drawn = Object.entries(workloads.get(spec.workload)?.magnitudes ?? {})
    // Keys that were made short-lived to reveal lost writes keep their short life.
    .filter(
      ([name, { min, scales }]) =>
        scales !== 'lifetime' || Number(spec.workloadOptions[name]) >= min,
    )
    .filter(() => random.below(3) > 0)
    .map(([name, one]) => [
      name,
      logUniform(random, one.min, Math.max(one.min, affordableMax(one, spec))),
    ]);
  const varied = { ...spec.workloadOptions, ...Object.fromEntries(drawn) };
  return { workloadOptions: { ...varied, ...fixedOptions(subject, spec) } };
};

/**
 * Whether clients run within Dissent. Otherwise a client is a process, which is costly and keeps
 * its connections.
 */
export const hasLightClients = ({ system }: HuntSubject): boolean =>
  adapterOf(system)?.clientProgram === undefined;

/**
 * Multiplies the clients and the keys by the same factor, because the concurrency on one key
 * decides the cost of checking.
 */
const manyClients: Variation = (spec, random, subject) => {
  const { clients, workloadOptions: options } = spec;
  const isFixed = (subject.clients ?? fixedOptions(subject, spec)['activeKeys']) !== undefined;
  if (
    isFixed ||
    !hasLightClients(subject) ||
    options['keys'] !== 'uniform' ||
    traitsOf(spec).pollsAllKeys
  )
    return {};
  const keys = Number(options['activeKeys']);
  const most = Math.min(clientsMax / clients, Math.sqrt(finalReadsOf(spec) / clients / keys));
  if (!(most >= 2)) return {};
  const factor = logUniform(random, 2, Math.floor(most));
  return { clients: factor * clients, workloadOptions: { ...options, activeKeys: factor * keys } };
};

function valuesPerKey(spec: TestSpec): number {
  const { operationsPerKey, writesPerKey } = spec.workloadOptions;
  return traitsOf(spec).hasCollections ? Number(operationsPerKey ?? 2 * Number(writesPerKey)) : 1;
}

/** Estimates how many requests and responses carry each value. */
function copiesOf(spec: TestSpec): number {
  const { fansOut, hasCollections } = traitsOf(spec);
  if (fansOut) return spec.clients / 2;
  return hasCollections ? (spec.clients + valuesPerKey(spec)) / 4 : 1;
}

/**
 * Returns the bytes that the system allows for each value. A key-value client stores a whole
 * collection as one value, so its elements share that limit.
 */
function bytesAllowed(spec: TestSpec): number {
  const { maxValueSize = Infinity, nativeWorkloads = [] } = systems.get(spec.system) ?? {};
  return maxValueSize / (nativeWorkloads.includes(spec.workload) ? 1 : valuesPerKey(spec));
}

/**
 * Pads some of the test's values. At least half stay small, so that a server that refuses the large
 * ones is still tested.
 */
function largeValues(
  spec: TestSpec,
  random: Random,
  subject: HuntSubject,
  { isHuge = false, sizeMax = Infinity } = {},
) {
  const { workload, workloadOptions: options } = spec;
  if (subject.oddValues === true || 'valueSize' in options || !takesStrings(subject, workload))
    return {};
  const steps = Number(options['stepsMax'] ?? options['keysPerWrite'] ?? 1);
  const writes = (operationsOf(spec) * (1 + steps)) / 4;
  const bytes = budgets[spec.world].bytes / copiesOf(spec) / meanLength;
  const largest = hasOwnIo(spec.system) ? valueSizeMax.ownIo : valueSizeMax.dissentsIo;
  const most = Math.max(256, Math.min(largest, sizeMax, bytes / paddedValuesMin));
  const isReal = worldKindOf(spec).hasHosts;
  const size = (): number =>
    Math.min(logUniform(random, isHuge ? most : 256, most), valueSizeWithin(bytesAllowed(spec)));
  // A real hunt prefers larger sizes: it has few tests, and a large value also exceeds every
  // smaller limit.
  const valueSize = isReal ? Math.max(size(), size()) : size();
  const share = isReal ? 1 : Math.min(1, smallTestShare * scaleOf(spec.seed));
  const paddedCount = Math.max(
    Math.min(paddedValuesMin, bytes / valueSize),
    (share * bytes) / valueSize,
  );
  const paddedShare = Number(Math.min(0.5, paddedCount / writes).toPrecision(2));
  const workloadOptions = { valueSize, paddedShare, ...options };
  const fits = shippedWorkloads.get(workload)?.options.safeParse(workloadOptions).success;
  return fits === true ? { workloadOptions, oddValues: false } : {};
}

/** Returns an episode with some padded values, if its system stores them. */
export function withPaddedValues(spec: TestSpec, subject: HuntSubject): TestSpec {
  const random = independentStream(spec.seed, 'magnitudes/large-values');
  return { ...spec, ...largeValues(spec, random, subject, { sizeMax: episodeValueSizeMax }) };
}

const bursts: Variation = ({ time }, random) => {
  const periodMs = logUniform(random, 500, Math.max(1, time) * 500);
  const activeMs = Math.ceil(periodMs * pick(random, [0.05, 0.2, 0.5]));
  return { bursts: { activeMs, idleMs: periodMs - activeMs } };
};

/**
 * Makes clients reconnect after a few operations. That is skipped where stale reads are allowed,
 * because such a guarantee may hold only within one connection.
 */
const shortConnections: Variation = (spec, random, subject) => {
  const isStateless =
    shippedWorkloads.has(spec.workload) &&
    !traitsOf(spec).hasStatefulConnections &&
    !allowsStaleReads(spec.consistencyModels);
  if (!isStateless || !hasLightClients(subject)) return {};
  const least = Math.ceil(rateOf(spec) / connectionsPerSecondMax);
  return { operationsPerConnection: logUniform(random, least, 10 * least) };
};

/**
 * The variations, in the order in which they apply. Later ones adapt to the cost of earlier ones.
 */
const variations: readonly (readonly [SituationName, Variation])[] = [
  ['magnitudes', declaredMagnitudes],
  ['many-clients', manyClients],
  ['huge-values', (...given) => largeValues(...given, { isHuge: true })],
  ['large-values', largeValues],
  ['bursts', bursts],
  ['short-connections', shortConnections],
];

/**
 * Applies the variations of magnitude that the seed's plan has. Keeps whatever the user has fixed.
 */
export function withMagnitudes(test: TestSpec, subject: HuntSubject): TestSpec {
  const storesNoStrings = subject.stringWorkloads?.includes(test.workload) === false;
  let spec =
    storesNoStrings || bytesAllowed(test) < oddValueSizeMax
      ? { ...test, oddValues: subject.oddValues === true }
      : test;
  const plan = planOf(subject, test.world, test.seed);
  for (const [name, vary] of variations) {
    const random = independentStream(test.seed, `magnitudes/${name}`);
    if (plan.has(name)) spec = { ...spec, ...vary(spec, random, subject) } as TestSpec;
  }
  return spec;
}
