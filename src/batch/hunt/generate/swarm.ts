/** Swarm tests of a system with an adapter, in either world. Starting such a cluster takes long, so a test is long and has many faults. */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import { known } from '../../../run/spec/known.ts';
import { needsPeers } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { buildTest, fittingNodes, takesOddValues } from './build.ts';
import { toleratedKinds, variedOptions, withDamagedFiles } from './declared.ts';
import { type Focus, focusOf } from './focus.ts';
import { withMagnitudes } from './magnitudes.ts';
import { between, logUniform } from './sequence.ts';
import { diskTriggers, type FaultSpace, faultSpaceOf } from './space.ts';
import { consecutive } from './swarm-schedule.ts';
import { drawWorkload } from './workload.ts';

/** What a world contributes to its swarm tests. */
export interface AdapterTestWorld {
  readonly name: TestSpec['world'];
  /** Operations per second, which also take the place of a closed loop. `closed` applies if the test's focus asks for one. */
  readonly rateMax?: { readonly open: number; readonly closed: number };
  /** Replaces or adds to what a real cluster would get. */
  readonly request: Partial<TestRequest>;
}

const realCluster: AdapterTestWorld = { name: 'real', request: {} };

export const testSeconds = ({ time = 15 }: HuntSpace): number => time;

const defaultNodes = [3, 3, 3, 5, 5];
const defaultRate = 150;
const attemptsMax = 20;

/** A process needs about this long to restart, however short its election timeout is. */
const minTimeScaleMs = 500;

/** A long election timeout is scaled down until this many fit into the test. */
const timeoutsPerTest = 24;

export function adapterFaultSpace(spec: TestSpec, kinds: readonly string[]): FaultSpace {
  const declaredMs = known(systems, 'system', spec.system).electionTimeoutMs(spec.systemOptions);
  const t = Math.min(Math.max(declaredMs, minTimeScaleMs), (spec.time * 1000) / timeoutsPerTest);
  const usable = kinds.filter((kind) => spec.nodes > 1 || !needsPeers(kind));
  // Kinds that cannot take effect stay if there are no others, so that the hunt reports them as never reached.
  const allowed = usable.length > 0 ? usable : kinds;
  // On real servers, only the fault-injecting file system sees disk operations.
  const triggers = allowed.some((kind) => ['disk', 'power-loss'].includes(kind))
    ? diskTriggers
    : [];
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
function generateLoad(
  subject: HuntSubject,
  nodes: number,
  focus: Focus,
  random: Random,
  world: AdapterTestWorld,
) {
  const rateMax = world.rateMax?.[focus.pace === 'closed' ? 'closed' : 'open'];
  const { rate: usual = defaultRate, opTimeoutMs = 1000 } =
    systems.get(subject.system)?.defaults ?? {};
  const paces = {
    low: { rate: logUniform(random, 3, 12) },
    steady: { rate: logUniform(random, usual / 2, 3 * usual) },
    closed: subject.rate === undefined ? { closedLoop: true } : {},
  };
  const pace = paces[focus.pace ?? pick(random, ['low', 'steady', 'closed'] as const)];
  // In a closed loop the clients are the load, and servers batch only concurrent requests.
  const counts = 'closedLoop' in pace && rateMax === undefined ? [10, 15, 20] : [5, 10, 15];
  const clients = nodes * Math.ceil(pick(random, counts) / nodes);
  if (rateMax === undefined) return { ...pace, clients, opTimeoutMs };
  return { rate: Math.min(rateMax, 'rate' in pace ? pace.rate : rateMax), clients, opTimeoutMs };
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
  if (!hasShortKeys && random.below(2) === 0) return options;
  const lifetime = between(random, 3, 10);
  if ('writesPerKey' in options) return { ...options, writesPerKey: lifetime };
  if (!('operationsPerKey' in options)) return options;
  // Most keys must be written. To find a loss, the final reads suffice.
  const readShare = workload === 'default' ? 0.2 : 0.5;
  return {
    ...options,
    operationsPerKey: Math.max(lifetime, Math.ceil((nodes * rate) / finalReadsPerSecond)),
    ...(Number(options['readShare']) > readShare && { readShare }),
  };
}

export function generateAdapterTest(
  subject: HuntSubject,
  space: HuntSpace,
  seed: number,
  world = realCluster,
): TestSpec {
  const random = (name: string): Random => independentStream(seed, `real-swarm/${name}`);
  const kinds = subject.nemesis ?? toleratedKinds(subject, world.name);
  const sizes = clusterSizes(subject, space);
  const focus = focusOf(seed, kinds, Math.max(...sizes));
  const nodes = fittingNodes(subject, generateNodes(sizes, focus, random('nodes')));
  const workload = drawWorkload(subject, random('workload'), focus.workload);
  const load = { nodes, ...generateLoad(subject, nodes, focus, random('load'), world) };
  const spec = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: variedOptions(subject, space, random('options'), focus.hasDefaultOptions),
    ...workload,
    workloadOptions: withKeyLifetime(workload.workloadOptions, random('keys'), focus, load),
    oddValues: takesOddValues(subject) && random('values').below(4) === 0,
    // Refuses kinds that the system cannot have.
    nemesis: kinds,
    schedule: [],
    ...load,
    time: testSeconds(space),
    world: world.name,
    ...world.request,
  });
  const scheduling = random('schedule');
  let schedule: TestSpec['schedule'] = [];
  // A subset of features may leave no fault at all.
  for (let attempt = 0; attempt < attemptsMax && schedule.length === 0; attempt += 1) {
    schedule = consecutive(
      scheduling,
      adapterFaultSpace(spec, kinds),
      focus,
      Math.floor(spec.time * 1000),
    );
  }
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return {
    ...withMagnitudes(spec, subject),
    nemesis: [],
    schedule: withDamagedFiles(schedule, space, seed),
  };
}
