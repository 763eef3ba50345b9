/**
 * Generates the episodes that a seed searches before an election or operation test of a server. A
 * protocol episode is a short test of either kind, with reactions to the nodes' steps. Each other
 * kind aims at one class of bugs, which unrelated faults would hide, and has its own file. All omit
 * what makes those tests costly: most dimensions of `oneIn`, and all final checks but `survivors`.
 */

import { independentStream } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { mixName } from '../../../sim/mix.ts';
import { hasOwnIo } from '../../../systems/index.ts';
import { hasOwnAdapter } from '../situations/needs.ts';
import { type EpisodeKind, isElectionLayout, type TestSettings } from '../situations/situation.ts';
import type { SituationName } from '../situations/table.ts';
import type { ProbedSubject } from '../subject.ts';
import { crashKinds } from './faults.ts';
import { withFinalChecks } from './final-checks.ts';
import { withPaddedValues } from './magnitudes.ts';
import { countBefore, huntPlanOf, type Plan, planOf } from './plan.ts';
import { scheduledTest } from './program.ts';
import { upTo } from './sampling.ts';

/**
 * An episode costs about half a test, so this many take about half of a hunt's time. Episodes and
 * tests find about as many bugs per CPU second, but each finds some that the other seldom does.
 */
const episodesPerSearch = 5;

/** The kinds of episode, in turn. Each is spread evenly, because a hunt may begin anywhere. */
const cycle = [
  'conflict',
  'protocol',
  'membership',
  'storage',
  'quorum',
  'reorder',
  'catch-up',
  'protocol',
  'io',
  'membership',
  'conflict',
  'disk-error',
  'protocol',
  'storage',
  'operation',
  'quorum',
  'membership',
  'protocol',
  'conflict',
  'catch-up',
  'storage',
  'reorder',
  'protocol',
  'membership',
  'io',
  'disk-error',
] as const;

type Kind = (typeof cycle)[number];

const countOf = (kind: string, kinds: readonly string[]): number =>
  kinds.filter((one) => one === kind).length;

/**
 * The cluster sizes, in turn. Most are small, because fewer nodes cost less and disagree sooner. An
 * even size shows a wrong quorum, and only a large cluster has a minority of several nodes.
 */
const sizes = [
  'replicated',
  'replicated',
  'largest',
  'replicated',
  'even',
  'replicated',
  'replicated',
] as const;

/** The layouts of protocol episodes, in turn, whichever the seed's own test has. */
const layouts = ['elections', 'operations', 'elections', 'elections', 'elections'] as const;

/** An episode has too few updates to reach most limits, so only one in this many varies them. */
const variedLimitsOneIn = 3;

/** Which protocol episode of the cycle starts with empty logs. Its layout is `elections`. */
const emptyLogNumber = 2;

/**
 * Omits the requests that precede a workload. They would commit the first entries of every log
 * before any fault, and so hide the bugs at its beginning. The hunt's tests still make them.
 */
function withoutSetUp(test: TestSpec): TestSpec {
  const { sentinel: _, sim, ...spec } = test;
  return { ...spec, ...(sim && { sim: { ...sim, skipsLeftoverCheck: true } }) };
}

/** These dimensions test the framing in a server's network code, and its flow control. */
const ofNetworkCode: readonly SituationName[] = ['split-messages', 'full-buffers'];

/** Padded values often take other paths to disks and peers, so some episodes have them. */
function episodeOf(plan: Plan, turn: number, settings: TestSettings, seed: number): TestSpec {
  const { subject, required } = plan;
  const random = independentStream(seed, 'episode');
  const test = { ...plan.test, ...settings, finalChecks: { survivors: 1 } };
  const has: Plan['has'] = (name) =>
    settings.episode === 'io' && ofNetworkCode.includes(name) && required.includes(name);
  const episode = { ...plan, turn, test, has };
  const paddedOneIn = settings.episode === 'storage' ? 2 : 3;
  const isPadded = random.below(paddedOneIn) === 0 && required.includes('large-values');
  const drawn = scheduledTest(episode, seed);
  const spec = isPadded ? withPaddedValues(drawn, subject) : drawn;
  return withFinalChecks(test.episode === 'empty-log' ? withoutSetUp(spec) : spec, episode);
}

function protocolEpisode(plan: Plan, turn: number, seed: number): TestSpec {
  const size = sizes[turn % sizes.length] ?? 'replicated';
  const isEven = size === 'even' && plan.required.includes('even-cluster');
  const layout = layouts[turn % layouts.length] ?? plan.name;
  const name = plan.required.includes(layout) ? layout : plan.name;
  const settings: TestSettings = {
    episode: turn % countOf('protocol', cycle) === emptyLogNumber ? 'empty-log' : 'protocol',
    size: size === 'even' && !isEven ? 'replicated' : size,
    ...(turn % variedLimitsOneIn > 0 && { limits: 'lowest' }),
  };
  const spec = episodeOf({ ...plan, name }, turn, settings, seed);
  return isEven ? { ...spec, focus: 'even-cluster' } : spec;
}

