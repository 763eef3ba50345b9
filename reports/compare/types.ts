/** The contract between a comparison and its report: plain data. Strings in it are never markup. */

import type { Valid } from '#checkers/checker';
import type { Firing } from '#packages/core/metrics/alike';
import type { ComparedMetric } from '#packages/core/metrics/compare';
import type { OutageThreshold } from '#packages/core/metrics/outage-threshold';
import type { Stopping } from '#packages/core/metrics/sequential';
import type { Throughput } from '#packages/core/metrics/throughput';
import type { Timeline } from '#packages/core/metrics/timeline';
import type { FaultFigures, Leadership } from '#packages/core/metrics/types';
import type { FaultStyles, FaultWords } from '../run/types.ts';
import type { RegionLatency } from './regions.ts';

/** Describes a table row or a fault injection: `the leader is killed`. */
export interface Titled {
  readonly title: string;
}

export type TitledMetric = ComparedMetric & Titled;

/** A setting of the harness on which the figures of a system depend. */
export interface HarnessEffect {
  readonly setting: 'clients' | 'opTimeoutMs' | 'interval' | 'tickMs';
  readonly system: string;
  /**
   * The fraction of the time without a free client, the fraction of the requests that timed out,
   * that of the failovers which outlasted their fault, or the interval of ticks in ms.
   */
  readonly amount: number;
}

/** The rounds in which the host was saturated during a run. */
export interface SaturatedRounds {
  readonly rounds: readonly { readonly round: number; readonly hostUtilization: number }[];
  /** Latency is that of the other rounds. If there are none, it is not ranked. */
  readonly areLeftOut: boolean;
}

/** What the first screen shows, in the terminal, in Markdown and in HTML. */
export interface Overview {
  readonly systems: readonly string[];
  /** Seconds of workload in each run. */
  readonly time: number;
  /** Operations per second. Omitted for a closed loop. */
  readonly offered?: number;
  /** The outage threshold that all runs share: its `ms`, and whether it `isSet` by the user. */
  readonly outageThreshold?: OutageThreshold;
  /** The systems with an invalid run, which are not ranked. Omitted if there are none. */
  readonly invalid?: readonly string[];
  /** A warning, if the systems got different fractions of reads. */
  readonly unequalMix?: string;
  /** A warning, if the workload repeated requests that a system may serve from memory. */
  readonly unequalWork?: string;
  /** A warning, if only some systems were seen to skip the disk. */
  readonly unequalDurability?: string;
  /** The systems that may have a leader but report none. Omitted if no fault depends on that. */
  readonly unknownLeader?: readonly string[];
  /**
   * The systems with a run in which the harness or a proxy was saturated. Omitted if there are
   * none.
   */
  readonly harnessLimited?: readonly string[];
  /** The rounds in which the host was saturated. Omitted if there are none. */
  readonly saturated?: SaturatedRounds;
  /** The settings of the harness on which the figures depend. Omitted if none was noticed. */
  readonly dependsOn?: readonly HarnessEffect[];
  /** Why it ran no more rounds. Omitted if their number was fixed. */
  readonly stopping?: Stopping;
  /** By system, the settings that are not equal in all. */
  readonly differences?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** A row for each `fault`, `role`, `parameters` and `metric`, with its `title` and `verdict`. */
  readonly table: readonly TitledMetric[];
  /** Omitted without regions. */
  readonly latencyByRegion?: readonly RegionLatency[];
  /**
   * By system, the verdict of each run by name: `linearizable`, `not linearizable`, `inconclusive`.
   */
  readonly verdicts: Readonly<Record<string, readonly string[]>>;
  /** What carried the traffic: the Toxiproxy server, or the simulator. */
  readonly network: string;
  /** By system, each as `name=value`. */
  readonly timeouts?: Readonly<Record<string, readonly string[]>>;
  /** The fault injections common to all systems; empty if the runs had different schedules. */
  readonly firings: readonly (Firing & Titled)[];
  /**
   * By system: `throughput`, `p50Ms` and `p99Ms` over time. Bin i begins at i times `binMs` since
   * the start of a run.
   */
  readonly timeline: {
    readonly binMs: number;
    readonly systems: Readonly<Record<string, Timeline>>;
  };
}

/** One system's run in one round. */
export interface ComparedRun {
  readonly system: string;
  readonly valid: Valid;
  readonly exitCode: number;
  /** Why it is not valid. */
  readonly reasons: readonly string[];
  /** The duration of its history. */
  readonly durationMs: number;
  /** Its own report.html, relative to the comparison's. */
  readonly report: string;
  readonly throughput: Throughput;
  readonly faults: readonly FaultFigures[];
  readonly faultWords: FaultWords;
  readonly leaderships: readonly Leadership[];
}

export interface ComparedRound {
  /** From 1. */
  readonly round: number;
  readonly seed: number;
  readonly runs: readonly ComparedRun[];
}

export interface CompareReportData extends Overview {
  readonly version: 1;
  readonly valid: Valid;
  readonly workload: string;
  readonly claim: string;
  readonly nodes: readonly string[];
  readonly clients: number;
  /** Omitted for a closed loop. */
  readonly rate?: number;
  readonly seed: number;
  readonly nemesis: readonly string[];
  readonly startedAt: string;
  /** The command that repeats the comparison. */
  readonly command: string;
  /** The settings that are equal for all systems. */
  readonly controls: Readonly<Record<string, string>>;
  /** The algorithms' own settings, by system. */
  readonly differences: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The result in sentences: downtime of the whole run first, then of each fault. */
  readonly headlines: readonly string[];
  /** What the labels stand for, if `systems` has labels instead of full names. */
  readonly legend?: readonly string[];
  /** Why there is less data than was requested. */
  readonly warnings: readonly string[];
  /** Whether all runs of a round had the same faults; stored runs may not. */
  readonly isSameSchedule: boolean;
  readonly faultLooks: FaultStyles;
  readonly rounds: readonly ComparedRound[];
  /** The time axis of every chart runs from 0 to this. */
  readonly durationMs: number;
}
