/** Swarm tests of a system with an adapter, in either world. A real cluster starts slowly, so its test is long and has many faults. A simulated test is limited by its cost. */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import { known } from '../../../run/spec/known.ts';
import { needsPeers } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { worldKindOf } from '../../../run/spec/worlds.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { buildTest, fittingNodes, takesOddValues } from './build.ts';
import { affordableRate, scaleOf, unservedSeconds } from './cost.ts';
import { withDamagedFiles } from './damage.ts';
import { toleratedKinds, variedOptions } from './declared.ts';
import { type Focus, focusOf } from './focus.ts';
import { withMagnitudes } from './magnitudes.ts';
import { between, endOf, logUniform } from './sequence.ts';
import { diskTriggers, type FaultSpace, faultSpaceOf } from './space.ts';
import { consecutive } from './swarm-schedule.ts';
import { drawWorkload } from './workload.ts';

export const testSeconds = ({ time = 15 }: HuntSpace): number => time;

const defaultNodes = [3, 3, 3, 5, 5];
const defaultRate = 150;
const attemptsMax = 20;

/** A process needs about this long to restart, however short its election timeout is. */
const minTimeScaleMs = 500;

/** A long election timeout is scaled down until this many fit into the test. */
const timeoutsPerTest = 24;

/** In simulation, a test lasts as long as its sequences need, unless the timeout is longer than this. */
const maxTimeScaleMs = 1500;

/** `time`: the duration in seconds that the faults must fit into, if there is one. */
export function adapterFaultSpace(
  spec: TestSpec,
  kinds: readonly string[],
  time: number | undefined,
): FaultSpace {
  const declaredMs = known(systems, 'system', spec.system).electionTimeoutMs(spec.systemOptions);
  const isReal = worldKindOf(spec).hasHosts;
  const maxMs =
    isReal || time !== undefined ? (spec.time * 1000) / timeoutsPerTest : maxTimeScaleMs;
  const t = Math.min(Math.max(declaredMs, minTimeScaleMs), maxMs);
  // A single node has no quorum from the moment that a second is added until that has joined.
  const usable = kinds.filter(
    (kind) => spec.nodes > 1 || !(needsPeers(kind) || kind === 'membership'),
  );
  // Kinds that cannot take effect stay if there are no others, so that the hunt reports them as never reached.
  const allowed = usable.length > 0 ? usable : kinds;
  // On real servers, only the fault-injecting file system sees disk operations.
  const triggers =
    !isReal || allowed.some((kind) => ['disk', 'power-loss'].includes(kind)) ? diskTriggers : [];
  return faultSpaceOf(spec, allowed, Math.max(40, Math.ceil(t)), triggers);
}

function clusterSizes(subject: HuntSubject, { nodes = defaultNodes }: HuntSpace) {
  if (subject.nodes !== undefined) return [subject.nodes];
  const isAboutLinks = subject.nemesis?.some(needsPeers) === true;
  const sizes = nodes.filter((count) => count > 1 || !isAboutLinks);
  return sizes.length > 0 ? sizes : defaultNodes;
}

function generateNodes(sizes: readonly number[], { size }: Focus, random: Random): number {
  if (size === undefined) return pick(random, sizes);
  if (size === 'smallest') return Math.min(...sizes);
  const replicated = size === 'replicated' ? sizes.filter((count) => count > 2) : [];
  return Math.min(...replicated, Math.max(...sizes));
}

/** At a low rate, a node that was away catches up from its peers' logs instead of a snapshot. A closed loop maximizes races. */
function generateLoad(subject: HuntSubject, nodes: number, focus: Focus, random: Random) {
  const { rate: usual = defaultRate } = systems.get(subject.system)?.defaults ?? {};
  const paces = {
    low: { rate: logUniform(random, 3, 12) },
    steady: { rate: logUniform(random, usual / 2, 3 * usual) },
    closed: subject.rate === undefined ? { closedLoop: true } : {},
  };
  const pace = paces[focus.pace ?? pick(random, ['low', 'steady', 'closed'] as const)];
  // In a closed loop the clients are the load, and servers batch only concurrent requests.
  const counts = 'closedLoop' in pace ? [10, 15, 20] : [5, 10, 15];
  const clients = nodes * Math.ceil(pick(random, counts) / nodes);
  return { ...pace, clients };
}

/** The final reads visit every key on every node. This many for each second of the workload take a tenth of its time. */
const finalReadsPerSecond = 100;
const realClosedLoopRate = 1000;

