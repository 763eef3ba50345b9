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
  /** Identifies it across seeds, nodes and shrinking. Omitted in results of older versions. */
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
  /** It characterizes a stall, so even the shortest summary keeps it. */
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
  readonly valid: Valid;
  readonly exitCode: number;
  /** Why it is not valid, one sentence each, worst first. */
  readonly reasons: readonly string[];
  /**
   * Identifies the failure: how it was detected, and which rule it violates. Omitted if nothing
   * failed, and in results of older versions.
   */
  readonly failure?: RunFailure;
  /** All distinct failures, beginning with `failure`. Omitted like it. */
  readonly failures?: readonly Required<RunFailure>[];
  /** Omitted in results of older versions. */
  readonly traits?: readonly Trait[];
  /** Omitted if nothing failed, and in results of older versions. */
  readonly evidence?: Evidence;
  readonly system: string;
  /**
   * The system with its non-default options: `raft:preVote=false`. Omitted in results of older
   * versions.
   */
  readonly subject?: string;
  readonly workload: string;
  readonly world: 'real' | 'sim';
  readonly seed: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /**
   * The failed preconditions among `counts.fail`. They count as responses. Omitted in results of
   * older versions.
   */
  readonly refused?: number;
  /** The most frequent ones; omitted if there were none. */
  readonly clientErrors?: readonly ClientError[];
  /** Omitted for systems without an adapter. */
  readonly client?: ClientUse;
  /**
   * What each checker, declared invariant and planned fault kind observed. Omitted in results of
   * older versions.
   */
  readonly claims?: readonly Claim[];
  readonly checkers: Readonly<Record<string, CheckResult>>;
  /** By `f`, of successful operations. */
  readonly latency: Readonly<Record<string, Quantiles>>;
  /** Corrected for coordinated omission. Omitted if the clients had no target rate. */
  readonly latencyCorrected?: Readonly<Record<string, Quantiles>>;
  /** By the region of the client, then by `f`. Omitted without regions. */
  readonly latencyByRegion?: Readonly<Record<string, Readonly<Record<string, Quantiles>>>>;
  readonly availability: Availability;
  /** Omitted in results of older versions. */
  readonly load?: Load;
  readonly faults: readonly FaultFigures[];
  /** Omitted in results of older versions. */
  readonly coverage?: Coverage;
  /** Null if the nodes left no traces. */
  readonly leader: { readonly changes: number | null; readonly elections: number | null };
  readonly cost: {
    readonly messagesPerOp: number | null;
    readonly bytesPerOp: number | null;
    readonly fsyncsPerOp: number | null;
  };
  /**
   * What the nodes used during the workload. Omitted for a running cluster, and in results of older
   * versions.
   */
  readonly resources?: Resources;
  /** What the nodes used of `--node-cpu`. */
  readonly nodeCpu?: NodeCpu;
  /** The load on Dissent itself during the workload. Only for real clusters. */
  readonly harness?: HarnessLoad & { readonly bypassedProxies?: boolean };
  readonly traceHash?: string;
  /** The version of the installed server that was tested. */
  readonly systemVersion?: string;
}
