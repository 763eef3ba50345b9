/** Swarm tests of a system with an adapter. A profile has what differs between the worlds. */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import { needsPeers } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { adapterOf, systems } from '../../../systems/index.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { buildTest, fittingNodes, takesOddValues } from './build.ts';
import { withDamagedFiles } from './damage.ts';
import { declaredSpace, toleratedKinds, variedOptions } from './declared.ts';
import { withElections } from './election-test.ts';
import { type Focus, type FocusName, fittingTurns, foci, isElectionLayout } from './focus.ts';
import { withMagnitudes } from './magnitudes.ts';
import type { Profile } from './profile.ts';
import { realProfile } from './real-profile.ts';
import { between } from './sequence.ts';
import { simulatedProfile } from './simulated-profile.ts';
import {
  diskTriggers,
  electionTimeoutOf,
  eventTriggers,
  type FaultSpace,
  faultSpaceOf,
} from './space.ts';
import { drawWorkload } from './workload.ts';

export const testSeconds = ({ time = 15 }: HuntSpace): number => time;

const defaultNodes = [3, 3, 3, 5, 5];

/** A process needs about this long to restart, however short its election timeout is. */
const minTimeScaleMs = 500;

/** A long election timeout is scaled down until this many fit into the test. */
const timeoutsPerTest = 24;

/** The same for a test that lasts as long as its sequences need. */
const maxTimeScaleMs = 1500;

const profiles: Readonly<Record<TestSpec['world'], Profile>> = {
  real: realProfile,
  sim: simulatedProfile,
};

export const kindsOf = (subject: HuntSubject, world: TestSpec['world']): readonly string[] =>
  subject.nemesis ?? toleratedKinds(subject, world);

export function adapterFaultSpace(
  subject: HuntSubject,
  spec: TestSpec,
  kinds: readonly string[],
): FaultSpace {
  const profile = profiles[spec.world];
  const seconds = profile.fixedSeconds(subject, spec);
  const maxMs = seconds === undefined ? maxTimeScaleMs : (seconds * 1000) / timeoutsPerTest;
  const t = Math.min(Math.max(electionTimeoutOf(spec), minTimeScaleMs), maxMs);
  // A single node has no quorum from the moment that a second is added until that has joined.
  const usable = kinds.filter(
    (kind) => spec.nodes > 1 || !(needsPeers(kind) || kind === 'membership'),
  );
  // Kinds that cannot take effect stay if there are no others, so that the hunt reports them as
  // never reached.
  const allowed = usable.length > 0 ? usable : kinds;
  const triggers = [...(profile.seesDisks(allowed) ? diskTriggers : []), ...eventTriggers(spec)];
  return faultSpaceOf(spec, allowed, Math.max(40, Math.ceil(t)), triggers);
}

function clusterSizes(subject: HuntSubject, { nodes = defaultNodes }: HuntSpace) {
  if (subject.nodes !== undefined) return [subject.nodes];
  const isAboutLinks = subject.nemesis?.some(needsPeers) === true;
  const sizes = nodes.filter((count) => count > 1 || !isAboutLinks);
  return sizes.length > 0 ? sizes : defaultNodes;
}

function generateNodes(
  sizes: readonly number[],
  { size, needsReplicas }: Focus,
  random: Random,
): number {
  if (size === undefined)
    return pick(
      random,
      sizes.filter((count) => count > 2 || !needsReplicas),
    );
  if (size === 'smallest') return Math.min(...sizes);
  return Math.min(...sizes.filter((count) => count > 2), Math.max(...sizes));
}

/**
 * The final reads visit every key on every node. This many for each second of the workload take a
 * tenth of its time.
 */
const finalReadsPerSecond = 100;
const realClosedLoopRate = 1000;

/**
 * A later write hides a lost one, and the first write of a key takes another code path. So half of
 * the tests retire keys early.
 */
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

const operationFoci: readonly FocusName[] = ['operations', 'transfers'];

/**
 * The known bugs of the shipped servers are in storage, so they get each operation focus once. In
 * simulation, a test of a database's protocol costs as much as five storage tests, so every second
 * round has none.
 */
function turnsOf({ system }: HuntSubject, world: TestSpec['world']): readonly FocusName[] {
  const { turns, protocolTurns = [] } = profiles[world];
  if (systems.get(system)?.file !== undefined || adapterOf(system) === undefined)
    return [...turns, ...protocolTurns];
  const first = turns.filter(
    (name, i) => !operationFoci.includes(name) || i === turns.indexOf(name),
  );
  const second = turns.filter((name) => name !== 'elections' && !operationFoci.includes(name));
  return world === 'sim' ? [...first, ...second] : first;
}

/** The foci of the seeds from 1 on, until they repeat. */
export const roundOf = (subject: HuntSubject, world: TestSpec['world']): readonly FocusName[] =>
  fittingTurns(
    kindsOf(subject, world),
    clusterSizes(subject, declaredSpace(subject) ?? {}),
    turnsOf(subject, world),
  );

export function focusFor(subject: HuntSubject, world: TestSpec['world'], seed: number): FocusName {
  const round = roundOf(subject, world);
  return round.at((seed - 1) % round.length) ?? 'anything';
}

/** `settings`: the world, and the parts of the test that only it has. */
export function generateAdapterTest(
  subject: HuntSubject,
  space: HuntSpace,
  seed: number,
  settings: Partial<TestRequest> & Pick<TestSpec, 'world'>,
  startSeed?: number,
): TestSpec {
  const random = (name: string, from = seed): Random =>
    independentStream(from, `real-swarm/${name}`);
  const [profile, kinds] = [profiles[settings.world], kindsOf(subject, settings.world)];
  const name = focusFor(subject, settings.world, seed);
  const focus = foci[name];
  const nodes = fittingNodes(
    subject,
    generateNodes(clusterSizes(subject, space), focus, random('nodes')),
  );
  const workload = drawWorkload(subject, random('workload'), focus.workload);
  const load = profile.load(subject, nodes, focus, random('load'));
  const limits =
    focus.limits ?? pick(random('limits', startSeed), ['lowest', undefined, undefined] as const);
  const draft = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: variedOptions(subject, space, random('options', startSeed), limits),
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
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? 1000,
    time: testSeconds(space),
    ...settings,
  });
  if (isElectionLayout(name))
    return withElections(draft, subject, kinds, profile.fixedSeconds(subject, draft), name);
  const faults = adapterFaultSpace(subject, draft, kinds);
  const { schedule, ...size } = profile.plan(draft, subject, faults, focus, random('schedule'));
  const spec = withMagnitudes({ ...draft, ...size }, subject);
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return { ...spec, focus: name, nemesis: [], schedule: withDamagedFiles(schedule, space, spec) };
}
