/**
 * Generates the episodes that a seed searches before an election or operation test of a server. An
 * episode is a short test of the same kind, with reactions to the nodes' steps. It omits what makes
 * that test costly: the dimensions of `oneIn`, and all final checks but
 * `survivors`.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import { mixName } from '../../../sim/mix.ts';
import { hasOwnIo } from '../../../systems/index.ts';
import { hasOwnAdapter } from '../situations/needs.ts';
import { isElectionLayout, type TestSettings } from '../situations/situation.ts';
import type { ProbedSubject } from '../subject.ts';
import { withFinalChecks } from './final-checks.ts';
import { huntPlanOf, type Plan, planOf } from './plan.ts';
import { scheduledTest } from './program.ts';
import { upTo } from './sampling.ts';

/**
 * Per CPU second, episodes find more protocol bugs than tests do. Each costs about a quarter of a
 * test.
 */
const episodesPerSeed = 8;

/**
 * The cluster sizes, in turn. Most are small, because fewer nodes cost less and disagree sooner. An
 * even size shows a wrong quorum, and only a large cluster has a minority of several nodes.
 */
const sizes = ['replicated', 'replicated', 'even', 'replicated', 'largest'] as const;

/** An episode has too few updates to reach most limits, so only one in this many varies them. */
const variedLimitsOneIn = 3;

function episodeOf(plan: Plan, turn: number, seed: number): TestSpec {
  const size = sizes[turn % sizes.length] ?? 'replicated';
  const isEven = size === 'even' && plan.required.includes('even-cluster');
  const test: TestSettings = {
    ...plan.test,
    size: size === 'even' && !isEven ? 'replicated' : size,
    ...(turn % variedLimitsOneIn > 0 && { limits: 'lowest' }),
    isEpisode: true,
    finalChecks: { survivors: 1 },
  };
  const episode = { ...plan, turn, test, has: () => false };
  const spec = withFinalChecks(scheduledTest(episode, seed), episode);
  return isEven ? { ...spec, focus: 'even-cluster' } : spec;
}

/**
 * Returns the episodes of a seed. Only a user's server has any, because the known bugs of shipped
 * ones are in their storage, and only if its cluster and its clients start cheaply.
 */
export function episodesOf(subject: ProbedSubject, seed: number): TestSpec[] {
  const { system, hasCostlyStart, hasCostlyClients } = subject;
  if (!hasOwnIo(system) || hasCostlyStart || hasCostlyClients) return [];
  if (!hasOwnAdapter(huntPlanOf(subject, 'sim'))) return [];
  const plan = planOf(subject, 'sim', seed);
  return upTo(isElectionLayout(plan.name) ? episodesPerSeed : 0).map((i) =>
    episodeOf(plan, plan.turn * episodesPerSeed + i, mixName(seed, `episode/${i}`) >>> 1),
  );
}
