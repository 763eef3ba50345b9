/** `results.json`: the outcome of a run, as the harness writes it and every report reads it. */

import type { Anomaly, CheckResult, Valid } from '#checkers/checker';
import type { Claim } from '#packages/core/claim';
import type { ClientError } from '#packages/core/metrics/client-errors';
import type { Coverage } from '#packages/core/metrics/coverage';
import type { NodeCpu } from '#packages/core/metrics/node-cpu';
import type { Availability, FaultFigures, Load, Quantiles } from '#packages/core/metrics/types';
import type { HarnessLoad, Resources } from '#packages/core/metrics/usage';
import type { ClientUse } from './client-text.ts';
import type { EvidenceOperation } from './types.ts';

/**
 * How a failure was detected: a node crashed, its protocol events broke an invariant, a checker
 * found an anomaly, or progress stalled.
 */
export type FoundBy = 'crash' | 'invariant' | 'checker' | 'liveness';

/** `3 of 120 writes`. */
export interface Extent {
  readonly count: number;
  readonly of?: number;
  readonly unit: 'write' | 'key' | 'occurrence';
}

/** A panic, an uncaught exception or an exit that no fault explains. */
export interface Crash {
  readonly node: string;
  /** In one line, with its place in the source if the node logged it. */
  readonly message: string;
  /** Since the start of the run, if known. */
  readonly timeMs?: number;
  /** The lines of the node's log that the message comes from. */
  readonly lines?: readonly [first: number, last: number];
}

export interface RunFailure {
  readonly by: FoundBy;
  readonly name: string;
  readonly explanation: string;
  /** Identifies it across seeds, nodes and shrinking. */
  readonly signature?: string;
}

/** What a failure did to clients. */
export interface Harm {
  readonly kind: 'lost-write' | 'divergent-replicas' | 'stale-read' | 'unavailability' | 'other';
  /** For unavailability: the acknowledged writes that could not be read at the end. */
  readonly extent?: Extent;
  /**
   * The acknowledged operation that was later contradicted, or the last success before an outage.
   */
  readonly before?: EvidenceOperation;
  /** The operation that shows the harm, such as the first read that missed a write. */
  readonly observed?: EvidenceOperation;
  /** The only write of the value that `observed` read, if it was acknowledged. */
  readonly source?: EvidenceOperation;
  /** The interval in which the harm arose, since the start of the run. */
  readonly betweenMs?: readonly [from: number, to: number];
  /** The nodes whose final reads are wrong, and the others. */
  readonly replicas?: NonNullable<Anomaly['replicas']>;
  /** The most frequent client error during an outage. */
  readonly error?: string;
  /** For unavailability: no write succeeded, not even before the first fault. */
  readonly wasNeverWritable?: true;
  /** Omitted if a checker found something worse. */
  readonly crash?: Crash;
  /** Where and when an assertion of the program failed. */
  readonly assertion?: { readonly node: string; readonly timeMs: number };
}

/** One recorded fact on the way to a failure. */
export interface EvidenceStep {
  readonly kind:
    | 'operation'
    | 'fault'
    | 'network'
    | 'leader'
    | 'disk'
    | 'process'
    | 'log'
    | 'protocol'
    | 'message'
    | 'request'
    | 'liveness'
    | 'final-reads';
  /** Since the start of the run. */
  readonly timeMs: number;
  readonly node?: string;
  readonly text: string;
  /** The `index` of the operation's invocation in the history. */
  readonly operation?: number;
  /** The line number in the node's log. */
  readonly line?: number;
  /** The receiver of the message that it quotes. */
  readonly to?: string;
  /** The entry that holds a request. */
  readonly index?: number;
  /** What the failing node received, logged or undid before it failed. */
  readonly isLeadUp?: true;
  /** It characterizes a stall or a crash, so even the shortest summary keeps it. */
  readonly isDecisive?: true;
  /** The rule that it violates, if it is the step of a lead. */
  readonly lead?: string;
}

/** The requests of one node's clients during a liveness failure. */
export interface NodeService {
  readonly node: string;
  readonly requests: number;
  /** The reads among them. */
  readonly reads: number;
  readonly served: number;
  /** The served requests to which another node responded. */
  readonly redirected: number;
  /** The most frequent error of the requests that were not served. */
  readonly error?: string;
}

/** A log line that kept repeating, as the node that printed it most often did so last. */
export interface RepeatedLine {
  /** By node. */
  readonly counts: Readonly<Record<string, number>>;
  /** The fault-free part of the run never printed it. */
  readonly isNew: boolean;
  readonly node: string;
  readonly text: string;
  readonly timeMs: number;
  readonly line?: number;
}

/** What the nodes did while the cluster made no progress. */
export interface LivenessEvidence {
  readonly fromMs: number;
  readonly toMs: number;
  /** The interval begins when all faults were healed. Otherwise it is a stall under faults. */
  readonly isHealed: boolean;
  readonly nodes: readonly NodeService[];
  /** Since the heal. Omitted if the network does not count it. */
  readonly traffic?: {
    readonly unit: 'byte' | 'message';
    readonly links: readonly {
      readonly from: string;
      readonly to: string;
      readonly sent: number;
    }[];
  };
  readonly repeated: readonly RepeatedLine[];
}