/** A later write hides a lost one, and the first write of a key takes another code path. So half of the tests retire keys early. */
function withKeyLifetime(
  options: Readonly<Record<string, unknown>>,
  random: Random,
  { hasShortKeys, workload }: Focus,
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
  // Most keys must be written. To find a loss, the final reads suffice.
  const readShare = workload === 'default' ? 0.2 : 0.5;
  return {
    ...options,
    operationsPerKey: Math.max(lifetime, shortest),
    ...(Number(options['readShare']) > readShare && { readShare }),
  };
}

/** A subset of features may leave no fault at all. */
function nonEmpty(generate: () => TestSpec['schedule']): TestSpec['schedule'] {
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const schedule = generate();
    if (schedule.length > 0) return schedule;
  }
  return [];
}

/** The schedule, duration and rate of a simulated test. The smallest has one sequence; a larger one has more, or slower ones. */
function withinCost(
  spec: TestSpec,
  subject: HuntSubject,
  usual: FaultSpace,
  focus: Focus,
  random: Random,
) {
  const scale = scaleOf(spec.seed);
  const isRacing = focus.pace === 'closed';
  // Slower sequences let a node fall further behind, and let periodic tasks run.
  const stretch = subject.time === undefined && random.below(2) === 0 ? Math.sqrt(scale) : 1;
  const t = Math.ceil(usual.t * stretch * (isRacing ? 0.5 : 1));
  const fixedMs = subject.time && Math.floor(subject.time * 1000);
  const untilMs = fixedMs ?? Math.ceil((3 * t * scale ** 0.75) / stretch);
  const endMs = fixedMs ?? untilMs + (isRacing ? 4 : 14) * t;
  const schedule = nonEmpty(() => consecutive(random, { ...usual, t }, focus, untilMs, endMs));
  // Some tests end with their last fault, so that the final reads come before any further write.
  const time =
    subject.time ??
    Math.ceil(Math.max(untilMs, endOf(schedule) + pick(random, [1, 1, t, 2 * t]))) / 1000;
  // Races need concurrent requests.
  const extra = focus.needsVolume ? 1 : isRacing ? 0.5 : 0;
  const rate =
    subject.rate ?? affordableRate(scale + extra, spec.nodes, time - unservedSeconds(schedule));
  return { schedule, time, rate };
}

/** `simulation`: the settings of a simulated test. Without them, the test is for a real cluster. */
export function generateAdapterTest(
  subject: HuntSubject,
  space: HuntSpace,
  seed: number,
  simulation?: Partial<TestRequest>,
): TestSpec {
  const random = (name: string): Random => independentStream(seed, `real-swarm/${name}`);
  const world = simulation ? 'sim' : 'real';
  const kinds = subject.nemesis ?? toleratedKinds(subject, world);
  const sizes = clusterSizes(subject, space);
  const focus = focusOf(seed, kinds, sizes, simulation !== undefined);
  const nodes = fittingNodes(subject, generateNodes(sizes, focus, random('nodes')));
  const workload = drawWorkload(subject, random('workload'), focus.workload);
  const load = simulation
    ? {
        rate: 1,
        clients:
          nodes *
          Math.ceil(pick(random('load'), focus.pace === 'closed' ? [5, 9] : [3, 5]) / nodes),
      }
    : generateLoad(subject, nodes, focus, random('load'));
  // Few simulated tests could cross a default threshold.
  const hasDefaults = focus.hasDefaultOptions && !(simulation && focus.pace === 'closed');
  const draft = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: variedOptions(subject, space, random('options'), hasDefaults),
    ...workload,
    workloadOptions: withKeyLifetime(workload.workloadOptions, random('keys'), focus, {
      nodes,
      ...load,
    }),
    oddValues: takesOddValues(subject) && random('values').below(4) === 0,
    // Refuses kinds that the system cannot have.
    nemesis: kinds,
    schedule: [],
    nodes,
    ...load,
    opTimeoutMs: systems.get(subject.system)?.defaults?.opTimeoutMs ?? 1000,
    time: testSeconds(space),
    world,
    ...simulation,
  });
  const [faults, scheduling] = [adapterFaultSpace(draft, kinds, subject.time), random('schedule')];
  const { schedule, ...size } = simulation
    ? withinCost(draft, subject, faults, focus, scheduling)
    : {
        schedule: nonEmpty(() =>
          consecutive(scheduling, faults, focus, Math.floor(draft.time * 1000)),
        ),
      };
  const spec = withMagnitudes({ ...draft, ...size }, subject);
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return { ...spec, nemesis: [], schedule: withDamagedFiles(schedule, space, spec) };
}
