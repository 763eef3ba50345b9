/** Chooses the test with which a hunt of a simulated program begins, and checks its determinism. */

import { mostTargets } from '#nemesis/schedule/targets';
import type { TestSpec } from '../../run/spec/spec.ts';
import { fixedCost, runCost } from './generate/cost.ts';
import { crashKinds } from './generate/faults.ts';
import { isElectionLayout } from './situations/situation.ts';

/** As many as the first job of any hunt may have. */
const candidates = 4;

/** A small saving is no reason to run the seeds out of order. */
const tolerance = 1.5;

/** The step loop repeats its first test with a new process for every start of a node. */
const restartsOf = ({ sim, schedule, nodes }: TestSpec): number =>
  schedule
    .filter(({ fault }) => sim?.stepLoop && crashKinds.some(({ kind }) => kind === fault.kind))
    .reduce((sum, { target }) => sum + mostTargets(target, nodes), 0);

/**
 * A final check or such a process takes about as long as starting the cluster and its final phase.
 * The cost of an episode is unknown until it has run, and low.
 */
const costOf = (test: TestSpec): number =>
  test.episode
    ? 0
    : runCost(test) + fixedCost * ((test.finalChecks?.length ?? 0) + restartsOf(test));

/** The check must reach replication and recovery. An election test may need a measurement first. */
const preferences: readonly ((test: TestSpec) => boolean)[] = [
  // The system may refuse to start.
  ({ focus }) => focus !== 'even-cluster',
  ({ nodes }) => nodes > 1,
  ({ schedule, episode }) => schedule.length > 0 || episode !== undefined,
  ({ focus }) => !isElectionLayout(focus),
];

/** Moves a cheap one of the first tests to the front. */
export function cheapFirst(tests: readonly TestSpec[]): readonly TestSpec[] {
  const suitable = preferences.reduce(
    (left, holds) => (left.some(holds) ? left.filter(holds) : left),
    tests.slice(0, candidates),
  );
  const least = Math.min(...suitable.map(costOf));
  const first = suitable.find((test) => costOf(test) <= tolerance * least);
  return first ? [first, ...tests.filter((test) => test !== first)] : tests;
}
