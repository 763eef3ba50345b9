/** The tests of a hunt and their results. They are plain data, because they cross threads. */

import type { SourceCoverage } from '#packages/core/source-coverage';
import type { Verdict } from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import type { Suspicion } from '../../run/triggers/suspicions.ts';
import type { Feature } from '../../sim/feature.ts';
import type { Explored } from '../../system-kind/episode.ts';
import type { Fallbacks } from '../formats/hunt-coverage.ts';
import type { ElectionTimeout } from './protocol-depth.ts';
import type { Repro } from './repro/repro.ts';
import type { TestFacts } from './search-coverage.ts';

/** A test of a hunt: `spec`, or else the one that the seed generates. */
export interface Origin {
  readonly seed: number;
  readonly spec?: TestSpec | undefined;
  /** The hunt cannot pass without a later test, which may do the first check of determinism. */
  readonly isFollowed?: boolean;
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
  /** If its run has revised what the hunt had inferred. */
  readonly inferred?: TestSpec['inferred'];
  /** Why the harness could not finish it. The verdict is then inconclusive. */
  readonly harnessError?: string;
  /** Of a simulated program. */
  readonly traceHash?: string | undefined;
  /** Of a new simulated failure: its repro before shrinking and verification. */
  readonly unshrunk?: Repro | undefined;
  /** Of a failure, if runs are costly, so that shrinking need not repeat its run. */
  readonly outcome?: O;
  /**
   * Its inconclusive simulated test, if that needs a run folder: a server sent a response that made
   * no sense, or its seed generates another test.
   */
  readonly unexplained?: TestSpec;
  /** The command that replays that folder. */
  readonly replay?: string;
  /** With `findsPoints` or `features`: the test, and what it reached. */
  readonly spec?: TestSpec;
  readonly features?: readonly Feature[] | undefined;
  readonly sightings?: readonly Sighting[] | undefined;
  readonly suspicions?: readonly Suspicion[] | undefined;
  /** How often the search continued from its lead. */
  readonly continuations?: number | undefined;
  readonly explored?: Explored | undefined;
  readonly fallbacks?: Fallbacks | undefined;
  /** With `coversLines`: what its worker has reached so far. */
  readonly source?: SourceCoverage | undefined;
}
