/**
 * The contract between a run and the viewer inside report.html: plain data, and nothing else is
 * shared. `data.ts` builds it, `pack.ts` embeds it, and `viewer/` displays it. Its strings may come
 * from an untrusted history and are never markup.
 */

import type { AnomalyCycle, Valid } from '#checkers/checker';
import type { Throughput } from '#packages/core/metrics/throughput';
import type { Leadership } from '#packages/core/metrics/types';
import type { TraceEvent } from '#packages/core/trace';
import type { SourceEvidence } from '../source/types.ts';
import type { NodeStates } from '../state/types.ts';
import type { ThreadDump } from '../threads/types.ts';
import type { Change } from '../trace/change.ts';
import type { ClientEventKind } from '../trace/event-log.ts';
import type { Results } from './results.ts';

export type { AnomalyCycle } from '#checkers/checker';

/** Describes the test, ready for display. */
export interface TestFacts {
  readonly name: string;
  /** The guarantee under test, in a sentence. */
  readonly claim?: string;
  /** All members, in order. */
  readonly nodes: readonly string[];
  readonly clients: number;
  /** The requested operations per second over all clients. */
  readonly rate?: number;
  /** The command that repeats the test. */
  readonly command?: string;
  /** The comparison or campaign to which the run belongs. `report` is relative to its own. */
  readonly partOf?: { readonly title: string; readonly report: string };
  /** For a simulated program: the best way in which `command` can stop at an event. */
  readonly stopsWith?: 'gdb' | 'dump';
  /** Why some messages are not decoded. */
  readonly messageNotes?: readonly string[];
  /** The date and time of the run, formatted for display. */
  readonly startedAt?: string;
  /** Why the run may not show what the reader expects. */
  readonly warning?: string;
  /** Further details, such as the Toxiproxy server and the workload's options. */
  readonly more?: Readonly<Record<string, string>>;
}

/**
 * The codes in `OperationColumns.outcome`. `refused` is a failed precondition, which is `fail` in
 * the history.
 */
export const outcomeNames = ['ok', 'refused', 'fail', 'info'] as const;
export type OutcomeName = (typeof outcomeNames)[number];

/**
 * Client operations in invocation order, with one column per field. Columns keep a million
 * operations small enough to embed and fast to draw; beyond that, some are omitted.
 */
export interface OperationColumns {
  readonly count: number;
  /** The number of omitted operations. */
  readonly left: number;
  /** Since the start of the run. */
  readonly invokeNs: Float64Array;
  /** -1 if it never completed. */
  readonly latencyNs: Float64Array;
  /** An index into `outcomeNames`. */
  readonly outcome: Uint8Array;
  /** An index into `fNames`. */
  readonly f: Uint16Array;
  readonly process: Float64Array;
  /** An index into `nodeNames`. */
  readonly node: Uint16Array;
  /** `index` of the invocation in the history. */
  readonly index: Float64Array;
  /** An index into `texts`: the request and response, such as `k3 → 7`. */
  readonly text: Uint32Array;
  readonly fNames: readonly string[];
  readonly nodeNames: readonly string[];
  readonly texts: readonly string[];
}

/** One operation that proves an anomaly. */
export interface EvidenceOperation {
  /** `index` of its invocation in the history. */
  readonly index: number;
  readonly process: string;
  readonly node: string;
  /** As in the history: `write k1 5`, `read k1 → 3`. */
  readonly text: string;
  readonly f: string;
  /** Its key, or else its argument, as `text` has it. */
  readonly subject?: string;
  /** What `text` shows of the response. Omitted if that only repeats the request. */
  readonly response?: 'value' | 'null' | 'refused';
  readonly outcome: Exclude<OutcomeName, 'refused'>;
  readonly error?: string;
  /** An excerpt of the server's response, if the client reports it. */
  readonly rawResponse?: string;
  readonly startMs: number;
  /** Null if it is indeterminate, and may take effect at any later time. */
  readonly endMs: number | null;
  /** No legal order can include this operation. */
  readonly impossible: boolean;
}

/** An entry of the timeline. */
export interface RunEvent {
  readonly timeMs: number;
  /** Empty for what concerns the whole cluster. */
  readonly node: string;
  readonly kind:
    | 'operation'
    | 'fault'
    | 'leader'
    | 'process'
    | 'log'
    | 'disk'
    | 'protocol'
    | 'message';
  readonly text: string;
  /** Of a process or a disk. */
  readonly change?: Change;
  /** A final check caused this change, so it is not among the faults of the run. */
  readonly isOfCheck?: true;
  /** An exit whose text repeats the end of the node's log. */
  readonly quotesLog?: true;
  /** Replaces the text in a lane. */
  readonly label?: string;
  /** A message's own type, if its label is the name of its mapping. */
  readonly type?: string;
  /** The receiver of a message. */
  readonly to?: string;
  /** The sender of a message that the node has received again, much later. */
  readonly duplicateFrom?: string;
  /** When an operation completed or a message arrived, if it did. */
  readonly endMs?: number | undefined;
  /** Only with a program's own clients: what has happened to the request with this `id`. */
  readonly stage?: ClientEventKind | 'duplicate';
  readonly request?: number | undefined;
  /** Of the stage `request`. */
  readonly key?: string;
  readonly isRead?: boolean;
  /** Of the stage `applied`. */
  readonly index?: number;
  /** The line number in the node's log. */
  readonly line?: number;
  /** The `index` of an operation's invocation. */
  readonly operation?: number;
  /** Of an operation. */
  readonly outcome?: OutcomeName | undefined;
  /**
   * A log line that the fault-free part of the run never printed, a node's exit, or data that a
   * fault destroyed.
   */
  readonly isNotable?: true;
  /** One of the protocol events that violate an invariant. */
  readonly isWitness?: true;
  /** Frequent and seldom relevant, such as a heartbeat; hidden at first. */
  readonly isRoutine?: true;
  /** A routine message between nodes that tells nothing new. The sequence diagram folds it. */
  readonly isHeartbeat?: true;
  /** The start of a fault's injection, which the fault itself follows. */
  readonly isPreliminary?: boolean;
  /** A message in a binary format that was not decoded. */
  readonly isRaw?: true;
}

