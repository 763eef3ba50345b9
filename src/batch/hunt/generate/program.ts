/**
 * The strategy for simulated programs. A system with an adapter gets the swarm tests of real
 * clusters, and Maelstrom nodes get short schedules. Requests cost CPU time and idle time hardly
 * does, so the rates are low.
 */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import { stallsItself } from '../../../run/spec/sim-options.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { SimOptionName } from '../../../sim/modelled.ts';
import { lineClasses } from '../../../sim/options.ts';
import { adapterOf, programSimulatorOf, systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { withShutdowns } from './added-faults.ts';
import { buildTest, fittingNodes } from './build.ts';
import { withinCost } from './cost.ts';
import { withAffordableClients } from './costly-clients.ts';
import { declaredSpace, kindsOf, toleratedKinds } from './declared.ts';
import { episodeTest } from './episode-test.ts';
import { finalCheckTurns, withFinalChecks, withTurns } from './final-checks.ts';
import { costBesideLoop, type Plan, planOf } from './plan.ts';
import { shuffledKinds, withShortSchedule } from './schedule.ts';
import { electionTimeoutOf, type FaultSpace, faultSpaceOf } from './space.ts';
import type { SimulatedStrategy } from './strategy.ts';
import { adapterFaultSpace, swarmTest } from './swarm.ts';
import { drawWorkload } from './workload.ts';

/** Generous, because waiting is cheap and a false alarm is not. */
const recoveryTimeoutMs = 60_000;

/** The time scale of the faults of Maelstrom nodes, which declare none. */
const electionTimeoutMs = 500;

const maelstromSeconds = 10;

function faultSpace(subject: HuntSubject, spec: TestSpec): FaultSpace {
  // Only a swarm schedule keeps disk errors within what the cluster can spare.
  const kinds = subject.nemesis ?? toleratedKinds(subject, 'sim').filter((kind) => kind !== 'disk');
  if (declaredSpace(subject) !== undefined) return adapterFaultSpace(subject, spec, kinds);
  // Other Maelstrom nodes are not expected to have files.
  return faultSpaceOf(spec, kinds, electionTimeoutMs, []);
}

/** Splitting small messages between nodes costs a further read for each. */
const drawEnvironment = (random: Random, splitsMessages: boolean) => ({
  network: {
    latencyMs: { min: 0.1, mean: pick(random, [0.3, 1, 2, 10]) },
    ...(splitsMessages && { segmentBytes: 1 }),
  },
  disk: { fsyncMs: { min: 0.2, mean: pick(random, [0.6, 2, 10]) } },
});

/**
 * Half of the tests with frequent stalls have them at source lines, and most of those next to
 * synchronization. `line-sites.ts` lists the classes.
 */
function drawLines(random: Random, stalls: number) {
  if (stalls < 0.15 || random.below(2) === 0) return {};
  const parts = pick(random, [1, 1, 4]);
  const part = parts * pick(random, [0, 0, 0, 1, 1, 1, 2, 3]) + random.below(parts);
  const width = 1 / (lineClasses * parts);
  return { lines: { from: part * width, to: (part + 1) * width } };
}

/**
 * A crash or a timer falls between two steps of a goroutine only while it stalls there, so most
 * tests stall as much as a cluster can bear: a request passes some hundred locks and channels, and
 * takes up to a few hundred ms. Each stall costs an event, so they are long. Most tests concentrate
 * them on a few sites, because a race that is open most of the time survives shrinking.
 */
function drawGoroutines(random: Random, lines: Random | undefined) {
  const msPerOperation = pick(random, [0, 0.1, 0.25, 0.25, 0.5, 0.5]);
  const mean = pick(random, [5, 10, 25]);
  const yields = pick(random, [0, 0.01, 0.05, 0.2]);
  const parts = pick(random, [1, 8, 16, 16, 32]);
  const part = random.below(parts);
  const stalls = Math.min(0.5, (parts * msPerOperation) / mean);
  return {
    yields,
    stalls,
    stallMs: { min: 0, mean },
    sites: { from: part / parts, to: (part + 1) / parts },
    ...(lines && drawLines(lines, stalls)),
  };
}

/** A status request costs about as much as an operation. */
const statusMs = 1000;

/** Clients retry slowly, because a refused request costs as much CPU time as a served one. */
const slowRetries = { retryPauseMs: 400 };

/** Whether the system's adapter has a `go` section. */
export const isGo = ({ system }: HuntSubject): boolean => adapterOf(system)?.go !== undefined;

const models = ({ system }: HuntSubject, option: SimOptionName): boolean =>
  programSimulatorOf(system)?.models.includes(option) === true;

/** A round trip to a program that handles its inputs in steps costs more than the inputs in it. */
const stepsPerTimeout = 50;

/** The parts of a test that every simulated program gets. */
function drawSimulation({ subject, has }: Plan, random: (name: string) => Random) {
  const { system, systemOptions = {} } = subject;
  const defaults = systems.get(system)?.defaults;
  const isCompiled = isGo(subject) || subject.isNative === true;
  const hasThreads = isCompiled && models(subject, 'goroutines') && !stallsItself(subject);
  const lines = hasThreads && subject.isNative ? random('lines') : undefined;
  return {
    recoveryTimeoutMs: Math.max(recoveryTimeoutMs, defaults?.recoveryTimeoutMs ?? 0),
    checkTimeoutMs: 120_000,
    sim: {
      ...drawEnvironment(random('environment'), has('split-messages')),
      statusMs,
      shortFinalPhase: true,
      followsEvents: true,
      ...(models(subject, 'stepMs') && {
        stepMs: electionTimeoutOf({ system, systemOptions }) / stepsPerTimeout,
      }),
      ...((hasThreads || stallsItself(subject)) && {
        goroutines: drawGoroutines(random('goroutines'), lines),
      }),
      ...(hasThreads && { clients: slowRetries }),
    },
  };
}

/** Maelstrom's router has a latency of its own, which is 0 by default. */
function drawOptions({ system, systemOptions = {} }: HuntSubject, random: Random) {
  if (system !== 'maelstrom') return systemOptions;
  const drawn = { latency: pick(random, [1, 3, 10]), latencyDistribution: 'exponential' };
  return { ...drawn, ...systemOptions };
}

function scheduledTest(plan: Plan, seed: number): TestSpec {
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
  const { isEpisode, isExplored, space, loop } = plan;
  if (isEpisode && loop && space) return episodeTest(subject, space, loop, seed);
  const scheduled = withAffordableClients(plan, (one) => scheduledTest(one, seed));
  const test = withFinalChecks(withShutdowns(scheduled, plan), plan);
  if (isExplored) return subject.rate === undefined ? withinCost(test, costBesideLoop) : test;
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
