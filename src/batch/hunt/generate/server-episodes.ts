/**
 * Generates the episodes that a seed searches after an election or operation test of a server. An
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

/** An episode costs about a third of a test, so a search takes a little longer than its test. */
const episodesPerSeed = 4;

/** One episode in this many has an even number of nodes, which shows a wrong size of a quorum. */
const evenOneIn = 5;

function episodeOf(plan: Plan, turn: number, seed: number): TestSpec {
  const isEven = plan.required.includes('even-cluster') && turn % evenOneIn === 0;
  const test: TestSettings = {
    ...plan.test,
    ...(isEven && { size: 'even' }),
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
