/**
 * Draws the load and the duration of a swarm test, which enables a random subset of faults and
 * features. A real cluster starts slowly, so its tests are long. A simulated test is limited by its
 * cost: the smallest, of scale 1, has one sequence of related faults, and `cost.ts` gives some
 * seeds larger scales.
 *
 * `t` is the election timeout in ms, and `test` has the settings that the seed's `Plan` fixes.
 */

import { pick, type Random } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { affordableRate, scaleOf, unservedSeconds } from './cost.ts';
import type { Plan } from './plan.ts';
import { logUniform } from './sampling.ts';
import { endOf } from './sequence.ts';
import type { FaultSpace } from './space.ts';
import { consecutive } from './swarm-schedule.ts';

const defaultRate = 150;

/** At this rate, a lagging node catches up from its peers' logs instead of a snapshot. */
const lowRate = { min: 3, max: 12 };

/**
 * The numbers of clients of a real test. A closed loop has more: its clients are the load, and
 * servers batch only concurrent requests.
 */
const realClients = { open: [5, 10, 15], closed: [10, 15, 20] };

/**
 * The settings of a simulated test, by its kind of load. `timeScale` multiplies the election
 * timeout. Sequences are cut short `overrun` timeouts after the window in which they start. Races
 * need concurrent requests, so closed-loop tests are short, and `extraScale` is added to their cost
 * scale (see `cost.ts`).
 */
const simulatedLoads = {
  open: { clients: [3, 5], timeScale: 1, overrun: 14, extraScale: 0 },
  closed: { clients: [5, 9], timeScale: 0.5, overrun: 4, extraScale: 0.5 },
};

/** In a test of scale 1, sequences start within this many election timeouts. */
const startWindow = 3;

/**
 * `startWindow` grows with the cost scale raised to this power. The remaining cost goes into a
 * higher request rate.
 */
const windowGrowth = 0.75;

/**
 * What is added to the cost scale of a test with the lowest limits. It allows enough writes that a
 * lagging node needs a snapshot.
 */
const lowestLimitsExtraScale = 1;

/**
 * Draws the number of clients, which is the same for each node, and the rate of a real test.
 * `withSwarmSchedule` sets the rate of a simulated test.
 */
export function drawLoad({ subject, world, test }: Plan, nodes: number, random: Random) {
  const drawClients = (counts: readonly number[]) =>
    nodes * Math.ceil(pick(random, counts) / nodes);
  const simulated = simulatedLoads[test.load === 'closed' ? 'closed' : 'open'];
  if (world === 'sim') return { rate: 1, clients: drawClients(simulated.clients) };
  const { rate: usual = defaultRate } = systems.get(subject.system)?.defaults ?? {};
  const loads = {
    low: { rate: logUniform(random, lowRate.min, lowRate.max) },
    steady: { rate: logUniform(random, usual / 2, 3 * usual) },
    closed: subject.rate === undefined ? { closedLoop: true } : {},
  };
  const load = loads[test.load ?? pick(random, ['low', 'steady', 'closed'] as const)];
  return { ...load, clients: drawClients(realClients['closedLoop' in load ? 'closed' : 'open']) };
}

/** Draws the schedule, and in simulation the duration that it needs and an affordable rate. */
export function withSwarmSchedule(spec: TestSpec, plan: Plan, space: FaultSpace, random: Random) {
  const { subject, world, test } = plan;
  if (world === 'real')
    return { ...spec, schedule: consecutive(random, space, test, Math.floor(spec.time * 1000)) };
  const scale = scaleOf(spec.seed);
  const load = simulatedLoads[test.load === 'closed' ? 'closed' : 'open'];
  // Slower sequences let a node fall further behind, and let periodic tasks run.
  const slowdown = subject.time === undefined && random.below(2) === 0 ? Math.sqrt(scale) : 1;
  const t = Math.ceil(space.t * slowdown * load.timeScale);
  const fixedMs = subject.time && Math.floor(subject.time * 1000);
  const untilMs = fixedMs ?? Math.ceil((startWindow * t * scale ** windowGrowth) / slowdown);
  const endMs = fixedMs ?? untilMs + load.overrun * t;
  const schedule = consecutive(random, { ...space, t }, test, untilMs, endMs);
  // Some tests end with their last fault, so that the final reads come before any further write.
  const afterMs = pick(random, [1, 1, t, 2 * t]);
  const time = subject.time ?? Math.ceil(Math.max(untilMs, endOf(schedule) + afterMs)) / 1000;
  const costScale = scale + (test.limits === 'lowest' ? lowestLimitsExtraScale : load.extraScale);
  const rate =
    subject.rate ?? affordableRate(costScale, spec.nodes, time - unservedSeconds(schedule));
  return { ...spec, schedule, time, rate };
}
