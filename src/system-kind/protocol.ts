/**
 * What the harness can learn from a system whose nodes emit protocol events, as the built-in
 * algorithms do.
 */

import type { Matched } from '#checkers/invariants/log-event';
import type { History } from '#packages/core/history/operation';
import type { TraceEvent } from '#packages/core/trace';
import type { RunEvents } from '#reports/run/types';
import type { Observation } from '#reports/state/types';
import type { ProtocolEvent } from '../sim/protocol-event.ts';
import type { Mapped } from './messages/mapping.ts';
import type { TestSpec } from './spec.ts';

export interface Protocol {
  /** The events that can trigger faults. */
  eventNames(): readonly string[];
  /** The algorithm's word for a term, such as ballot or view. */
  readonly era: string | undefined;
  /**
   * Follows a simulated run of these nodes, spares included. Undefined if the algorithm has no
   * invariants.
   */
  monitor(
    spec: TestSpec,
    nodes: readonly string[],
    options: { readonly checksInvariants: boolean },
  ): Monitor | undefined;
  /** The protocol events, messages and disk operations in a run folder, in any order. */
  timeline(run: TracedRun, focus: TraceFocus): Promise<RunEvents>;
  /** What an event shows of its node's state. */
  stateOf(event: TraceEvent): Observation | undefined;
}

/**
 * In the folder of a simulated run: the crashes and starts of its nodes and, for a scripted test,
 * its messages.
 */
export const simulatorEventsFile = 'simulator.jsonl';

export interface TraceFocus {
  /** Of long traces, only the events around these times are read. */
  readonly timesMs: readonly number[];
  /** The events that violate an invariant. */
  readonly witness: readonly TraceEvent[];
}

/** Checks invariants and counts coverage points during a run. */
export interface Monitor {
  /** Returns the first violation of an invariant, once. */
  observe(
    event: ProtocolEvent,
  ): { readonly name: string; readonly explanation: string } | undefined;
  /** The events that led up to this moment of a node, in words. */
  contextOf(node: string, timeNs: number): readonly string[] | undefined;
  /** How often each coverage point was reached. */
  coverage(): Readonly<Record<string, number>>;
}

export interface TracedRun {
  readonly folder: string;
  readonly history: History;
  /** The nodes that took part. */
  readonly nodes: readonly string[];
  /** `originNs` is time 0 of the history on the clock of the traces. */
  readonly circumstances: { readonly originNs: number };
}

/** The protocol events of an external program. */
export interface EventOffer {
  /** The events that can trigger faults. */
  readonly names: readonly string[];
  /** Whether it maps messages, and the world shows them. */
  readonly readsMessages?: boolean;
  readonly mapped?: readonly Mapped[];
  /** Whether it declares no `events.messages`, so that a hunt may infer them. */
  readonly isUnmapped?: boolean;
  /** Whether its log or its messages tell who leads. */
  readonly logsLeaders: boolean;
  /** Whether only status requests reveal a new leader. */
  readonly pollsLeaders?: boolean;
  /** Its patterns and mappings, by their field below `events`. */
  readonly declared: readonly {
    readonly key: string;
    readonly event: string;
    readonly isPreset: boolean;
    readonly isOptional?: boolean;
    readonly invariants: readonly string[];
  }[];
  /** Examples of the lines below `events` that would enable further invariants. */
  readonly missing: readonly {
    readonly key: string;
    readonly line: string;
    readonly invariants: readonly string[];
  }[];
}

export interface PatternMatches {
  readonly count: number;
  readonly first: Matched & { readonly node: string };
}
