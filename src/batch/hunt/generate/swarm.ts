/**
 * Generates the swarm tests of a system with an adapter, for real clusters and simulation. Each
 * test enables only some features, as its situation and its seed decide. This file chooses the
 * cluster, the options and the workload, and then calls the layout that draws the faults.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance. The
 * seed's `Plan` names it, and its `test` has the settings that it fixes. A `HuntSpace` is what the
 * adapter's field `hunt` lets tests vary. A shared start is a checkpoint of a started cluster, from
 * which several tests continue.
 */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import { needsPeers } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { isElectionLayout, type TestSettings } from '../situations/situation.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { withDamagedFiles, withHeldMessages } from './added-faults.ts';
import { buildTest, evenSize, fittingNodes, takesOddValues } from './build.ts';
import { electionSpace, withElections } from './election-test.ts';
import { withMagnitudes } from './magnitudes.ts';
import { optionTurns, variedOptions } from './option-values.ts';
import { withOwnFaults } from './own-faults.ts';
import type { Plan } from './plan.ts';
import { between, logUniform } from './sampling.ts';
import { diskTriggers, eventTriggers, type FaultSpace, faultSpaceOf } from './space.ts';
import { drawLoad, withSwarmSchedule } from './swarm-size.ts';
import { drawWorkload } from './workload.ts';

/** The declared duration of a test, or else 15 seconds. */
export const testSeconds = ({ time = 15 }: HuntSpace): number => time;

/**
 * The shortest time scale of faults. A process needs about this long to restart, however short its
 * election timeout is.
 */
const minTimeScaleMs = 500;

/** A long election timeout is scaled down until this many fit into the test. */
const timeoutsPerTest = 24;

/**
 * The longest time scale of a test without a fixed duration, which lasts as long as its sequences
 * need.
 */
const maxTimeScaleMs = 1500;

/**
 * Returns the test's fixed duration in seconds, or undefined if it may last as long as its faults
 * need.
 */
const fixedSeconds = (subject: HuntSubject, { world, time }: TestSpec): number | undefined =>
  world === 'real' ? time : subject.time;

const streamsOf = (seed: number) => (name: string) => independentStream(seed, `real-swarm/${name}`);

/**
 * Returns the fault space of an adapter's test. Its time scale is limited to fit the test's
 * duration.
 */
export function adapterFaultSpace(
  subject: HuntSubject,
  spec: TestSpec,
  kinds: readonly string[],
): FaultSpace {
  const seconds = fixedSeconds(subject, spec);
  const maxMs = seconds === undefined ? maxTimeScaleMs : (seconds * 1000) / timeoutsPerTest;
  const t = Math.min(Math.max(electionTimeoutOf(spec), minTimeScaleMs), maxMs);
  // A single node also gets no membership changes: it has no quorum from the moment that a second
  // node is added until that has joined.
  const usable = kinds.filter(
    (kind) => spec.nodes > 1 || !(needsPeers(kind) || kind === 'membership'),
  );
  // Kinds that cannot take effect stay if there are no others, so that the hunt reports them as
  // never reached.
  const allowed = usable.length > 0 ? usable : kinds;
  // On real clusters, only the fault-injecting file system reports disk operations.
  const seesDisks = spec.sim || allowed.includes('disk') || allowed.includes('power-loss');
  const triggers = [...(seesDisks ? diskTriggers : []), ...eventTriggers(spec)];
  return faultSpaceOf(spec, allowed, Math.max(40, Math.ceil(t)), triggers);
}

function generateNodes({ sizes, test: { size } }: Plan, random: Random): number {
  const replicated = sizes.filter((count) => count > 2);
  if (size === undefined) return pick(random, sizes);
  if (size === 'any-replicated') return pick(random, replicated);
  if (size === 'largest') return Math.max(...sizes);
  if (size === 'smallest') return Math.min(...sizes);
  return Math.min(...replicated, Math.max(...sizes));
}

/**
 * The number of final reads that a test can afford per second of its workload. They then take a
 * tenth as long as the workload. They read every key on every node.
 */
const finalReadsPerSecond = 100;
const realClosedLoopRate = 1000;

/**
 * Sets how many operations a key gets. A later write hides a lost one, and the first write of a key
 * takes another code path, so half of the tests retire keys early.
 */
