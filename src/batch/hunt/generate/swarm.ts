/** Swarm tests of a system with an adapter. A profile has what differs between the worlds. */

import { independentStream, pick, type Random } from '#packages/core/random/random';
import type { HuntSpace } from '../../../adapter/system.ts';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import { needsPeers } from '../../../run/spec/possible-faults.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { defaultsOf, type HuntSubject } from '../subject.ts';
import { buildTest, evenSize, fittingNodes, takesOddValues } from './build.ts';
import { withDamagedFiles } from './damage.ts';
import { variedOptions } from './declared.ts';
import { electionSpace, withElections } from './election-test.ts';
import { type Focus, isElectionLayout } from './focus.ts';
import { withHeldMessages } from './held-messages.ts';
import { withMagnitudes } from './magnitudes.ts';
import { agendaOf, planOf } from './plan.ts';
import type { Profile } from './profile.ts';
import { realProfile } from './real-profile.ts';
import { withScript } from './scripted-test.ts';
import { between, logUniform } from './sequence.ts';
import { sharedStartOf } from './shared-start.ts';
import { simulatedProfile } from './simulated-profile.ts';
import {
  diskTriggers,
  electionTimeoutOf,
  eventTriggers,
  type FaultSpace,
  faultSpaceOf,
} from './space.ts';
import { drawWorkload } from './workload.ts';

/** The declared duration of a test, or else 15 seconds. */
export const testSeconds = ({ time = 15 }: HuntSpace): number => time;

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

/**
 * Returns the fault space of an adapter's test. Its time scale is the election timeout, limited to
 * fit the test's duration.
 */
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

function generateNodes(sizes: readonly number[], { size }: Focus, random: Random): number {
  const replicated = sizes.filter((count) => count > 2);
  if (size === undefined) return pick(random, sizes);
  if (size === 'any-replicated') return pick(random, replicated);
  if (size === 'smallest') return Math.min(...sizes);
  return Math.min(...replicated, Math.max(...sizes));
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

/** The name of the situation that a seed's test aims at. */
export const focusFor = (subject: HuntSubject, world: TestSpec['world'], seed: number) =>
  planOf(subject, world, seed).name;

/**
 * Generates the test of a seed within the space that an adapter declares. `settings`: the world,
 * and the parts of the test that only it has.
 */
export function generateAdapterTest(
  subject: HuntSubject,
  space: HuntSpace,
  seed: number,
  settings: Partial<TestRequest> & Pick<TestSpec, 'world'>,
): TestSpec {
  const random = (name: string): Random => independentStream(seed, `real-swarm/${name}`);
  const [profile, plan] = [profiles[settings.world], planOf(subject, settings.world, seed)];
  const { kinds, sizes } = agendaOf(subject, settings.world);
  const { name, focus, turn } = plan;
  const nodes =
    (focus.size === 'even' && evenSize(subject)) ||
    fittingNodes(subject, generateNodes(sizes, focus, random('nodes')));
  const workload = drawWorkload(subject, random('workload'), focus);
  const load = profile.load(subject, nodes, focus, random('load'));
  const start = sharedStartOf(subject, space, plan);
  const built = buildTest(subject, seed, {
    name: `hunt-${subject.system}`,
    systemOptions: variedOptions(subject, space, { turn, ...start, limits: focus.limits }),
    ...workload,
    workloadOptions: {
      ...withKeyLifetime(workload.workloadOptions, random('keys'), focus, { nodes, ...load }),
      ...(workload.workload === 'register' && focus.workloadOptions),
      ...(focus.script && defaultsOf(subject)?.workloadOptions?.[workload.workload]),
    },
    oddValues: takesOddValues(subject) && plan.has('odd-values'),
    ...(focus.diskProfile && { diskProfile: focus.diskProfile }),
    // Refuses kinds that the system cannot have.
    nemesis: kinds,
    schedule: [],
    nodes,
    ...load,
    opTimeoutMs: defaultsOf(subject)?.opTimeoutMs ?? 1000,
    time: testSeconds(space),
    ...settings,
  });
  const draft = {
    ...built,
    focus: name,
    ...(start && { startSeed: start.deck + start.turn }),
    ...(!start && plan.has('start-crash') && { startCrash: logUniform(random('start'), 2, 8) }),
  };
  const seconds = profile.fixedSeconds(subject, draft);
  const held = (test: TestSpec): TestSpec =>
    plan.has('held-messages')
      ? withHeldMessages(test, electionSpace(test, subject, kinds, seconds))
      : test;
  if (isElectionLayout(name)) return held(withElections(draft, subject, kinds, seconds, name));
  const faults = { ...adapterFaultSpace(subject, draft, kinds), seconds };
  const { script } = focus;
  if (script) return withScript(draft, subject, faults, { ...focus, script }, random('script'));
  const { schedule, ...size } = profile.plan(draft, subject, faults, focus, random('schedule'));
  const spec = withMagnitudes({ ...draft, ...size }, subject);
  // With `nemesis`, the workload would continue until every kind has taken effect.
  return held({ ...spec, nemesis: [], schedule: withDamagedFiles(schedule, space, spec, plan) });
}
