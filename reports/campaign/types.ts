/**
 * The contract between a campaign and its report: plain data of bounded size, however many runs
 * there were. Strings are never markup.
 */

import type { Valid } from '#checkers/checker';
import type { KindCoverage } from '#packages/core/metrics/coverage';
import type { EpisodeMetric } from '#packages/core/metrics/episodes';
import type { OutageThreshold } from '#packages/core/metrics/outage-threshold';
import type { Parts } from '#packages/core/metrics/phases';
import type { Bug } from '../bugs/types.ts';
import type { TitledMetric } from '../compare/types.ts';
import type { SignatureRow } from '../hunt/types.ts';
import type { ReplayedRepro } from '../replay/types.ts';

/** The verdict of a run or a hunt. */
export type Outcome = 'valid' | 'violation' | 'not-recovered' | 'unknown' | 'harness';

export interface CampaignFailure {
  readonly world: 'real' | 'sim';
  readonly outcome: Exclude<Outcome, 'valid'>;
  readonly system: string;
  readonly group: string;
  readonly seed: number;
  /** The reasons for the failure, most severe first. */
  readonly reasons: readonly string[];
  /** Path of the run's report relative to this one, if it has one. */
  readonly report?: string;
  /** The command that replays it, if there is one. */
  readonly replay?: string;
}

/** A distribution. Events that did not occur before the next fault are counted, and rank last. */
export interface ImpactDistribution {
  readonly n: number;
  readonly missing: number;
  /** Null if the event did not occur, or there is no value. */
  readonly median: number | null;
  readonly p90: number | null;
  readonly max: number | null;
}

export const impactMetrics = [
  'lostMs',
  'detectionMs',
  'timeToFirstOkMs',
  'recoveryMs',
  'degradedMs',
  'catchUpMs',
] as const;
export type ImpactMetric = (typeof impactMetrics)[number];

/** The impact of one class of faults on one system, over all real runs. */
export interface ImpactRow {
  readonly kind: string;
  readonly title: string;
  readonly system: string;
  readonly tookEffect: number;
  readonly skipped: number;
  readonly failed: number;
  readonly figures: Readonly<Record<ImpactMetric, ImpactDistribution>>;
}

/** In ms per injection. `parts`: by phase. */
export interface MeanDowntime {
  readonly injections: number;
  readonly mean: number;
  readonly parts?: Parts;
}

/** The injections of one kind that had the same parameters, and hit the same roles. */
export interface DowntimeRow
  extends Pick<TitledMetric, 'role' | 'parameters' | 'title' | 'verdict'> {
  readonly kind: string;
  /** Omits a system in which the fault never took effect. */
  readonly systems: Readonly<Record<string, MeanDowntime>>;
  /** Only saturated rounds have measured it. */
  readonly isSaturated?: true;
}

/** The mean of some runs. */
interface Level {
  readonly runs: number;
  readonly mean: number;
  readonly parts?: Parts;
}

/** A figure that differs significantly from that of earlier campaigns. Less is better. */
export interface Change {
  readonly system: string;
  readonly metric: EpisodeMetric;
  /** Omitted for the time without faults, and for the failover time. */
  readonly fault?: string;
  /** Whom that fault affected: `leader cut off`. */
  readonly role?: string;
  /** Only the outages in which a majority had to replace its leader count. */
  readonly isFailover?: true;
  readonly before: Level;
  readonly now: Level;
}

/** A figure that was compared with earlier campaigns, whether or not it changed. */
export interface TestedFigure extends Change {
  /** A mean above this is reported as a rise. */
  readonly upperLimit: number;
}

/** The replay of an earlier campaign's repro. */
export interface EarlierFailure extends Pick<ReplayedRepro, 'status' | 'detail'> {
  /** What it adds to the campaign's exit code: that of its failure, or 2 if it got no result. */
  readonly exitCode: number;
  readonly system: string;
  readonly group: string;
  readonly world: 'sim' | 'real';
  readonly signature: string;
  /** When the campaign that found it started. */
  readonly foundAt: string;
  /** The command. */
  readonly replay: string;
}

export interface Share {
  readonly count: number;
  readonly of: number;
}

/** The failovers of a system in which no new leader was elected. */
export interface UnfinishedFailovers {
  readonly system: string;
  readonly now: Share;
  readonly before: Share;
}