export interface RunEvents {
  /** In order of time. */
  readonly list: readonly RunEvent[];
  /** Whether events were omitted because there are too many. */
  readonly isPartial: boolean;
  /** Whether the list has every message between nodes. */
  readonly hasEveryMessage?: boolean;
  /** Only of a failed run. */
  readonly states?: NodeStates;
  /** Only of a program that stalled. */
  readonly threads?: ThreadDump;
}

/** The context of an anomaly. */
export interface Scene {
  readonly fromMs: number;
  readonly toMs: number;
  /** The active faults and the leader, one sentence each. */
  readonly circumstances: readonly string[];
}

export interface ReportAnomaly {
  readonly checker: string;
  readonly name: string;
  readonly explanation: string;
  /** A possible cause other than the system under test. */
  readonly cause?: string;
  /** The inferred mappings of messages on which it rests. */
  readonly assumes?: readonly string[];
  /** In invocation order. May be limited to those nearest to the impossible one. */
  readonly operations: readonly EvidenceOperation[];
  /** Operations of the anomaly that are not listed. */
  readonly left: number;
  /** A dependency cycle, in which each operation must precede the next. */
  readonly cycle?: AnomalyCycle;
  /** Omitted if the history has no timestamps. */
  readonly scene?: Scene;
  /** The conflicting protocol events, for an invariant violation. */
  readonly events?: readonly TraceEvent[];
}

/** A short summary of why a run failed. */
export interface Cause {
  /** The symptom, in a sentence. */
  readonly seen: string;
  /** The active faults and the leader at that moment; empty if the moment is unknown. */
  readonly under: string;
  /** Other findings, one sentence each. */
  readonly also: readonly string[];
}

export type VerdictKind = 'valid' | 'violation' | 'unknown' | 'not-recovered';

/** The verdict, worded for a reader who is new to Dissent. */
export interface Verdict {
  readonly kind: VerdictKind;
  /** The lines of `why` that suggest a cause, or another consistency model. */
  readonly advice?: string[];
  /** The property and whether it holds: `Not linearizable`. */
  readonly word: string;
  /** What follows the colon in the headline: `stale read of k4 at n1`. */
  readonly sentence: string;
  /** The supporting evidence, or the reasons why the run is not valid; one sentence each. */
  readonly why: readonly string[];
}

export interface CheckerSummary {
  readonly name: string;
  readonly valid: Valid;
  readonly reason?: string;
  /** The checker's statistics, formatted for display. */
  readonly details: readonly (readonly [name: string, value: string])[];
}

/** The outcome of an assertion in the program under test. */
export interface AssertionRow {
  /** always, sometimes, reachable or unreachable. */
  readonly claim: string;
  readonly message: string;
  readonly came: string;
}

/** A coverage point, and how often the nodes reached it. */
export interface CornerRow {
  readonly name: string;
  readonly times: number;
  readonly meaning: string;
}

/** A node that was restarted with another program, or with other options. */
export interface UpgradedNode {
  readonly node: string;
  readonly fromMs: number;
  /** How it differs from the settings of the run. */
  readonly runs: string;
}

/**
 * How charts show each kind of fault: the name of an affected node's state, and the fill pattern.
 */
export type FaultStyles = Readonly<
  Record<
    string,
    { readonly state: string; readonly texture: 'cross' | 'diagonal' | 'upright' | 'dots' }
  >
>;

/** A description of each fault, in the order of the results: `the leader (n3) is killed`. */
export type FaultWords = readonly string[];

export interface ReportData {
  readonly version: 1;
  readonly verdict: Verdict;
  /** Omitted if nothing failed. */
  readonly cause?: Cause;
  /**
   * Without the checkers' results, which are in `checkers` and `anomalies` in a form for display.
   */
  readonly results: Omit<Results, 'checkers'>;
  readonly test: TestFacts;
  /** Settings held equal between systems under comparison. */
  readonly controls: Readonly<Record<string, string>>;
  /** Omitted if no node was upgraded. */
  readonly upgrades?: readonly UpgradedNode[];
  readonly checkers: readonly CheckerSummary[];
  /** Coverage points. Omitted if the nodes left no traces. */
  readonly corners?: readonly CornerRow[];
  /** The assertions of the program under test, if it has any. */
  readonly assertions?: readonly AssertionRow[];
  readonly anomalies: readonly ReportAnomaly[];
  readonly faultLooks: FaultStyles;
  readonly faultWords: FaultWords;
  readonly leaderships: readonly Leadership[];
  /** What the system calls its terms. Default: `term`. */
  readonly era?: string;
  readonly throughput: Throughput;
  /** The time axis of every chart runs from 0 to this. */
  readonly durationMs: number;
  /** Where the workload ended and the final operations began. */
  readonly workloadEndMs: number;
  readonly operations: OperationColumns;
  /** What the nodes did; omitted for a history that comes without a run folder. */
  readonly events?: RunEvents;
  /** Only for a repro of stepped nodes. */
  readonly source?: SourceEvidence;
}
