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
import type { ProbedSubject } from '../subject.ts';
import { crashKinds } from './faults.ts';
import { withFinalChecks } from './final-checks.ts';
import { withPaddedValues } from './magnitudes.ts';
import { huntPlanOf, type Plan, planOf } from './plan.ts';
import { scheduledTest } from './program.ts';

/**
 * The episodes of a search. Each kind comes early, so that even a short hunt has it. An episode
 * costs about a quarter of a test. Per simulated event, it finds as many protocol bugs as an
 * election test does, and about three times as many as the tests of other situations.
 */
const search = [
  'conflict',
  'protocol',
  'quorum',
  'operation',
  'storage',
  'protocol',
  'catch-up',
  'protocol',
  'io',
  'disk-error',
  'protocol',
  'storage',
  'quorum',
  'protocol',
  'catch-up',
  'conflict',
  'storage',
  'io',
  'disk-error',
] as const;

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

/**
 * The layouts, in turn. A search has both, whichever its own test has, because a short hunt may not
 * reach an operation test.
 */
const layouts = ['elections', 'operations', 'elections', 'elections', 'elections'] as const;

/** An episode has too few updates to reach most limits, so only one in this many varies them. */
const variedLimitsOneIn = 3;

/** Which protocol episode of a search starts with empty logs. Its layout is `elections`. */
const emptyLogNumber = 2;

/**
 * Omits the requests that precede a workload. They would commit the first entries of every log
 * before any fault, and so hide the bugs at its beginning. The hunt's tests still make them.
 */
function withoutSetUp(test: TestSpec): TestSpec {
  const { sentinel: _, sim, ...spec } = test;
  return { ...spec, ...(sim && { sim: { ...sim, skipsLeftoverCheck: true } }) };
}

/** Padded values often take other paths to disks and peers, so some episodes have them. */
function episodeOf(plan: Plan, turn: number, settings: TestSettings, seed: number): TestSpec {
  const { subject, required } = plan;
  const random = independentStream(seed, 'episode');
  const test = { ...plan.test, ...settings, finalChecks: { survivors: 1 } };
  // Split messages test the framing in a server's network code.
  const has: Plan['has'] = (name) =>
    name === 'split-messages' && settings.episode === 'io' && required.includes(name);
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
    episode: turn % countOf('protocol', search) === emptyLogNumber ? 'empty-log' : 'protocol',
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
  storage: storageEpisode,
  'disk-error': withFixedMembers('disk-error'),
  io: withFixedMembers('io'),
} satisfies Record<string, Generate>;

/**
 * Returns the episodes of a seed. Only a user's server has any, because the known bugs of shipped
 * ones are in their storage, and only if its cluster and its clients start cheaply.
 */
export function episodesOf(subject: ProbedSubject, seed: number): TestSpec[] {
  const { system, hasCostlyStart, hasCostlyClients } = subject;
  if (!hasOwnIo(system) || hasCostlyStart || hasCostlyClients) return [];
  if (!hasOwnAdapter(huntPlanOf(subject, 'sim'))) return [];
  const plan = planOf(subject, 'sim', seed);
  if (!isElectionLayout(plan.name)) return [];
  const canCrash = crashKinds.some(({ kind }) => plan.kinds.includes(kind));
  return search.flatMap((kind, i) => {
    if (kind === 'storage' && !canCrash) return [];
    if (kind === 'disk-error' && !plan.kinds.includes('disk')) return [];
    if (kind === 'operation' && !plan.required.includes('operations')) return [];
    const number = countOf(kind, search.slice(0, i));
    const turn = plan.turn * countOf(kind, search) + number;
    return generators[kind](plan, turn, mixName(seed, `${kind}/${number}`) >>> 1);
  });
}
