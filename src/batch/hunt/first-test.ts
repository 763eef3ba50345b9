/**
 * Chooses the first test of a hunt of a simulated program. That test runs alone, and usually twice
 * to check determinism, so it should be cheap and still exercise replication and recovery.
 *
 * An episode is a test of stepped nodes whose faults an adversary chooses while it runs. A test's
 * `focus` names what it aims at, such as elections. The step loop is a scheduler of stepped nodes.
 */

import { mostTargets } from '#nemesis/schedule/targets';
import type { TestSpec } from '../../run/spec/spec.ts';
import { fixedCost, runCost } from './generate/cost.ts';
import { crashKinds } from './generate/faults.ts';
import { isElectionLayout } from './situations/situation.ts';

/** The first test is chosen among this many of the hunt's earliest tests. */
const candidates = 4;

/**
 * A test may cost this many times as much as the cheapest, because a small saving is no reason to
 * run the seeds out of order.
 */
const tolerance = 1.5;

/**
 * Counts the node restarts of a test in the step loop. The loop repeats its first test with a new
 * process for every start of a node, so each restart adds to the cost.
 */
const restartsOf = ({ sim, schedule, nodes }: TestSpec): number =>
  schedule
    .filter(({ fault }) => sim?.stepLoop && crashKinds.some(({ kind }) => kind === fault.kind))
    .reduce((sum, { target }) => sum + mostTargets(target, nodes), 0);

/**
 * Estimates the cost of a test. A final check, or the process for a restart, costs about as much as
 * starting the cluster and running its final phase. An episode counts as free: its cost is low, and
 * unknown until it has run.
 */
const costOf = (test: TestSpec): number =>
  test.episode
    ? 0
    : runCost(test) + fixedCost * ((test.finalChecks?.length ?? 0) + restartsOf(test));

/**
 * The properties that a first test should have, the most important first. The check of determinism
 * must reach replication and recovery, and an election test may have to wait for the measurement of
 * the election timeout.
 */
const preferences: readonly ((test: TestSpec) => boolean)[] = [
  // The system may refuse to start with an even number of nodes.
  ({ focus }) => focus !== 'even-cluster',
  ({ nodes }) => nodes > 1,
  ({ schedule, episode }) => schedule.length > 0 || episode !== undefined,
  ({ focus }) => !isElectionLayout(focus),
];

/** Returns the tests with a cheap and suitable one moved to the front. */
export function cheapFirst(tests: readonly TestSpec[]): readonly TestSpec[] {
  const suitable = preferences.reduce(
    (left, holds) => (left.some(holds) ? left.filter(holds) : left),
    tests.slice(0, candidates),
  );
  const least = Math.min(...suitable.map(costOf));
  const first = suitable.find((test) => costOf(test) <= tolerance * least);
  return first ? [first, ...tests.filter((test) => test !== first)] : tests;
}
