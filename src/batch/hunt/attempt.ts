/**
 * The input and the result of one test of a hunt. Both are plain data, because they cross threads.
 *
 * A lead is a violated protocol rule that has done no harm yet, and a continuation is a further run
 * that tries to make it harmful. A crash point is a moment, such as a disk call, at which a later
 * test crashes a node.
 */

import type { SourceCoverage } from '#packages/core/source-coverage';
import type { Verdict } from '../../run/analyze/verdict.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import type { Suspicion } from '../../run/triggers/suspicions.ts';
import type { Explored } from '../../system-kind/episode.ts';
import type { Fallbacks } from '../formats/hunt-coverage.ts';
import type { ElectionTimeout } from './protocol-depth.ts';
import type { Repro } from './repro/repro.ts';
import type { TestFacts } from './search-coverage.ts';

/**
 * Identifies a test of a hunt. The test is `spec` if that is given, and else is generated from the
 * seed.
 */
export interface Origin {
  readonly seed: number;
  /** A test that replaces the one that the seed generates, such as that of a crash point. */
  readonly spec?: TestSpec | undefined;
  /** The episodes of the seed's search, for a server. See `server-search.ts`. */
  readonly episodes?: readonly TestSpec[];
  /** Whether this is the hunt's first test, which must show that the system can be simulated. */
  readonly isFirst?: boolean;
}

/** The result of one test, as the hunt keeps it. Only a failed test may keep its history. */
export interface Attempt<O extends Outcome = Outcome> {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly virtualSeconds: number;
  /** The work of a simulated test. See `work.ts`. */
  readonly workMs?: number;
  readonly coverage: Readonly<Record<string, number>>;
  /** What the test has covered, for the hunt's summary. */
  readonly facts: TestFacts;
  /** The election timeout, if its measurement was deferred until after the hunt's start. */
  readonly electionTimeout?: ElectionTimeout;
  /**
   * The revised mapping of protocol messages, if this run corrected the one that the hunt inferred.
   */
  readonly inferred?: TestSpec['inferred'];
  /** Why the harness could not finish the test. The verdict is then inconclusive. */
  readonly harnessError?: string;
  /** The repro of a new simulated failure, before it is shrunk and verified. */
  readonly unshrunk?: Repro | undefined;
  /**
   * The outcome of a failed test. It is kept where runs are costly, so that shrinking need not
   * repeat the run.
   */
  readonly outcome?: O;
  /**
   * The test, if it is simulated and inconclusive and needs a run folder: either a server sent a
   * response that no rule of the adapter explains, or the seed alone would generate another test.
   */
  readonly unexplained?: TestSpec;
  /** The command that replays the run folder of an `unexplained` test. */
  readonly replay?: string;
  /**
   * The test as it ran, for the search of crash points. That search derives further tests from it,
   * using the events (`sightings`) and the suspicious responses (`suspicions`) of the run.
   */
  readonly spec?: TestSpec;
  readonly sightings?: readonly Sighting[] | undefined;
  readonly suspicions?: readonly Suspicion[] | undefined;
  /** How many continuations were run from the test's lead. See `pursue-lead.ts`. */
  readonly continuations?: number | undefined;
  /** The work of the search that preceded a test of stepped nodes. */
  readonly explored?: Explored | undefined;
  /** The slower ways of running the program that the test needed. */
  readonly fallbacks?: Fallbacks | undefined;
  /** The source lines that the test's worker has covered so far, if `coversLines` is set. */
  readonly source?: SourceCoverage | undefined;
}
