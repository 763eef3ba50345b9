/** The contract between a sweep of a fault's intensity and its reports: plain data. */

import type { Valid } from '#checkers/checker';
import type { Threshold } from '#packages/core/metrics/threshold';
import type { Unit } from '../kit/amount.ts';

/** One run at one intensity. */
export interface SweepPoint {
  readonly amount: number;
  /** The position in the searched range, from 0 (`from`) to 1 (`to`). */
  readonly at: number;
  /** The fraction of the requests during the fault that got a response before it ended. */
  readonly answered: number;
  /** Downtime under the fault. */
  readonly lostMs?: number | undefined;
  /** The outage threshold of this run. */
  readonly outageThresholdMs?: number | undefined;
  /** The leaderships that began during the fault; null if unknown. */
  readonly newLeaders: number | null;
  /** The system did not tolerate it: there were too few responses, or the leader changed. */
  readonly isBeyond: boolean;
  /** The run folder, if it shows a violation. */
  readonly violation?: string | undefined;
  /** Why the history could not be checked, if so. */
  readonly unchecked?: string | undefined;
  /** The run folder, if the cluster did not recover after the heal. */
  readonly notRecovered?: string | undefined;
  /** Whether the run was too small to show an anomaly. */
  readonly idle?: true | undefined;
}

/** What `dissent sweep --json` prints. */
export interface SweepResult {
  readonly valid: Valid;
  readonly system: string;
  readonly fault: string;
  readonly target: string;
  readonly world: 'real' | 'sim';
  readonly unit: Unit;
  readonly from: number;
  readonly to: number;
  readonly seed: number;
  readonly nodes?: number;
  /** Requests per second. */
  readonly rate?: number;
  /** The command that repeats the sweep. */
  readonly command?: string;
  /** Ordered by intensity. */
  readonly points: readonly SweepPoint[];
  /** As positions from 0 to 1. `amounts` has the same values in the fault's unit. */
  readonly threshold: Threshold;
  readonly amounts: Threshold;
  readonly warnings: readonly string[];
  readonly report: string;
}
