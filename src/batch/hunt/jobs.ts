/**
 * The messages between the main thread and the workers of a hunt. They are plain data, because they
 * are cloned.
 */

import type { SourceCoverage } from '#packages/core/source-coverage';
import type { Verdict } from '../../run/analyze/verdict.ts';
import type { Outcome, SimulatedOutcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import type { Feature } from '../../sim/feature.ts';
import type { KnownFailure } from './known/match.ts';
import type { ElectionTimeout } from './protocol-depth.ts';
import type { FailurePage } from './repro/explain.ts';
import type { Repro } from './repro/repro.ts';
import type { ShrinkJob } from './shrink/pooled.ts';
import type { HuntSubject } from './subject.ts';
import type { TestFacts } from './tested.ts';

export interface WorkerData {
  readonly subject: HuntSubject;
  readonly knownFailures: readonly KnownFailure[];
  readonly findsPoints: boolean;
  readonly coversLines?: boolean | undefined;
}

export type HuntJob =
  /** Fails unless the test of this seed can be simulated, and repeats exactly. */
  | { readonly kind: 'verify'; readonly seed: number }
  | { readonly kind: 'attempt'; readonly tests: readonly Origin[] }
  | { readonly kind: 'guided'; readonly tests: readonly GuidedTest[] }
  | ({
      readonly kind: 'shrink';
      readonly signature: string;
      readonly budgetMs: number;
      /** Of the run that failed. */
      readonly traceHash?: string | undefined;
    } & Origin)
  | ShrinkJob
  | { readonly kind: 'explain'; readonly repro: Repro; readonly command: string };

/** The response to each kind of job. */
export interface HuntResponses extends Readonly<Record<ShrinkJob['kind'], SimulatedOutcome>> {
  readonly verify: undefined;
  readonly attempt: readonly Attempt[];
  readonly guided: readonly Attempt[];
  readonly shrink: Repro;
  readonly explain: FailurePage;
}

/** The test that a guided search chose for a seed. */
export interface GuidedTest {
  readonly seed: number;
  readonly spec: TestSpec;
}

/** A test of a hunt: `spec`, or else the one that the seed generates. */
export interface Origin {
  readonly seed: number;
  readonly spec?: TestSpec | undefined;
}

/** What a hunt keeps of one test: its outcome without the history, unless it failed. */
export interface Attempt<O extends Outcome = Outcome> {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly virtualSeconds: number;
  readonly coverage: Readonly<Record<string, number>>;
  readonly facts: TestFacts;
  /** If the hunt measured it after its start. */
  readonly electionTimeout?: ElectionTimeout;
  /** Why the harness could not finish it. The verdict is then inconclusive. */
  readonly harnessError?: string;
  /** Of a simulated program. */
  readonly traceHash?: string | undefined;
  /** Of a new simulated failure: its repro before shrinking and verification. */
  readonly unshrunk?: Repro | undefined;
  /** Of a failure, if runs are costly, so that shrinking need not repeat its run. */
  readonly outcome?: O;
  /** Its simulated test, if a server sent a response that made no sense. */
  readonly unexplained?: TestSpec;
  /** With `findsPoints`: the test, and the crash points that it reached. */
  readonly spec?: TestSpec;
  readonly sightings?: readonly Sighting[] | undefined;
  /** With `coversLines`: what its worker has reached so far. */
  readonly source?: SourceCoverage | undefined;
  /** Only for guided tests. */
  readonly features?: readonly Feature[] | undefined;
}