/**
 * Half of the storage episodes keep the default limits, because a compaction replaces a damaged
 * file. Half have the disk profile that shows a missing sync of a directory.
 */
function storageEpisode(plan: Plan, turn: number, seed: number): TestSpec {
  const isPosix = turn % 4 < 2 && plan.required.includes('directory-sync');
  const settings: TestSettings = {
    episode: 'storage',
    size: 'replicated',
    limits: turn % 2 === 0 ? 'lowest' : 'default',
    ...(isPosix && { diskProfile: 'posix' }),
  };
  return episodeOf(plan, turn, settings, seed);
}

/** Most have the largest cluster, in which a minority can become a quorum by removals. */
function operationEpisode(plan: Plan, turn: number, seed: number): TestSpec {
  const size = turn % 4 === 3 ? 'replicated' : 'largest';
  const settings: TestSettings = { episode: 'operation', size, limits: 'lowest' };
  return episodeOf({ ...plan, name: 'operations' }, turn, settings, seed);
}

/** Its random changes add nodes, so most begin with a small cluster. */
function membershipEpisode(plan: Plan, turn: number, seed: number): TestSpec {
  const size = turn % 3 === 2 ? 'largest' : 'replicated';
  const settings: TestSettings = { episode: 'membership', size, limits: 'lowest' };
  return episodeOf({ ...plan, name: 'operations' }, turn, settings, seed);
}

/** Some have the largest cluster, in which a deposed leader still replicates to a minority. */
function conflictEpisode(plan: Plan, turn: number, seed: number): TestSpec {
  const size = turn % 4 === 3 ? 'largest' : 'replicated';
  const settings: TestSettings = { episode: 'conflict', size, limits: 'lowest' };
  return episodeOf({ ...plan, name: 'elections' }, turn, settings, seed);
}

type Generate = (plan: Plan, turn: number, seed: number) => TestSpec;

/** Such an episode has no membership changes, after which the cluster might not spare a node. */
const withFixedMembers =
  (episode: EpisodeKind): Generate =>
  (plan, turn, seed) => {
    const settings: TestSettings = { episode, size: 'replicated', limits: 'lowest' };
    return episodeOf({ ...plan, name: 'elections' }, turn, settings, seed);
  };

const generators = {
  protocol: protocolEpisode,
  conflict: conflictEpisode,
  quorum: withFixedMembers('quorum'),
  'catch-up': withFixedMembers('catch-up'),
  operation: operationEpisode,
  membership: membershipEpisode,
  storage: storageEpisode,
  'disk-error': withFixedMembers('disk-error'),
  reorder: withFixedMembers('reorder'),
  io: withFixedMembers('io'),
} satisfies Record<Kind, Generate>;

/**
 * Whether a simulated hunt has episodes. Only a user's server does, because the known bugs of
 * shipped ones are in their storage, and only if its cluster and its clients start cheaply.
 */
export function hasEpisodes(subject: ProbedSubject): boolean {
  const { system, hasCostlyStart, hasCostlyClients } = subject;
  if (!hasOwnIo(system) || hasCostlyStart || hasCostlyClients) return false;
  const plan = huntPlanOf(subject, 'sim');
  return hasOwnAdapter(plan) && plan.round.some(isElectionLayout);
}

function isPossible(kind: Kind, { kinds, required }: Plan): boolean {
  if (kind === 'storage') return crashKinds.some((crash) => kinds.includes(crash.kind));
  if (kind === 'disk-error') return kinds.includes('disk');
  if (kind === 'reorder') return kinds.includes('partition') && kinds.includes('reset');
  const hasOperations = required.includes('operations');
  if (kind === 'membership') return hasOperations && kinds.includes('membership');
  return kind !== 'operation' || hasOperations;
}

/** Returns the episodes of a seed. Each search continues the cycle where the previous one ended. */
export function episodesOf(subject: ProbedSubject, seed: number): TestSpec[] {
  if (!hasEpisodes(subject)) return [];
  const plan = planOf(subject, 'sim', seed);
  if (!isElectionLayout(plan.name)) return [];
  const kinds = cycle.filter((kind) => isPossible(kind, plan));
  // The count wraps around, so that the positions of a huge seed remain safe integers.
  const first = episodesPerSearch * (countBefore(plan, plan.turn, isElectionLayout) % 2 ** 32);
  return upTo(episodesPerSearch).map((i) => {
    const [lap, at] = [Math.floor((first + i) / kinds.length), (first + i) % kinds.length];
    const kind = kinds[at] as Kind;
    const turn = lap * countOf(kind, kinds) + countOf(kind, kinds.slice(0, at));
    return generators[kind](plan, turn, mixName(seed, `episode/${i}`) >>> 1);
  });
}
