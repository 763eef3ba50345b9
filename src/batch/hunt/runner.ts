/** Running a candidate test, in either world. Shrinking and replay are written over this. */

import type { Outcome, SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

/** A test, and what happened in one run of it. */
export interface Run<O extends Outcome = Outcome> {
  readonly spec: TestSpec;
  readonly outcome: O;
}

/** If the test has an episode, gives it the actions that the run has executed. */
export function asPlayed<O extends Outcome>({ spec, outcome }: Run<O>): Run<O> {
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