function withKeyLifetime(
  options: Readonly<Record<string, unknown>>,
  random: Random,
  { hasShortKeys, workload }: TestSettings,
  { nodes, rate = realClosedLoopRate }: { readonly nodes: number; readonly rate?: number },
) {
  const shortest = Math.ceil((nodes * rate) / finalReadsPerSecond);
  if (!hasShortKeys && random.below(2) === 0) {
    return Number(options['operationsPerKey']) < shortest
      ? { ...options, operationsPerKey: shortest }
      : options;
  }
  const lifetime = between(random, 3, 10);
  if ('writesPerKey' in options) return { ...options, writesPerKey: lifetime };
  if (!('operationsPerKey' in options)) return options;
  // Reads are limited, so that most keys are written. The final reads suffice to find a loss.
  const readShare = workload === 'default' ? 0.2 : 0.5;
  return {
    ...options,
    operationsPerKey: Math.max(lifetime, shortest),
    ...(Number(options['readShare']) > readShare && { readShare }),
  };
}

/**
 * A series of this many seeds rotates among the same shared starts, of which there are enough to
 * use every option value.
 */
const seedsPerSeries = 128;

/**
 * This many consecutive seeds share a start, because a worker may have the memory for only one
 * checkpoint.
 */
const seedsInARow = 3;

/**
 * Returns the start that the test shares with others, as a turn and a series in the rotation of
 * options. Returns undefined if it has its own start. Most tests share one if starts are costly.
 */
function sharedStartOf(plan: Plan, space: HuntSpace) {
  // A test that splits messages needs its own start, because a connection keeps its segment size.
  if (!plan.subject.hasCostlyStart || plan.has('split-messages')) return undefined;
  const at = plan.turn % seedsPerSeries;
  const turn = Math.floor(at / seedsInARow) % optionTurns(plan.subject, space);
  return { series: plan.turn - at, turn: plan.test.limits ? 0 : turn };
}

/**
 * Generates the test of a seed, still without faults. `settings` has the parts that are specific to
 * its world.
 */
function baseTest(plan: Plan, space: HuntSpace, seed: number, settings: Partial<TestRequest>) {
  const { subject, world, test, turn } = plan;
  const random = streamsOf(seed);
  const nodes =
    (test.size === 'even' && evenSize(subject)) ||
    fittingNodes(subject, generateNodes(plan, random('nodes')));
  const workload = drawWorkload(subject, random('workload'), plan);
  const load = drawLoad(plan, nodes, random('load'));
  const start = sharedStartOf(plan, space);
  const built = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: variedOptions(subject, space, { turn, ...start, limits: test.limits }),
    ...workload,
    workloadOptions: {
      ...withKeyLifetime(workload.workloadOptions, random('keys'), test, { nodes, ...load }),
      ...(workload.workload === 'register' && test.workloadOptions),
    },
    oddValues: takesOddValues(subject) && plan.has('odd-values'),
    ...(test.diskProfile && { diskProfile: test.diskProfile }),
    // The kinds are passed so that building the test rejects those that the system cannot have.
    nemesis: plan.kinds,
    schedule: [],
    nodes,
    ...load,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? 1000,
    time: testSeconds(space),
    world,
    ...settings,
  });
  return {
    ...built,
    focus: plan.name,
    ...(start && { startSeed: start.series + start.turn }),
    ...(!start && plan.has('start-crash') && { startCrash: logUniform(random('start'), 2, 8) }),
  };
}

/** Generates the test of a seed within the space that an adapter declares. */
export function swarmTest(plan: Plan, space: HuntSpace, seed: number, settings = {}): TestSpec {
  const { subject, kinds, name } = plan;
  const [base, random] = [baseTest(plan, space, seed, settings), streamsOf(seed)];
  const seconds = fixedSeconds(subject, base);
  const withPlannedHolds = (spec: TestSpec): TestSpec =>
    plan.has('held-messages')
      ? withHeldMessages(spec, electionSpace(spec, subject, kinds, seconds))
      : spec;
  if (isElectionLayout(name)) return withPlannedHolds(withElections(base, plan, seconds));
  const faults = adapterFaultSpace(subject, base, kinds);
  if (plan.faults) return withOwnFaults(base, plan, faults, seconds, random('script'));
  const spec = withMagnitudes(withSwarmSchedule(base, plan, faults, random('schedule')), subject);
  // `nemesis` is cleared, or the workload would continue until every kind in it has taken effect.
  return withPlannedHolds({ ...spec, nemesis: [], schedule: withDamagedFiles(spec, plan) });
}
