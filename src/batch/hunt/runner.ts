/** Running a candidate test, in either world. Shrinking and replay are written over this. */

import { type FoundBy, isSameFailure } from '../../run/analyze/verdict.ts';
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

/** Runs the tests one at a time until `isOver`, and tells for each whether it shows the failure. */
export async function* reproduce<O extends Outcome>(
  failure: { readonly by: FoundBy; readonly name: string },
  tests: Iterable<TestSpec>,
  run: RunTest<O>,
  isOver: () => boolean,
): AsyncGenerator<Run<O> & { readonly isSame: boolean }> {
  for (const spec of tests) {
    const outcome = isOver() ? undefined : await run(spec);
    if (outcome === undefined) return;
    yield { spec, outcome, isSame: isSameFailure(outcome.verdict, failure) };
  }
}

export function* repeated(spec: TestSpec, times: number): Generator<TestSpec> {
  for (let i = 0; i < times; i += 1) yield spec;
}
