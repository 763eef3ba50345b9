/** The data behind the index page of a results directory (store). Its strings are never markup. */

import type { Bug } from '../bugs/types.ts';

export type StoredKind =
  | 'run'
  | 'comparison'
  | 'campaign'
  | 'failover'
  | 'sweep'
  | 'isolation'
  | 'replay'
  | 'hunt'
  /** A failure that a hunt found. */
  | 'repro';

export type RowVerdict =
  | 'valid'
  | 'violation'
  | 'not-recovered'
  | 'unknown'
  /** Not analyzed: it is being written. */
  | 'running'
  /** Not analyzed: it was interrupted. */
  | 'unfinished'
  /** Its files cannot be read. */
  | 'damaged';

export interface StoredRow {
  readonly kind: StoredKind;
  /** Relative to the store, with `/` separators. */
  readonly path: string;
  /** With their non-default options: `raft:preVote=false`. */
  readonly systems: readonly string[];
  /** Empty where there are several, or it is not known. */
  readonly workload: string;
  readonly faults: readonly string[];
  readonly verdict: RowVerdict;
  /** Its key metrics, formatted for display. */
  readonly figures: string;
  /** Why it is not valid, or empty. */
  readonly reason: string;
  /** The path of its HTML report relative to the store, if it has one. */
  readonly report?: string;
  /**
   * A run's workload and duration. Runs are comparable if this is equal. Absent for other kinds.
   */
  readonly alike?: string;
}

export interface TimedRow extends StoredRow {
  /** Local time: `2026-12-24 03:15`. */
  readonly time: string;
  /** `2026-12-24`. */
  readonly night: string;
  /** The signatures of its failures, for the search. */
  readonly signatures: readonly string[];
}

/** One system in one night. */
export interface TrendPoint {
  readonly night: string;
  readonly runs: number;
  readonly failed: number;
  /** Seconds of downtime per minute of workload, or null if not measured. */
  readonly lostPerMinute: number | null;
}

export interface SystemTrend {
  readonly system: string;
  readonly points: readonly TrendPoint[];
}

export interface StorePageData {
  readonly version: 1;
  /** The directory as the user gave it. */
  readonly store: string;
  /** Local time at which the store was read. */
  readonly readAt: string;
  /** The prefix of links to reports. */
  readonly base: string;
  /** Whether a server, which can compare runs, hosts the page. */
  readonly isServed: boolean;
  /** All nights with data, oldest first. */
  readonly nights: readonly string[];
  /** The newest first. */
  readonly rows: readonly TimedRow[];
  /** The open ones first. */
  readonly bugs: readonly Bug[];
  /** By name. */
  readonly trends: readonly SystemTrend[];
  /** Unlisted files and folders in the store, with the reason. */
  readonly odd: readonly { readonly path: string; readonly why: string }[];
}
