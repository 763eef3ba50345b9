/** Running a candidate test, in either world. Shrinking and replay are written over this. */

import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';

/** A test, and what happened in one run of it. */
export interface Run<O extends Outcome = Outcome> {
  readonly spec: TestSpec;
  readonly outcome: O;
}

/** Runs and checks a test. Resolves with undefined if the run was interrupted. */
export type RunTest<O extends Outcome> = (
  spec: TestSpec,
  signal?: AbortSignal,
) => Promise<O | undefined>;
