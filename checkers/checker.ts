/** A checker analyzes a finished run and returns a verdict with its evidence. */

import type { History, Operation } from '#packages/core/history/operation';
import type { Observation } from '#packages/core/observation';
import type { TraceEvent } from '#packages/core/trace';
import type { Effects, ReductionRule } from './effects.ts';

/**
 * `false` is a violation and `unknown` is inconclusive, which is never a pass. When verdicts are
 * combined, the worst wins.
 */
export type Valid = true | 'unknown' | false;

/** A violation, with the operations that prove it. */
export interface Anomaly {
  /**
   * The class of anomaly, named as in the literature where possible: `nonlinearizable`,
   * `lost-update`, `stale-read`, ...
   */
  readonly name: string;
  /** A more specific name than `name`, where the history proves it. */
  readonly pattern?: 'stale-read';
  /**
   * Replaces `name` in the signature of the failure. Unlike `pattern` and `impossible`, it does not
   * depend on the time left to explain.
   */
  readonly signature?: string;
  /** A few sentences for a reader who has not seen the history. */
  readonly explanation: string;
  /** For a terminal: the lines of a long explanation without its advice, and with less context. */
  readonly brief?: readonly string[];
  readonly operations: readonly Operation[];
  /**
   * A possible cause other than the system under test. The explanation contains this sentence too.
   */
  readonly cause?: string;
  /** The inferred mappings of messages on which it rests, as an adapter would have them. */
  readonly assumes?: readonly string[];
  /**
   * The `index` of the invocation or completion of the one operation that cannot be explained, if
   * there is one. Reports highlight it.
   */
  readonly impossible?: number;
  /** The dependency cycle, if the anomaly is one. Reports draw it. */
  readonly cycle?: AnomalyCycle;
  /** The trace events in which nodes contradict each other, on the clock of the history. */
  readonly events?: readonly TraceEvent[];
  /**
   * When it occurred, since the start of the run, if neither the operations nor the events show
   * that.
   */
  readonly atMs?: number;
  /**
   * For a lost write: from its acknowledgement to the first read that missed it. Reports name the
   * faults in between.
   */
  readonly lostBetweenMs?: readonly [from: number, to: number];
  /**
   * For a write that only some replicas lost: the nodes whose final reads lack it, and those that
   * have it.
   */
  readonly replicas?: { readonly differing: readonly string[]; readonly others: readonly string[] };
}

/** A cycle of dependencies between transactions. */
export interface AnomalyCycle {
  readonly transactions: readonly {
    /** T1, T2, ..., as in the explanation. */
    readonly name: string;
    /** `index` of its invocation. */
    readonly operation: number;
    readonly text: string;
  }[];
  /** `from` and `to` are indexes into `transactions`. */
  readonly dependencies: readonly {
    readonly from: number;
    readonly to: number;
    readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime';
    /** The reason for the dependency, in a few words. */
    readonly label: string;
  }[];
}

export interface CheckResult {
  readonly valid: Valid;
  /** Why `valid` is not true, in one sentence. */
  readonly reason?: string;
  readonly anomalies?: readonly Anomaly[];
  /**
   * The violated protocol rules that a correct system could also show. They leave the verdict
   * inconclusive, unless harm has followed.
   */
  readonly leads?: readonly Anomaly[];
  /**
   * The verdict is inconclusive because nothing in the history could have shown an anomaly. More
   * time would not help.
   */
  readonly provesNothing?: true;
  /**
   * The verdict is inconclusive because the system left work undone. The whole history was checked,
   * without an anomaly.
   */
  readonly isSuspect?: true;
  /** What the checker compared, or why it had nothing to compare. */
  readonly observation?: Observation;
  /** The same for each declared invariant, by its name. */
  readonly observations?: Readonly<Record<string, Observation>>;
  readonly [detail: string]: unknown;
}

/** Visits the lines of a node's log, numbered from 1, until `visit` returns false. */
export type NodeLog = (
  visit: (text: string, number: number, timeMs?: number) => boolean,
) => void | Promise<void>;

/** What a system's adapter says about its logs. */
export interface LogRules {
  readonly fatal: readonly RegExp[];
  readonly ignore: readonly RegExp[];
  /** Whether it names log files. */
  readonly hasFiles: boolean;
}

export interface CheckContext {
  readonly history: History;
  /** The run folder, if there is one. It contains the node logs. */
  readonly folder?: string;
  /** What each node printed, by node. If omitted, the files `nodes/<n>/log` of `folder`. */
  readonly logs?: ReadonlyMap<string, NodeLog>;
  readonly logRules?: LogRules | undefined;
  /** When the time runs out, the verdict is `unknown` and says how much was checked. */
  readonly timeLimitMs: number;
  /**
   * Whether a person will read this verdict, so that explaining it may take longer than for one run
   * among thousands. Default false.
   */
  readonly isToldInFull?: boolean;
}

/**
 * A checker depends only on its context, respects the time limit, and never throws for a
 * well-formed history that is merely invalid.
 */
export interface Checker {
  readonly name: string;
  /** One line for `dissent list`. */
  readonly summary: string;
  check(context: CheckContext): CheckResult | Promise<CheckResult>;
  /** What a conclusive result rests on, unless the result has an `observation` itself. */
  readonly observationIn?: (result: CheckResult, history: History) => Observation;
  /**
   * What it checks: `nodes` for what the nodes report about themselves, `run` for whether enough
   * happened. Default: what clients observed.
   */
  readonly judges?: 'nodes' | 'run';
  /**
   * Which operations may be removed when a witness is minimized. If omitted, witnesses are not
   * minimized.
   */
  readonly reduction?: ReductionRule;
  /**
   * For histories with unique written values, where a read identifies the writes that it observed,
   * including indeterminate ones.
   */
  readonly distinct?: Effects;
}

/** Dissent's own checkers must state their evidence. Those of users need not. */
export type ShippedChecker = Checker & Required<Pick<Checker, 'observationIn'>>;

const severity = new Map<Valid, number>([
  [true, 0],
  ['unknown', 1],
  [false, 2],
]);

/** The worst of several verdicts; true for none. */
export const worst = (verdicts: readonly Valid[]): Valid =>
  verdicts.reduce<Valid>((a, b) => ((severity.get(b) ?? 1) > (severity.get(a) ?? 1) ? b : a), true);

/**
 * The order in which results are shown: violations first, and among them lost writes, which explain
 * the anomalies that follow from them.
 */
export const weightOf = ({ valid, anomalies }: Pick<CheckResult, 'valid' | 'anomalies'>): number =>
  valid !== false ? 0 : anomalies?.[0]?.lostBetweenMs === undefined ? 1 : 2;
