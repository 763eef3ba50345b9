/**
 * Draws what depends on size in a simulated test of a built-in algorithm: large values, slow disks
 * and links, and small internal limits. Bandwidths and limits are scaled down to the test's load,
 * which costs far less than scaling the data up.
 */

import { pick, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { shippedWorkloads } from '#workloads/index';
import { type LimitName, limitNames, type NodeLimits } from '../../../builtin/sim/limits.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import { streamIn, type TestSpec } from '../../../run/spec/spec.ts';
import { defaultSimOptions } from '../../../sim/test-options.ts';
import { algorithmOf, systems } from '../../../systems/index.ts';

/** The properties of a test from which the values of its limits are computed. */
interface Scale {
  /** The election timeout, ms. */
  readonly t: number;
  /** Approximate size of a typical request. */
  readonly requestBytes: number;
  /** Size that most requests stay below. */
  readonly largeRequestBytes: number;
  readonly options: TestSpec['systemOptions'];
  readonly fsyncMs: number;
  readonly networkBytesPerSecond: number | undefined;
}

/**
 * Candidate values of every limit. They exclude values at which a correct cluster could not keep up
 * with its clients.
 */
const candidates: Readonly<Record<LimitName, (scale: Scale) => readonly number[]>> = {
  // A Multi-Paxos membership change commits a whole window of no-ops.
  maxCommitsPerStep: ({ options }) => (Number(options['window']) > 64 ? [64] : [1, 2, 8]),
  // Batches have at most 256 entries, also after an upgrade.
  maxBatchBytes: ({ largeRequestBytes }) => [256 * largeRequestBytes],
  maxMessageLength: ({ largeRequestBytes }) => [1024 * largeRequestBytes],
  maxBacklogSize: ({ requestBytes }) => [2 * requestBytes, 16 * requestBytes],
  forwardWindow: () => [8, 64],
  raftCatchUpRounds: () => [1, 2],
  paxosCatchUpCommands: () => [8, 16],
  paxosCatchUpDecisions: ({ options }) => (Number(options['window']) > 64 ? [512] : [8, 32]),
  paxosBackoffFactor: () => [2, 6],
  omniSegmentsAhead: () => [1, 2],
  viewstampedDoublings: () => [1],
  pbftDoublings: () => [2],
  pbftViewChanges: () => [2, 8],
  pbftCheckpoints: () => [2, 3],
  pbftRetransmissions: () => [2, 4],
  casBackoffDivisor: () => [32],
  casDoublings: () => [7, 9],
  casWaitDivisor: () => [2, 16],
  decreeDoublings: () => [4, 5],
  maxWalBatchBytes: ({ fsyncMs }) => (fsyncMs < 1 ? [256, 1024] : [8192]),
  walSealDelayMs: () => [1, 200],
  shortWriteBytes: ({ requestBytes }) => [1, 2 * requestBytes],
  generationSliceCharacters: () => [200, 2000],
  generationSyncBytes: ({ largeRequestBytes }) => [8 * largeRequestBytes],
  maxPeerBufferedBytes: ({ t, networkBytesPerSecond }) =>
    networkBytesPerSecond === undefined
      ? []
      : [0.25, 2].map((n) => (n * t * networkBytesPerSecond) / 1000),
  redialMsMin: () => [1, 50],
  redialMsMax: () => [50, 100],
};

/**
 * Draws the internal limits of the nodes. In half of the tests, each limit has a chance of one in
 * three to be varied. With `isTight`, each limit of every test has a chance of two in three.
 */
function drawLimits(
  randomFor: (name: string) => Random,
  scale: Scale,
  isTight: boolean,
): Partial<NodeLimits> {
  const isVaried = isTight || randomFor('limits').below(2) === 0;
  return Object.fromEntries(
    limitNames.flatMap((name) => {
      // This limit is always set, because an unbounded send queue would outlast the faults.
      const isRequired = name === 'maxPeerBufferedBytes';
      if (!isVaried && !isRequired) return [];
      const [random, values] = [randomFor(name), candidates[name](scale)];
      if (values.length === 0 || (!isRequired && random.below(3) > Number(isTight))) return [];
      return [[name, Math.ceil(pick(random, values))]];
    }),
  );
}

/**
 * Bytes that the clients of one test write at most. Checking invariants hashes each of them several
 * times per node.
 */
const writtenBytesMax = 2_000_000;

/**
 * The workloads that may get large values. They write one value per request, as `candidates`
 * assumes.
 */
const paddedWorkloads = ['register', 'set-full', 'log', 'queue', 'total-queue'];

function withLargeValues(spec: TestSpec, random: Random): TestSpec {
  const valueSize = weighted(random, [
    [0, 40],
    [2000, 6],
    [20_000, 1],
    [100_000, 1],
  ] as const);
  const workloadOptions = { ...spec.workloadOptions, valueSize };
  const fits =
    systems.get(spec.system)?.ownWorkloads === undefined &&
    spec.oddValues !== true &&
    paddedWorkloads.includes(spec.workload) &&
    shippedWorkloads.get(spec.workload)?.options.safeParse(workloadOptions).success === true;
  if (!fits) return spec;
  const rate = Math.min(spec.rate, Math.ceil(writtenBytesMax / valueSize / spec.time));
  return { ...spec, workloadOptions, rate };
}

function drawSnapshotMs(spec: TestSpec, random: Random, t: number): number | undefined {
  if (random.below(4) > 0) return undefined;
  // Nodes that only store data all block on the leader's snapshot, so frequent slow ones would
  // leave no time for requests.
  const { servers, voters } = rolesOf(spec);
  const isBlocking = voters.some((node) => !servers.includes(node));
  return t * pick(random, isBlocking ? [0.25] : [0.25, 1.5, 3]);
}

/** Returns the test with sizes, bandwidths and limits drawn from its seed. */
export function withSizes(test: TestSpec, { isTight = false } = {}): TestSpec {
  if (algorithmOf(test.system) === undefined) return test;
  const randomFor = (name: string): Random => streamIn(test)(test.seed, `sizes/${name}`);
  const spec = withLargeValues(test, randomFor('values'));
  const { sim = defaultSimOptions, systemOptions: options, nodes, rate } = spec;
  const t = Number(options['electionTimeoutMs']);
  const valueSize = Number(spec.workloadOptions['valueSize'] ?? 0);
  const requestBytes = 300 + valueSize + (spec.oddValues === true ? 500 : 0);
  const random = randomFor('speeds');
  /** Limits a bandwidth in one test in five, to a small multiple of what the load needs. */
  const bandwidth = (perSecond: number): number | undefined =>
    random.below(5) === 0 ? Math.ceil(perSecond * requestBytes * pick(random, [3, 12])) : undefined;
  const diskBytesPerSecond = bandwidth(Math.max(rate, 8000 / t));
  const networkBytesPerSecond = bandwidth(nodes * (rate + 1000 / Number(options['heartbeatMs'])));
  const snapshotMs = drawSnapshotMs(spec, random, t);
  const scale = {
    t,
    requestBytes,
    largeRequestBytes: 2000 + 1.5 * valueSize + (spec.oddValues === true ? 4000 : 0),
    options,
    fsyncMs: sim.disk.fsyncMs.mean,
    networkBytesPerSecond,
  };
  const limits = drawLimits(randomFor, scale, isTight);
  return {
    ...spec,
    sim: {
      ...sim,
      network: {
        ...sim.network,
        ...(networkBytesPerSecond && { bytesPerSecond: networkBytesPerSecond }),
      },
      disk: {
        ...sim.disk,
        ...(diskBytesPerSecond && { bytesPerSecond: diskBytesPerSecond, maxTransferMs: 2 * t }),
        ...(snapshotMs && { snapshotMs }),
      },
      // Bandwidth limits end with the faults, so that overload is not mistaken for a liveness
      // failure.
      ...((diskBytesPerSecond ?? networkBytesPerSecond) && { healsBandwidth: true }),
      ...(Object.keys(limits).length > 0 && { limits }),
    },
  };
}