/** What the first screen of a report says about a failure. */
export interface Evidence {
  readonly headline: string;
  readonly harm: Harm;
  /** In order of time. They state what was recorded, not what caused what. */
  readonly steps: readonly EvidenceStep[];
  /** Only for a liveness failure. */
  readonly liveness?: LivenessEvidence;
  /** A likely cause, with its remedy. */
  readonly advice?: string;
  /** How a design gives up the faults that preceded the failure. */
  readonly exclusion?: string;
}

/** A property of the system that decides what the rules require of it. */
export interface Trait {
  readonly name: string;
  readonly value: string;
  /** Otherwise it was inferred. */
  readonly isDeclared: boolean;
}

export interface Results {
  /** The verdict. */
  readonly valid: Valid;
  /** The exit code of the verdict; see docs/troubleshooting.md#exit-codes. */
  readonly exitCode: number;
  /** Why it is not valid, one sentence each, worst first. */
  readonly reasons: readonly string[];
  /**
   * For a failed run: `by` (`checker`, `invariant`, `liveness` or `crash`), the `name` of the
   * violated property, an `explanation` and its `signature`.
   */
  readonly failure?: RunFailure;
  /** All distinct failures, beginning with `failure`. Omitted like it. */
  readonly failures?: readonly Required<RunFailure>[];
  /**
   * The traits of the system, each with `name`, `value` and `isDeclared`; see
   * docs/verdicts.md#traits.
   */
  readonly traits?: readonly Trait[];
  /** For a failed run: what the first screen of its report shows. */
  readonly evidence?: Evidence;
  readonly system: string;
  /** The system with its non-default options: `raft:preVote=false`. */
  readonly subject?: string;
  readonly workload: string;
  readonly world: 'real' | 'sim';
  readonly seed: number;
  /** The operations by outcome: `ok`, `fail` and `info`. */
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The failed preconditions among `counts.fail`. They count as responses. */
  readonly refused?: number;
  /**
   * The five most frequent client errors, each with `error`, `count`, and how many were
   * `indeterminate`. Omitted if there were none.
   */
  readonly clientErrors?: readonly ClientError[];
  /**
   * For an adapter: the `kind` of its client (`native` or `key-value`), the operations that were
   * `emulated`, and the `prefix` of the run's data.
   */
  readonly client?: ClientUse;
  /**
   * What each checker, declared invariant and planned fault kind observed; see
   * docs/verdicts.md#claims.
   */
  readonly claims?: readonly Claim[];
  /**
   * By name: `valid`, `reason`, `anomalies` and checker-specific details. An anomaly has a `name`,
   * an `explanation` and its `operations`. A lost write also has `lostBetweenMs`, and a violated
   * invariant may have `brief`, the few lines that a terminal shows. `invariants` has the `leads`.
   */
  readonly checkers: Readonly<Record<string, CheckResult>>;
  /**
   * By `f`, of successful operations: `p50`, `p90`, `p99`, `p999`, `max`, and `count`, the number
   * of values.
   */
  readonly latency: Readonly<Record<string, Quantiles>>;
  /** The latency, corrected for coordinated omission. Omitted if the clients had no target rate. */
  readonly latencyCorrected?: Readonly<Record<string, Quantiles>>;
  /** The latency by the region of the client, then by `f`. Omitted without regions. */
  readonly latencyByRegion?: Readonly<Record<string, Readonly<Record<string, Quantiles>>>>;
  /**
   * `fraction`, `lostMs`, `longestOutageMs`, `isLowerBound`, and the outage threshold as `windowMs`
   * and `isWindowSet`. All but the threshold also exist for `reads` and `writes`; see
   * docs/metrics.md#latency-and-availability.
   */
  readonly availability: Availability;
  /** `throughput` and the `offered` rate, per second, and `warmUpMs`. */
  readonly load?: Load;
  /**
   * Each fault with its `kind`, `target`, `resolved`, `begunMs` (the start of its injection, if
   * that took time), `startMs`, `endMs`, `outcome`, `observation`, `strikes` (each affected node,
   * its interval, and whether it was the leader), and the metrics of docs/metrics.md#faults.
   */
  readonly faults: readonly FaultFigures[];
  /** Which faults hit which roles. */
  readonly coverage?: Coverage;
  /**
   * The `elections`, and the `changes` of the leader. Both are null if the nodes left no traces.
   */
  readonly leader: { readonly changes: number | null; readonly elections: number | null };
  /** The messages, bytes and fsyncs per operation. */
  readonly cost: {
    readonly messagesPerOp: number | null;
    readonly bytesPerOp: number | null;
    readonly fsyncsPerOp: number | null;
  };
  /**
   * What the nodes used during the workload; see docs/metrics.md#resources. Omitted for a running
   * cluster.
   */
  readonly resources?: Resources;
  /** What the nodes used of `--node-cpu`. */
  readonly nodeCpu?: NodeCpu;
  /** The load on Dissent itself during the workload. Only for real clusters. */
  readonly harness?: HarnessLoad & { readonly bypassedProxies?: boolean };
  /** For a simulated run: a hash of all events, which is equal for equal executions. */
  readonly traceHash?: string;
  /** The version of the installed server that was tested. */
  readonly systemVersion?: string;
}
