/**
 * The strategy (test generator) for real clusters. A system that Dissent starts from an adapter
 * gets swarm tests, each of which enables a random subset of faults and features. Other clusters
 * start quickly or are already running, so their tests are short, and a hunt runs many of them.
 */

import { independentStream, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { servedBy } from '../../../run/spec/abilities.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import { compacts, drawLogBounds } from '../builtin/conditions.ts';
import type { HuntSubject } from '../subject.ts';
import { withShutdowns } from './added-faults.ts';
import { buildTest, fittingNodes, takesOddValues } from './build.ts';
import { kindsOf, toleratedKinds } from './declared.ts';
import { finalCheckTurns, withFinalChecks, withTurns } from './final-checks.ts';
import { type Plan, planOf } from './plan.ts';
import { shuffledKinds, withShortSchedule } from './schedule.ts';
import { type FaultSpace, faultSpaceOf } from './space.ts';
import type { Strategy } from './strategy.ts';
import { swarmTest } from './swarm.ts';
import { drawWorkload } from './workload.ts';

/** A long election timeout is scaled down until this many fit into the test. */
const timeoutsPerTest = 8;

function faultSpace(subject: HuntSubject, spec: TestSpec): FaultSpace {
  const t = Math.ceil(Math.min(electionTimeoutOf(spec), (spec.time * 1000) / timeoutsPerTest));
  return faultSpaceOf(spec, kindsOf(subject, 'real'), t, []);
}

function drawSizes(subject: HuntSubject, random: Random) {
  const choose = <T>(...choices: (readonly [T, weight: number])[]): T => weighted(random, choices);
  const nodes = fittingNodes(subject, choose([3, 3], [5, 2]));
  return {
    nodes,
    kinds: choose([1, 1], [2, 3], [3, 2]),
    intensity: choose(['normal', 3], ['hell', 2], ['calm', 1]),
    clients: nodes * choose([1, 1], [2, 2], [3, 1]),
    rate: choose([60, 1], [150, 2], [300, 1]),
    time: 6 + random.below(5),
    // A declared timeout is part of the adapter's contract. `buildSpec` applies its recovery
    // timeout.
    opTimeoutMs: systems.get(subject.system)?.defaults?.opTimeoutMs ?? choose([500, 1], [1000, 2]),
  };
}

function shortTest(plan: Plan, seed: number): TestSpec {
  const { subject } = plan;
  const random = (name: string): Random => independentStream(seed, `real-hunt/${name}`);
  const { system, systemOptions } = subject;
  const { kinds, ...sizes } = drawSizes(subject, random('sizes'));
  const spec = buildTest(subject, seed, {
    name: `hunt-${system}`,
    systemOptions: systemOptions ?? (compacts(system) ? drawLogBounds(random('log'), subject) : {}),
    ...drawWorkload(subject, random('workload')),
    oddValues: takesOddValues(subject) && random('values').below(4) === 0,
    nemesis: shuffledKinds(plan, random('kinds')).slice(0, kinds),
    ...sizes,
    world: 'real',
  });
  return withShortSchedule(spec, plan, faultSpace(subject, spec));
}

function generate(subject: HuntSubject, seed: number): TestSpec {
  const plan = planOf(subject, 'real', seed);
  const spec = plan.space ? swarmTest(plan, plan.space, seed) : shortTest(plan, seed);
  return withFinalChecks(withShutdowns(spec, plan), plan);
}

/** How hunts generate the tests of real clusters. */
export const realStrategy: Strategy = {
  faultWorld: 'real',
  defaultKinds: toleratedKinds,
  generate: withTurns(generate, (subject) => finalCheckTurns(kindsOf(subject, 'real'))),
  faultSpace,
  workloads: ({ system }, trial) => servedBy(system, trial),
};
