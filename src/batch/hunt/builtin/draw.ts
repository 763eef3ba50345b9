/**
 * Generates a simulated test of a built-in algorithm: fault kinds and times, the number of nodes,
 * clients and keys, the network, and the algorithm's options. Many tests with few features each
 * find more than tests that mix all of them (Groce et al., Swarm Testing, ISSTA 2012).
 */

import { drawnKinds, faultsOf, isOffered } from '#nemesis/index';
import { independentStream, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { longestRttMs } from '#packages/core/regions';
import { traceKindOf } from '../../../builtin/consensus/algorithm-kind.ts';
import { defaultMaxSessions } from '../../../builtin/consensus/state-machine/sessions.ts';
import { eventNames } from '../../../builtin/consensus/words.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { algorithmOf, systems } from '../../../systems/index.ts';
import { buildTest, fittingNodes, takesOddValues } from '../generate/build.ts';
import { diskTriggers, type FaultSpace, faultSpaceOf } from '../generate/space.ts';
import { drawWorkload } from '../generate/workload.ts';
import { type HuntSubject, loadFields } from '../subject.ts';
import {
  type Conditions,
  compacts,
  drawConditions,
  drawLogBounds,
  drawOptions,
  neverRetries,
  overloadsSmallBatches,
} from './conditions.ts';
import { drawFaults } from './draw-faults.ts';
import { withFinalChecks } from './draw-final-checks.ts';
import { withSizes } from './draw-sizes.ts';

/**
 * Whether the hunt draws system options: only if the user has set neither options nor a load.
 * Random options and limits are scaled to the generated load. Under a load that the user sets, they
 * could overload a correct cluster.
 */
export const hasRandomOptions = (subject: HuntSubject): boolean =>
  subject.systemOptions === undefined && loadFields.every((name) => subject[name] === undefined);

/**
 * Returns the time that regions add to the election timeout, so that a round trip stays a small
 * part of it.
 */
const wideAreaMs = ({ regions }: HuntSubject): number => Math.ceil(8 * longestRttMs(regions));

/** Generates the test of a built-in algorithm for a seed. */
export function drawBuiltinTest(subject: HuntSubject, seed: number): TestSpec {
  if (hasRandomOptions(subject)) return withFinalChecks(withSizes(drawUnsizedTest(subject, seed)));
  const electionTimeoutMs = 300 + wideAreaMs(subject);
  const timing = subject.regions
    ? { electionTimeoutMs, heartbeatMs: Math.round(electionTimeoutMs / 6) }
    : {};
  return drawUnsizedTest({ ...subject, systemOptions: subject.systemOptions ?? timing }, seed);
}

/**
 * Returns the fault kinds of a hunt without `--nemesis`: the usual ones that the algorithm
 * supports.
 */
export const defaultKinds = ({ system }: HuntSubject): readonly string[] =>
  faultsOf(drawnKinds)
    .filter((fault) => isOffered(fault, systems.get(system)?.offers ?? []))
    .map(({ kind }) => kind);

/** Returns the fault kinds, triggers and time scale from which this test's schedule is drawn. */
export function faultSpace(subject: HuntSubject, spec: TestSpec): FaultSpace {
  const algorithm = algorithmOf(spec.system);
  const events = algorithm && traceKindOf(algorithm) ? eventNames(algorithm) : [];
  const t = electionTimeoutOf(spec);
  const triggers = [...events.map((event) => ({ event })), ...diskTriggers];
  return faultSpaceOf(spec, subject.nemesis ?? drawnKinds, t, triggers);
}

/**
 * Generates a test of a built-in algorithm, without its sizes, internal limits and final checks.
 */
export function drawUnsizedTest(subject: HuntSubject, seed: number): TestSpec {
  const random = (name: string): Random => independentStream(seed, `swarm/${name}`);
  const nodes = fittingNodes(subject, drawNodes(subject, random('nodes')));
  const t =
    wideAreaMs(subject) +
    weighted(random('timing'), [
      [100, 3],
      [150, 3],
      [300, 2],
      [60, 1],
    ] as const);
  const sizes = random('sizes');
  const sim = drawConditions(random('conditions'), t);
  const workload = drawWorkload(subject, random('workload'));
  const systemOptions = subject.systemOptions ?? {
    ...drawOptions(subject, t, nodes, random('options')),
    // With small batches, retries would overload the cluster.
    ...(overloadsSmallBatches(sim) ? { maxBatchEntries: 256 } : {}),
  };
  const batch = Number(systemOptions['maxBatchEntries'] ?? 256);
  const load = drawLoad(sizes, nodes, t, commandCostOf(subject, sim, batch));
  const oddValues =
    subject.oddValues ?? (takesOddValues(subject) && random('values').below(4) === 0);
  // Odd values have long keys, which make the state large, so a lower latency already counts as
  // slow.
  const isSlow = sim.network.latencyMs.mean > t / (oddValues ? 240 : 60);
  const context = { nodes, losesMessages: (sim.network.loss ?? 0) > 0, batch };
  const draft = buildTest(subject, seed, {
    systemOptions:
      subject.systemOptions === undefined && compacts(subject.system)
        ? {
            ...systemOptions,
            maxSessions: drawSessions(random('sessions'), load.clients),
            ...drawLogBounds(random('log'), subject, isSlow),
            ...algorithmOf(subject.system)?.drawBounds?.(random('bounds'), context),
          }
        : systemOptions,
    ...workload,
    oddValues,
    nodes,
    ...load,
    recoveryTimeoutMs: recoveryTimeouts * t,
    checkTimeoutMs,
    world: 'sim',
    trace: true,
    sim,
    schedule: [],
  });
  const kinds = subject.nemesis ?? defaultKinds(subject);
  return { ...draft, ...drawFaults(subject, draft, faultSpace(subject, draft), kinds) };
}

function drawNodes({ system }: HuntSubject, random: Random): number {
  const drawn = weighted(random, [
    [3, 5],
    [5, 5],
    [4, 2],
    [2, 1],
    [7, 1],
    [1, 1],
  ] as const);
  return Math.max(drawn, algorithmOf(system)?.fewestNodes ?? 1);
}

/**
 * Draws the limit on client sessions. It allows at least one per client, but often so few that one
 * expires while its last request is in flight.
 */
const drawSessions = (random: Random, clients: number): number =>
  weighted(random, [
    [defaultMaxSessions, 2],
    [clients, 1],
    [2 * clients, 1],
  ] as const);

/** What one command costs. */
interface CommandCost {
  readonly latencyMs: number;
  readonly fsyncMs: number;
  /** Commands per fsync. */
  readonly batch: number;
  /** Whether operations need a short timeout. */
  readonly needsShortTimeout: boolean;
  /**
   * Whether all nodes broadcast every request. A quarter of the usual request rate then reaches the
   * same coverage in half the time.
   */
  readonly broadcastsRequests: boolean;
}

function commandCostOf({ system }: HuntSubject, sim: Conditions, batch: number): CommandCost {
  const algorithm = algorithmOf(system);
  return {
    latencyMs: sim.network.latencyMs.mean,
    fsyncMs: sim.disk.fsyncMs.mean,
    batch,
    // A client without retries waits for its timeout after a rejection.
    needsShortTimeout: neverRetries(sim),
    broadcastsRequests: algorithm?.agreeing !== undefined,
  };
}

/**
 * Draws the number of clients, their rate and their timeout. With several clients per node, some
 * continue while one waits.
 */
function drawLoad(
  random: Random,
  nodes: number,
  t: number,
  { latencyMs, fsyncMs, batch, needsShortTimeout, broadcastsRequests }: CommandCost,
) {
  const clients = weighted(random, [
    // With one client each, some nodes get only reads, including a leader with no write in flight.
    [nodes, 3],
    [2 * nodes, 3],
    [3 * nodes, 1],
  ] as const);
  const drawnRate = weighted(random, [
    [20, 1],
    [60, 2],
    [150, 3],
    [400, 1],
  ] as const);
  const drawnMs = weighted(random, [
    [t, 1],
    [3 * t, needsShortTimeout ? 1 : 2],
    [10 * t, needsShortTimeout ? 0 : 3],
  ] as const);
  // The timeout must allow a round trip through the leader and a majority, even where disks
  // constantly rewrite their logs and nodes change a register in turn. It must also let the disks
  // write the requests of all clients.
  const opTimeoutMs = Math.ceil(
    Math.max(drawnMs, 20 * (latencyMs + fsyncMs), (4 * clients * fsyncMs) / batch),
  );
  return { clients, rate: drawnRate / (broadcastsRequests ? 4 : 1), opTimeoutMs };
}

/**
 * The time limit of the checker, in ms. Histories of these sizes are checked in a fraction of a
 * second. The limit is far above that, so that a seed has the same verdict on a slow or busy
 * machine.
 */
const checkTimeoutMs = 120_000;

/**
 * The recovery timeout, in election timeouts. It is long because the network keeps losing messages,
 * and a real liveness failure is permanent.
 */
const recoveryTimeouts = 600;
