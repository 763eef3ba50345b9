/**
 * The test generator for users' programs in simulation. There are three kinds of test:
 *
 * - Stepped nodes usually get an episode, in which an adversary chooses each action.
 * - Other systems with an adapter get swarm tests, each of which enables a random subset of
 *   features.
 * - Maelstrom nodes get short fault schedules.
 *
 * Requests cost CPU time and idle time hardly does, so the rates are low. `stalls` are injected
 * delays of goroutines or threads, at code `sites` or source `lines`.
 */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import { stallsItself } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { SimOptionName } from '../../../sim/modelled.ts';
import { lineClasses } from '../../../sim/options.ts';
import { adapterOf, hasOwnIo, programSimulatorOf, systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { withShutdowns } from './added-faults.ts';
import { buildTest, fittingNodes } from './build.ts';
import { withAffordableClients } from './costly-clients.ts';
import { declaredSpace, kindsOf, toleratedKinds } from './declared.ts';
import { episodeTest } from './episode-test.ts';
import { finalCheckTurns, withFinalChecks, withTurns } from './final-checks.ts';
import { type Plan, planOf } from './plan.ts';
import { shuffledKinds, withShortSchedule } from './schedule.ts';
import { type FaultSpace, faultSpaceOf } from './space.ts';
import type { SimulatedStrategy } from './strategy.ts';
import { adapterFaultSpace, swarmTest } from './swarm.ts';
import { drawWorkload } from './workload.ts';

/**
 * The recovery timeout is generous, because simulated waiting is cheap and a false alarm is not.
 */
const recoveryTimeoutMs = 60_000;

/** The time scale of the faults of Maelstrom nodes, which declare none. */
const electionTimeoutMs = 500;

const maelstromSeconds = 10;

function faultSpace(subject: HuntSubject, spec: TestSpec): FaultSpace {
  // Disk faults are excluded by default, because only a swarm schedule keeps disk errors within
  // what the cluster can spare.
  const kinds = subject.nemesis ?? toleratedKinds(subject, 'sim').filter((kind) => kind !== 'disk');
  if (declaredSpace(subject) !== undefined) return adapterFaultSpace(subject, spec, kinds);
  // These Maelstrom nodes are not expected to have files, so they get no disk triggers.
  return faultSpaceOf(spec, kinds, electionTimeoutMs, []);
}

/** A few heartbeats fill this room. It is prime, so that it seldom ends between two messages. */
const stalledBufferBytes = 211;

/** The fraction of an episode's torn writes that leave a log with the beginning of a record. */
const cutWrites = 0.5;

/**
 * Draws the latencies of the network and the disks. Only some tests split small messages between
 * nodes, because that costs a further read for each.
 */
const drawEnvironment = (random: Random, { has, subject, test }: Plan) => ({
  network: {
    latencyMs: { min: 0.1, mean: pick(random, [0.3, 1, 2, 10]) },
    ...(has('split-messages') && { segmentBytes: 1 }),
    ...(has('full-buffers') && hasOwnIo(subject.system) && { stalledBufferBytes }),
  },
  disk: {
    fsyncMs: { min: 0.2, mean: pick(random, [0.6, 2, 10]) },
    ...(test.episode && { cutWrites }),
  },
});

/**
 * Draws the source lines at which threads are delayed. Half of the tests with frequent delays get
 * such lines, mostly next to synchronization. `line-sites.ts` lists the classes of lines.
 */
function drawLines(random: Random, delayProbability: number) {
  if (delayProbability < 0.15 || random.below(2) === 0) return {};
  const rangeCount = pick(random, [1, 1, 4]);
  const rangeIndex = rangeCount * pick(random, [0, 0, 0, 1, 1, 1, 2, 3]) + random.below(rangeCount);
  const width = 1 / (lineClasses * rangeCount);
  return { lines: { from: rangeIndex * width, to: (rangeIndex + 1) * width } };
}

/**
 * Draws the goroutine delays (the option calls them `stalls`). A crash or a timer can fall between
 * two steps of a goroutine only while it is delayed, so most tests have as much delay as a cluster
 * can bear: up to a few hundred ms for a request, which passes some hundred locks and channels.
 * Each delay costs a simulator event, so delays are few and long. Most tests concentrate them on a
 * few sites, because a race whose window is usually open survives shrinking.
 */
function drawGoroutines(random: Random, lines: Random | undefined) {
  const delayMsPerSite = pick(random, [0, 0.1, 0.25, 0.25, 0.5, 0.5]);
  const mean = pick(random, [5, 10, 25]);
  const yields = pick(random, [0, 0.01, 0.05, 0.2]);
  const rangeCount = pick(random, [1, 8, 16, 16, 32]);
  const rangeIndex = random.below(rangeCount);
  const stalls = Math.min(0.5, (rangeCount * delayMsPerSite) / mean);
  return {
    yields,
    stalls,
    stallMs: { min: 0, mean },
    sites: { from: rangeIndex / rangeCount, to: (rangeIndex + 1) / rangeCount },
    ...(lines && drawLines(lines, stalls)),
  };
}

/**
 * The interval between status requests. It is long, because each costs about as much as an
 * operation.
 */
const statusMs = 1000;

/** Clients retry slowly, because a refused request costs as much CPU time as a served one. */
const slowRetries = { retryPauseMs: 400 };

/** Whether the system's adapter has a `go` section. */
export const isGo = ({ system }: HuntSubject): boolean => adapterOf(system)?.go !== undefined;

const simulatorSupports = ({ system }: HuntSubject, option: SimOptionName): boolean =>
  programSimulatorOf(system)?.models.includes(option) === true;

/**
 * The steps per election timeout of a program that handles its inputs in steps. Inputs are batched,
 * because a round trip to the program costs more than the inputs in it.
 */
const stepsPerTimeout = 50;

/** Draws the timeouts and simulator options of a test with a schedule. */
function drawSimulation(plan: Plan, random: (name: string) => Random) {
  const { subject } = plan;
  const { system, systemOptions = {} } = subject;
  const defaults = systems.get(system)?.defaults;
  const isCompiled = isGo(subject) || subject.isNative === true;
  const hasThreads =
    isCompiled && simulatorSupports(subject, 'goroutines') && !stallsItself(subject);
  const isServer = hasOwnIo(system) && simulatorSupports(subject, 'clients.retryPauseMs');
  const lines = hasThreads && subject.isNative ? random('lines') : undefined;
  return {
    recoveryTimeoutMs: Math.max(recoveryTimeoutMs, defaults?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: {
      ...drawEnvironment(random('environment'), plan),
      statusMs,
      shortFinalPhase: true,
      followsEvents: true,
      ...(simulatorSupports(subject, 'stepMs') && {
        stepMs: electionTimeoutOf({ system, systemOptions }) / stepsPerTimeout,
      }),
      ...((hasThreads || stallsItself(subject)) && {
        goroutines: drawGoroutines(random('goroutines'), lines),
      }),
      ...((hasThreads || isServer) && { clients: slowRetries }),
    },
  };
}

/**
 * Draws the system options of a Maelstrom test. Its router has a latency of its own, which would be
 * 0 by default.
 */
function drawOptions({ system, systemOptions = {} }: HuntSubject, random: Random) {
  if (system !== 'maelstrom') return systemOptions;
  const drawn = { latency: pick(random, [1, 3, 10]), latencyDistribution: 'exponential' };
  return { ...drawn, ...systemOptions };
}

/** Generates a test with a schedule, still without final checks. */
export function scheduledTest(plan: Plan, seed: number): TestSpec {
  const { subject, space } = plan;
  const random = (name: string) => independentStream(seed, `program/${name}`);
  const simulation = drawSimulation(plan, random);
  if (space) return swarmTest(plan, space, seed, { ...simulation, oddValues: false });
  const sizes = random('sizes');
  const nodes = fittingNodes(subject, pick(sizes, [3, 3, 5]));
  const spec = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: drawOptions(subject, random('options')),
    ...drawWorkload(subject, random('workload')),
    nemesis: shuffledKinds(plan, random('kinds')).slice(0, pick(sizes, [1, 2, 2, 3, 3])),
    intensity: pick(sizes, ['normal', 'normal', 'hell']),
    nodes,
    clients: nodes * pick(sizes, [1, 2, 2, 3]),
    rate: pick(sizes, [10, 20, 20, 40, 40, 80]),
    opTimeoutMs:
      systems.get(subject.system)?.defaults?.opTimeoutMs ?? pick(sizes, [500, 1500, 3000]),
    ...simulation,
    time: maelstromSeconds,
    world: 'sim',
  });
  return withShortSchedule(spec, plan, faultSpace(subject, spec));
}

function generate(subject: HuntSubject, seed: number): TestSpec {
  const plan = planOf(subject, 'sim', seed);
  const { isExplored, space, loop } = plan;
  if (isExplored && loop && space) return episodeTest(subject, space, loop, seed);
  const scheduled = withAffordableClients(plan, (one) => scheduledTest(one, seed));
  const test = withFinalChecks(withShutdowns(scheduled, plan), plan);
  return loop && test.sim ? { ...test, sim: { stepLoop: {}, ...test.sim } } : test;
}

/** How hunts generate the tests of simulated programs. */
export const programStrategy: SimulatedStrategy = {
  faultWorld: 'real',
  defaultKinds: (subject) => toleratedKinds(subject, 'sim'),
  generate: withTurns(generate, (subject) => finalCheckTurns(kindsOf(subject, 'sim'))),
  faultSpace,
  isCostly: true,
};
