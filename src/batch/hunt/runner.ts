/** The types of a run that both worlds share, so that shrinking and replay work in either. */

import type { Outcome, SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

/** A test, and what happened in one run of it. */
export interface Run<O extends Outcome = Outcome> {
  readonly spec: TestSpec;
  readonly outcome: O;
}

/**
 * In a test of stepped nodes, an adversary chooses the actions of an episode while it runs. Returns
 * the run with those actions written into the test, so that it repeats without a search. A run
 * without an episode is unchanged.
 */
export function asPlayed<O extends Outcome>({ spec, outcome }: Run<O>): Run<O> {
  // `shortened` is the test as it ran, which ends where its episode did.
  const { shortened } = outcome as Partial<SimulatedOutcome>;
  if (spec.episode === undefined || shortened === undefined) return { spec, outcome };
  const { episode, time, schedule, operations } = shortened;
  return { spec: { ...spec, episode, time, schedule, operations }, outcome };
}

/** Runs and checks a test. Resolves with undefined if the run was interrupted. */
export type RunTest<O extends Outcome> = (
  spec: TestSpec,
  signal?: AbortSignal,
) => Promise<O | undefined>;
