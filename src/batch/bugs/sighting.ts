/** What one stored result says about bugs. The records of bugs are derived from these alone. */

import type { BugReplay, Occasion } from '#reports/bugs/types';
import type { FoundBy } from '#reports/run/results';

/** A failure of a run or of a hunt. */
export interface Sighting {
  /** `budget`: a failover objective was missed. */
  readonly by: FoundBy | 'budget';
  /** The violated rule. */
  readonly name: string;
  readonly explanation: string;
  /** The first line of its report, and the steps that prove it. */
  readonly headline?: string | undefined;
  readonly evidence?: readonly string[] | undefined;
  /** A missed objective has no signature, and neither have the results of early releases. */
  readonly signature?: string | undefined;
  /** The other signatures of the tests that showed it. */
  readonly symptoms?: readonly string[] | undefined;
  /** The fault kinds that it needs, if shrinking has established them. */
  readonly needs?: readonly string[] | undefined;
  /** The tests that showed it. Default: 1. */
  readonly tests?: number | undefined;
  /** The entry that mutes it. */
  readonly known?: string | undefined;
  /** The paths of its repro and its page. A file has the same path in all results. */
  readonly repro?: string | undefined;
  readonly page?: string | undefined;
}

/** A run, or the seeds of a hunt. */
export interface Tested {
  readonly system: string;
  /** Identifies the test: `register, simulated, kill, partition`. */
  readonly test: string;
  /** The tests with a conclusive verdict, and how many of them passed. */
  readonly ended: number;
  readonly passed: number;
  /** The number of tests, if it includes idle or inconclusive ones. Default: `ended`. */
  readonly ran?: number;
  readonly failures: readonly Sighting[];
  /** The duration of the workload, and the downtime within it. Omitted if not measured. */
  readonly service?: { readonly ofMs: number; readonly lostMs: number };
}

/** A campaign's replay of an earlier repro. */
export interface Replayed extends BugReplay {
  readonly system: string;
  readonly repro: string;
  /** The signature is empty if it is unknown. */
  readonly signature: string;
  readonly foundAt: string;
  readonly isDeleted: boolean;
  /** Identifies the options of the campaign that found it. */
  readonly testDigest?: string | undefined;
}

export interface TestResult extends Occasion {
  /** The results of one night have the same name, and a later night's sorts after it. */
  readonly night: string;
  readonly tested: readonly Tested[];
  /** Only a campaign has this list, since only the repros of campaigns are replayed every night. */
  readonly replayed?: readonly Replayed[] | undefined;
  /** Identifies a campaign's options. */
  readonly testDigest?: string | undefined;
  /** A merged campaign repeats the failures of its shards, which may be stored too. */
  readonly isMerged?: boolean;
}

/** The failed tests that are not known. One test may show several failures. */
export const failedTests = (failures: readonly Sighting[]): number =>
  Math.max(0, ...failures.map(({ known, tests = 1 }) => (known === undefined ? tests : 0)));
