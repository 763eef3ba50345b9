/** The metrics of a run, as stored in `results.json`. Durations are in milliseconds. */

import type { Observation } from '../observation.ts';
import type { OpenLoopFigures } from './open-loop.ts';

export interface Quantiles {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  /** The sample size. */
  readonly count?: number;
}

/** `waits.ts` defines outages and downtime. */
export interface Uptime {
  /** The fraction of the time that was not downtime. */
  readonly fraction: number;
  readonly longestOutageMs: number;
  /** Total downtime. */
  readonly lostMs?: number;
  /**
   * An outage outlasted the workload, so the true downtime and the longest outage may be longer.
   */
  readonly isLowerBound?: true;
}

/** Operations per second, from the end of the warm-up to the end of the workload. */
export interface Load {
  /** Responses. */
  readonly throughput: number;
  /** The offered load. Omitted if the clients had no target rate. */
  readonly offered?: number;
  /** How long the warm-up lasted. Its operations are checked, but not measured. */
  readonly warmUpMs: number;
  /** Only in the runs of `compare --capacity`. */
  readonly openLoop?: OpenLoopFigures;
}

export interface Availability extends Uptime {
  /** The outage threshold: a wait that ends in a response sooner is latency, not an outage. */
  readonly windowMs: number;
  /**
   * Of a whole run: the user set the threshold. Otherwise it was derived from the fault-free
   * latency.
   */
  readonly isWindowSet?: true;
  /**
   * Of read-only operations alone. Omitted if there were none.
   */
  readonly reads?: Uptime;
  /** Of all other operations alone; omitted likewise. */
  readonly writes?: Uptime;
}

/**
 * The fraction of the invoked operations that were served, in each of three intervals. Null if none
 * was invoked.
 */
export interface SuccessShares {
  /**
   * From the healing of the previous fault (or the start) to this injection, without the operations
   * in flight at the injection.
   */
  readonly before: number | null;
  readonly during: number | null;
  /** From its healing to the next fault, or the end of the workload. */
  readonly after: number | null;
}

/**
 * The impact of a fault; `impact.ts` has a diagram. Metrics that the run has no data for are
 * omitted.
 */
export interface FaultImpact {
  /** Total downtime from its start to the next fault. Null if there were no requests. */
  readonly lostMs?: number | null;
  /** Over the same span, also for reads and writes alone. */
  readonly availability?: Availability;
  /**
   * From its start until a node began an election or pre-vote, for whatever reason. Null if none
   * did before the next fault.
   */
  readonly detectionMs?: number | null;
  /**
   * From the healing until latency was within 1.5 times the baseline. Null if that was not before
   * the next fault.
   */
  readonly degradedMs?: number | null;
  /**
   * From the healing until the affected nodes had caught up with the commit index. Null if that was
   * not before the next fault.
   */
  readonly catchUpMs?: number | null;
  readonly success?: SuccessShares;
  readonly byOperation?: Readonly<Record<string, SuccessShares>>;
}

/** A fault's effect on one node: it was killed, paused or isolated, or its clock was changed. */
export interface FaultStrike {
  readonly kind: string;
  readonly node: string;
  /** When the effect was observed to start and to end. */
  readonly startMs: number;
  readonly endMs: number;
  /** Whether the node was leader at the time. Omitted if unknown. */
  readonly wasLeader?: boolean;
  /** For the kind `stopping`: how the shutdown ended, such as `exited with code 0 after 12 ms`. */
  readonly outcome?: string;
}

export interface FaultFigures extends FaultImpact {
  readonly kind: string;
  /** As scheduled: `leader`, `n2`, ... */
  readonly target: string;
  /**
   * The nodes that the target resolved to, without those that were skipped because another fault
   * held them.
   */
  readonly resolved: readonly string[];
  /** The leader at the time of injection, if one was known. */
  readonly leader?: string;
  /** Set if a simulated node triggered it between two of its disk calls. */
  readonly diskCalls?: { readonly node: string; readonly after: string; readonly before: string };
  /**
   * The affected nodes and their intervals; a rolling kill hits one after another. Omitted for
   * faults that do not affect whole nodes.
   */
  readonly strikes?: readonly FaultStrike[];
  /** When its injection began, if that was before `startMs`. */
  readonly begunMs?: number;
  /** When it actually took effect and was healed, since the start of the run. */
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome:
    | { readonly kind: 'installed' }
    | { readonly kind: 'skipped' | 'aborted'; readonly reason: string }
    | { readonly kind: 'failed'; readonly error: string };
  /** The nodes that the fault reached, if it has recorded them. */
  readonly observation?: Observation;
  /**
   * From the start of the fault to the first response to an operation invoked after it. Null if
   * there was none.
   */
  readonly timeToFirstOkMs: number | null;
  /**
   * From the healing until every node served an operation again, except those in `givenUp`. Null if
   * that never happened.
   */
  readonly recoveryMs: number | null;
  /**
   * Nodes that recovery did not wait for, because a fault made their disks unusable and they were
   * never restarted.
   */
  readonly givenUp?: readonly string[];
  /** The longest outage from its start to the next fault; never more than `lostMs`. */
  readonly unavailableMs: number;
  readonly parameters?: unknown;
}

/** An interval in which a node considered itself leader. */
export interface Leadership {
  readonly node: string;
  readonly term: number;
  /**
   * The system reports no terms: `term` only numbers the leaderships in the order in which they
   * were seen.
   */
  readonly isCounted?: true;
  /** In a system with several primaries. Only leaderships of one shard succeed each other. */
  readonly shard?: string;
  readonly startMs: number;
  readonly endMs: number;
}