export interface FigureTrend {
  /** The number of earlier campaigns, and of the figures with enough runs for a test. */
  readonly campaigns: number;
  readonly tested: number;
  /** The folders of earlier campaigns whose campaign.json cannot be read. Omitted if none. */
  readonly unreadable?: readonly string[];
  readonly figures: readonly TestedFigure[];
  readonly changes: readonly Change[];
  /** Omitted if this campaign has none. */
  readonly unfinishedFailovers?: readonly UnfinishedFailovers[];
}

export interface Trend extends FigureTrend {
  /** The first signature of each new bug, after the name of its system. */
  readonly newFailures: readonly string[];
  /** The same for each bug that has returned. */
  readonly returnedFailures: readonly { readonly failure: string; readonly lastSeenAt: string }[];
}

export interface GroupRow {
  readonly group: string;
  readonly kinds: readonly string[];
  readonly system: string;
  readonly outcomes: Readonly<Record<Outcome, number>>;
  /** Fractions; null without a run. */
  readonly availabilityMedian: number | null;
  readonly availabilityMin: number | null;
}

export interface HuntRow {
  readonly group: string;
  readonly system: string;
  readonly seeds: number;
  readonly virtualSeconds: number;
  readonly seconds: number;
  readonly undecided: number;
  readonly failures: number;
  /** What it never tested, if that makes it inconclusive. One sentence each. */
  readonly untested?: readonly string[];
}

export interface CounterRow {
  readonly name: string;
  /** By system. Omitted for a system without this counter. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface RunRow {
  readonly system: string;
  readonly group: string;
  readonly seed: number;
  readonly outcome: Outcome;
  readonly availability: number;
  readonly report?: string;
}

export interface CampaignReportData {
  readonly version: 1;
  readonly valid: Valid;
  readonly exitCode: number;
  readonly systems: readonly string[];
  readonly startedAt: string;
  readonly minutes: number;
  readonly seconds: number;
  readonly seed: number;
  /** Shard names: `2/4`, or `cuts 2/4` for a shard that runs only that fault group. */
  readonly shards: { readonly had: readonly string[]; readonly missing: readonly string[] };
  /** The fault groups that the campaign did not include. */
  readonly leftOut: readonly string[];
  readonly interrupted: boolean;
  readonly command: string;
  readonly totals: {
    readonly runs: number;
    readonly seeds: number;
    readonly virtualSeconds: number;
    readonly operations: number;
    readonly faults: number;
    readonly kinds: number;
    readonly outcomes: Readonly<Record<Outcome, number>>;
  };
  readonly notRun: readonly string[];
  /** If parts did not run: the command of the same campaign with more time. */
  readonly longerCommand?: string;
  /**
   * Runs in which a planned fault never took effect, although it did in other runs of the same
   * system.
   */
  readonly madeUpFor: number;
  /** Reachability assertions that held in no run: `kv, sometimes: log truncated`. */
  readonly neverReached: readonly string[];
  /** Over all runs and hunts, including the known ones. */
  readonly signatures: readonly SignatureRow[];
  /** The open bugs, and those that this campaign has seen or closed. Reports count only these. */
  readonly bugs: readonly Bug[];
  /** Each failed run and saved repro, and then the causes of inconclusive results. */
  readonly failures: readonly CampaignFailure[];
  readonly failuresLeft: number;
  /** The outage threshold that all runs share. */
  readonly outageThreshold?: OutageThreshold;
  readonly trend: Trend;
  /** Omitted if no earlier campaign had an open repro. */
  readonly replayed?: readonly EarlierFailure[];
  /** The number of real runs in which the host or Dissent lacked CPU time. Omitted if it is 0. */
  readonly saturatedRuns?: number;
  /** The faults that did not overlap, the most harmful first. */
  readonly downtime: readonly DowntimeRow[];
  /** The metrics with a significant difference, by fault and role. */
  readonly differences: readonly TitledMetric[];
  readonly impacts: readonly ImpactRow[];
  readonly groups: readonly GroupRow[];
  readonly coverage: readonly {
    readonly system: string;
    readonly kinds: readonly KindCoverage[];
  }[];
  readonly hunts: readonly HuntRow[];
  readonly counters: readonly CounterRow[];
  readonly runs: readonly RunRow[];
  readonly runsLeft: number;
}
