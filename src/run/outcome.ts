/** A run with its verdict. */

import type { CheckResult } from '#checkers/checker';
import type { Claim } from '#packages/core/claim';
import type { History } from '#packages/core/history/operation';
import type { HostInputs, ModuleBuild } from '../system-kind/simulated-system.ts';
import type { Verdict } from './analyze/verdict.ts';
import type { SimulatedRun } from './execute/simulated-run.ts';
import type { Sighting } from './triggers/observer.ts';

/** What every world reports of a checked run. */
export interface Outcome extends Pick<SimulatedRun, 'electedNs' | 'snapshots'> {
  readonly verdict: Verdict;
  readonly history: History;
  readonly claims: readonly Claim[];
  /** Identifies a deterministic execution. */
  readonly traceHash?: string;
  /** The module of a simulated Go server. */
  readonly build?: ModuleBuild;
  readonly host?: HostInputs;
  readonly evidence?: Evidence;
  /** External systems: the leaders that were elected after the start. */
  readonly elections?: number | undefined;
  /** External systems: the result of the logged invariants. */
  readonly invariants?: CheckResult;
  /** The crash points that the nodes reached, if the run observed them. */
  readonly sightings?: readonly Sighting[] | undefined;
}

/** Where in a run its failure shows. */
export interface Evidence {
  /** When the last operation or event of the witness ended, in ms since the start of the run. */
  readonly untilMs: number;
  /** The key of the witness's operations, if they have one. */
  readonly key?: string | number;
}

export type SimulatedOutcome = SimulatedRun &
  Outcome & {
    /** How often each coverage point was reached. */
    readonly coverage: Readonly<Record<string, number>>;
  };
