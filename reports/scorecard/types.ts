/** A scorecard as `--json` prints it and `results.json` stores it. Times are in ms. */

import type { Valid } from '#checkers/checker';

/** These are ordered from the best to the worst. */
export const testedOutcomes = ['unaffected', 'recovers', 'down-until-healed', 'unsafe'] as const;
export type ScenarioOutcome = (typeof testedOutcomes)[number] | 'not-tested';

/** The rank of an outcome; that of `not-tested` is -1. */
export const severityOf = (outcome: ScenarioOutcome): number =>
  (testedOutcomes as readonly string[]).indexOf(outcome);

export type Interval = readonly [fromMs: number, toMs: number];

/** What happened in one round. Times count from the injection of the measured faults. */
export interface Timeline {
  readonly fromMs: number;
  readonly healMs: number;
  readonly toMs: number;
  readonly outages: readonly Interval[];
  readonly faults: readonly { readonly text: string; readonly during: Interval }[];
  readonly leaders: readonly { readonly node: string; readonly during: Interval }[];
  /** The responses per second, in equal parts of the whole time. */
  readonly served: readonly number[];
}

export interface Failure {
  readonly kind: 'violation' | 'crash' | 'liveness';
  readonly name: string;
  readonly explanation: string;
  /** The command that runs the failed test again. */
  readonly replay: string;
}

/** One scenario in one round of one system. */
export interface Trial {
  readonly scenario: string;
  readonly round: number;
  readonly outcome: ScenarioOutcome;
  /** The cause of the outcome, or why the scenario was not tested. */
  readonly reason: string;
  /** The sum of the next two. All figures are null if the scenario was not measured. */
  readonly downtimeMs: number | null;
  /** The downtime from the fault until its healing began. */
  readonly faultDowntimeMs: number | null;
  /** The downtime from then on. */
  readonly healDowntimeMs: number | null;
  /** It is also null for a system without a leader. */
  readonly leaderChanges: number | null;
  /** The median latency of successful writes during the fault, and just before it. */
  readonly latencyMs: number | null;
  readonly usualLatencyMs: number | null;
  /** The responses per second just before the fault. */
  readonly usualRate?: number;
  /** A shorter wait did not count as an outage. It is higher for a slow system or host. */
  readonly thresholdMs?: number;
  /** Outages or leader changes kept recurring for as long as the fault lasted. */
  readonly isUnstable?: true;
  readonly roles?: Readonly<Record<string, string>>;
  readonly failure?: Failure;
  /** The run folder, relative to that of the scorecard. Most simulations have none. */
  readonly folder?: string;
  readonly timeline?: Timeline;
}

/** One scenario of one system. Its figures are those of an unsafe round, or else of the median. */
export interface Cell extends Trial {
  readonly system: string;
  /** The confidence interval of `downtimeMs`, or with few rounds their range. */
  readonly intervalMs: Interval | null;
  /** The number of rounds with each outcome. */
  readonly outcomes: Readonly<Partial<Record<ScenarioOutcome, number>>>;
  readonly rounds: readonly Omit<Trial, 'scenario' | 'timeline'>[];
}

/** What was tested in one column. */
export interface Column {
  readonly system: string;
  readonly nodes: number;
  readonly electionTimeoutMs: number;
  readonly settings: Readonly<Record<string, string | number | boolean>>;
  /** The version of an installed server. */
  readonly version?: string;
  /** The commit of the repository that holds its adapter, or of Dissent for a built-in system. */
  readonly commit?: string;
  /** The digest of its program, binaries and adapter. */
  readonly programDigest?: string;
  /** The scorecard from which the column was taken, if it was not run. */
  readonly storedIn?: string;
}

export interface Row {
  readonly name: string;
  readonly title: string;
  readonly group: string;
}

/** One system did better than another in a scenario. */
export interface Difference {
  readonly scenario: string;
  readonly better: string;
  readonly worse: string;
  readonly in: 'outcome' | 'downtime';
}

/** An outcome is worse than in a stored scorecard, or is no longer tested. */
export interface Regression {
  readonly scenario: string;
  readonly system: string;
  readonly before: ScenarioOutcome;
  readonly now: ScenarioOutcome;
}

export interface Setup {
  readonly world: string;
  readonly workload: string;
  readonly rate: number;
  readonly seed: number;
  readonly machine: string;
  readonly dissent: string;
  /** Which Toxiproxy carried the links, with its version. */
  readonly proxy?: string;
}

export interface Scorecard {
  readonly valid: Valid;
  readonly exitCode: number;
  readonly systems: readonly string[];
  readonly rounds: number;
  readonly scorecard: readonly Cell[];
  readonly scenarios: readonly Row[];
  readonly columns: readonly Column[];
  readonly differences: readonly Difference[];
  readonly regressions: readonly Regression[];
  /** The few sentences that sum it up. */
  readonly findings: readonly string[];
  readonly warnings: readonly string[];
  readonly setup: Setup;
  readonly command?: string;
  readonly report: string;
}

export const cellAt = (
  { scorecard }: Pick<Scorecard, 'scorecard'>,
  scenario: string,
  system: string,
): Cell | undefined => scorecard.find((one) => one.scenario === scenario && one.system === system);
