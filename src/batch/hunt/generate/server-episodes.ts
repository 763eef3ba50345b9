/**
 * Generates the episodes that a seed searches before an election or operation test of a server. An
 * episode is a short test of either kind, with reactions to the nodes' steps. It omits what makes
 * those tests costly: the dimensions of `oneIn`, and all final checks but `survivors`.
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
 * An episode costs about a quarter of a test. Per simulated event, it finds as many protocol bugs
 * as an election test does, and about three times as many as the tests of other situations.
 */
const episodesPerSeed = 8;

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
const layouts = ['elections', 'operations', 'elections', 'elections', 'operations'] as const;

/** An episode has too few updates to reach most limits, so only one in this many varies them. */
const variedLimitsOneIn = 3;

function episodeOf(plan: Plan, turn: number, seed: number): TestSpec {
  const size = sizes[turn % sizes.length] ?? 'replicated';
  const isEven = size === 'even' && plan.required.includes('even-cluster');
  const layout = layouts[turn % layouts.length] ?? plan.name;
  const name = plan.required.includes(layout) ? layout : plan.name;
  const test: TestSettings = {
    ...plan.test,
    size: size === 'even' && !isEven ? 'replicated' : size,
    ...(turn % variedLimitsOneIn > 0 && { limits: 'lowest' }),
    isEpisode: true,
    finalChecks: { survivors: 1 },
  };
  const episode = { ...plan, name, turn, test, has: () => false };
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
