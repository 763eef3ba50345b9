/** Running a candidate test, in either world. Shrinking and replay are written over this. */

import type { CheckResult } from '#checkers/checker';
import type { Claim } from '#packages/core/claim';
import type { History } from '#packages/core/history/operation';
import { type FoundBy, isSameFailure, type Verdict } from '../../run/analyze/verdict.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';

/** What every world reports of a checked run. */
export interface Outcome {
  readonly verdict: Verdict;
  readonly history: History;
  readonly claims: readonly Claim[];
  /** Identifies a deterministic execution. */
  readonly traceHash?: string;
  /** The module of a simulated Go server. */
  readonly build?: ModuleBuild;
  readonly host?: HostInputs;
  readonly evidence?: Evidence;
  /** External systems: the leaders that were elected after the start. */
  readonly elections?: number | undefined;
  /** External systems: the result of the logged invariants. */
  readonly invariants?: CheckResult;
  /** The crash points that the nodes reached, if the run observed them. */
  readonly sightings?: readonly Sighting[] | undefined;
}

/** Where in a run its failure shows. */
export interface Evidence {
  /** When the last operation or event of the witness ended, in ms since the start of the run. */
  readonly untilMs: number;
  /** The key of the witness's operations, if they have one. */
  readonly key?: string | number;
}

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
