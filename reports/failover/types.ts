/**
 * The contract between a failover measurement and its reports: plain data. Strings in it are never
 * markup.
 */

import type { Valid } from '#checkers/checker';
import type { DistributionFigures } from '#packages/core/metrics/distribution';
import type { OutageThreshold } from '#packages/core/metrics/outage-threshold';
import type { Setup } from '../kit/setup-text.ts';

/** The failovers of one system in one leader failure mode (`way`). */
export interface FailoverRow {
  readonly system: string;
  readonly way: string;
  /** The number of measured failovers. */
  readonly events: number;
  /** Injections that did not hit the leader. */
  readonly missed: number;
  /** The longest interval in which reads or writes got no response. */
  readonly outage: DistributionFigures;
  /** The time until throughput returned to its baseline. */
  readonly oldRate: DistributionFigures;
  /** Definite failures and indeterminate operations, summed over all failovers. */
  readonly errors: number;
  readonly unknown: number;
  readonly longestWaitMs: number;
}

export interface BudgetOutcome {
  /** The objective as it was written. */
  readonly text: string;
  readonly system: string;
  readonly way: string;
  /** Whether the objective was met; null if there were too few failovers to tell. */
  readonly isKept: boolean | null;
  readonly sentence: string;
}

/** What `dissent failover --json` prints. */
export interface FailoverResult extends Setup {
  readonly valid: Valid;
  readonly systems: readonly string[];
  /** The requested number of failovers per failure mode. */
  readonly times: number;

  readonly startedAt: string;
  /** The command that repeats the measurement. */
  readonly command: string;
  /** By system, each as `name=value`. */
  readonly timeouts?: Readonly<Record<string, readonly string[]>>;
  /** The description of each failure mode, by name. */
  readonly ways: Readonly<Record<string, string>>;
  /** The outage threshold that all runs share. */
  readonly outageThreshold?: OutageThreshold;
  /** Ordered by failure mode, then by system. */
  readonly rows: readonly FailoverRow[];
  /** The failure modes that do not apply to a system. */
  readonly impossible: readonly {
    readonly system: string;
    readonly way: string;
    readonly why: string;
  }[];
  readonly budget: readonly BudgetOutcome[];
  /** Why there is less data than was requested, and other findings. */
  readonly warnings: readonly string[];
  /** Path of the report. */
  readonly report: string;
}
