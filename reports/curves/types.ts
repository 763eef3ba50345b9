/** The results of `compare --capacity` and `compare --vary`, as `--json` prints them. */

import type { Valid } from '#checkers/checker';
import type { Clearing } from '#packages/core/metrics/backlog';
import type { Capacity, CapacityDifference } from '#packages/core/metrics/capacity-rounds';
import type { CommonLoad } from '#packages/core/metrics/common-load';
import type { OpenLoopFigures } from '#packages/core/metrics/open-loop';
import type { Overview } from '../compare/types.ts';

/** A run, or the comparison at one value of a dimension. */
export interface CheckedPart {
  readonly name: string;
  readonly valid: Valid;
  readonly exitCode: number;
  /** Why it is not valid. */
  readonly reasons: readonly string[];
}

export interface Outcome {
  readonly valid: Valid;
  readonly exitCode: number;
  readonly systems: readonly string[];
  /** It was stopped early, and can be resumed. */
  readonly isIncomplete?: true;
  /** One sentence for each part that is not valid; omitted if all are. */
  readonly notValid?: readonly string[];
  readonly harnessFailure?: string;
  /** Omitted unless it was started from the command line. */
  readonly command?: string;
  /** Path of the report. */
  readonly report: string;
}

export interface Capacities {
  /** By system. One without a finished search is omitted. */
  readonly capacity: Readonly<Record<string, Capacity>>;
  readonly differences: readonly CapacityDifference[];
}

/** The capacities while a fault lasts, and the backlog after a brief injection of it. */
export interface FaultCapacities extends Capacities {
  /** `a follower is killed` */
  readonly title: string;
  /** The schedule entry of the brief injection. */
  readonly entry: {
    readonly fault: { readonly kind: string };
    readonly target: string;
    readonly for: number;
  };
  /** The load around it, as a fraction of each system's fault-free capacity. */
  readonly load: number;
  /** By system, one per round. */
  readonly backlog: Readonly<Record<string, readonly Clearing[]>>;
}

export interface CapacityRun extends Omit<CheckedPart, 'name'>, OpenLoopFigures {
  readonly system: string;
  readonly round: number;
  readonly kind: 'search' | 'backlog';
  /** An index into `faults`. Omitted for a fault-free run. */
  readonly fault?: number;
  /** The allowance of each node in cores. Omitted for an unthrottled run. */
  readonly nodeCpu?: number;
  /** What the election timeouts of its round were multiplied by, after an election. */
  readonly timeoutFactor?: number;
  /** It replaces the run before it, in which Dissent saturated. */
  readonly isRepeat?: true;
  /** By name: `linearizable`. */
  readonly verdict: string;
  /** Relative to that of the comparison. */
  readonly folder: string;
}

export interface Measurement extends Capacities {
  readonly faults: readonly FaultCapacities[];
  readonly runs: readonly CapacityRun[];
}

/** Its latencies include the throttle's stops, so no latency objective applies. */
export interface Throttled extends Measurement {
  /** The allowance of each node, in cores. */
  readonly nodeCpu: number;
  /**
   * Runs that were repeated, or had a larger allowance, after an election or because Dissent
   * saturated.
   */
  readonly discarded: readonly CapacityRun[];
  /**
   * What `electionTimeoutMs` of these systems was multiplied by, if the throttle caused elections.
   */
  readonly longerTimeouts?: {
    readonly factor: number;
    readonly systems: readonly string[];
    readonly fromRound: number;
  };
}

/** What `dissent compare --capacity --json` prints. Its own measurement is unthrottled. */
export interface CapacityComparison extends Outcome, Measurement {
  readonly rounds: number;
  readonly seed: number;
  readonly world: 'real' | 'sim';
  readonly workload: string;
  readonly nodes: number;
  /** The latency objective. */
  readonly maxP99Ms?: number;
  /** Sentences that say whether proxies were bypassed, or which limits the simulation models. */
  readonly environment: readonly string[];
  /** A warning, if only some systems were seen to skip the disk. */
  readonly unequalDurability?: string;
  /** Further warnings: about replication, and about guarantees. */
  readonly unequalWork?: readonly string[];
  /** With a CPU allowance for each node. If it is present, it has the ranking. */
  readonly throttled?: Throttled;
  /** The costs per operation at one rate, without a throttle. */
  readonly commonLoad?: CommonLoad;
  /** By system, the verdict of each run. */
  readonly verdicts: Readonly<Record<string, readonly string[]>>;
}

export interface Dimension {
  /** `nodes`, `clients`, `rate`, or an option of the workload or of the systems. */
  readonly name: string;
  readonly values: readonly (number | boolean | string)[];
}

export interface VariedPoint {
  readonly value: Dimension['values'][number];
  /** Relative to that of the whole comparison. */
  readonly folder: string;
  /** Its systems are in the same order at every value. */
  readonly result:
    | CapacityComparison
    | (Overview & Pick<Outcome, 'valid' | 'notValid' | 'harnessFailure' | 'report'>);
}

/** What `dissent compare --vary --json` prints. */
export interface VariedComparison extends Outcome {
  readonly rounds: number;
  readonly seed: number;
  readonly vary: Dimension;
  readonly points: readonly VariedPoint[];
}
