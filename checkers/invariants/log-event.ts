/** The protocol events of an external program, as its traces hold them. */

import type { Excuse } from '#packages/core/excuse';
import type { Miss } from '#packages/core/observation';
import type { TraceEvent } from '#packages/core/trace';
import type { Doubt } from '../protocol/rule.ts';

/** Whose lines are compared: those of all nodes, of a node across restarts, or of one process. */
export type Scope = 'cluster' | 'node' | 'process';

/** What a pattern captured. Numbers stay text, because they may exceed 2^53. */
export interface Captured {
  /** Or the term. */
  readonly ballot?: string;
  readonly candidate?: string;
  /** Or the slot. */
  readonly index?: string | undefined;
  readonly key?: string;
  readonly value?: string | undefined;
  /** One of several consensus groups in a process. */
  readonly group?: string | undefined;
  /** Set for a role that a stepped node did not report, but that its message implied. */
  readonly isFromMessage?: true | undefined;
}

/** The message that gave an event. */
export interface MessageOrigin {
  readonly to: string;
  readonly label: string;
  /** Counts the messages of the run, from 1. */
  readonly number: number;
  /** The messages up to this number had been sent before this one was composed. */
  readonly composedAfter: number;
  /** See `Step`. */
  readonly unexplained?: string | undefined;
}

/** How many messages a protocol rule could and could not decide. */
export interface RuleTally {
  checked: number;
  unchecked: number;
  /** Why the rule could not decide a message. */
  doubt?: Doubt | 'flexible' | 'undecoded' | 'mapping';
  excuses?: readonly Excuse[];
  /** Only a membership change could justify some step, which `checked` does not count. */
  needsReconfiguration?: true;
}

export interface RuleViolation {
  readonly rule: string;
  /** Set if `rule` is an invariant, of which this kind of violation has its own signature. */
  readonly variant?: string;
  readonly text: string;
  /** Describes a safe design that takes this step, if there is one. */
  readonly safeDesign?: string;
  /** How much earlier the violating message was sent, if a mapping had not yet matched then. */
  readonly ageNs?: number;
  /** The messages that prove it, each with how much earlier it was sent. */
  readonly evidence: readonly (Matched & { readonly node: string; readonly ageNs: number })[];
}

/** One mapping that a hunt has inferred. */
export interface Assumption {
  /** Such as `vote`. */
  readonly kind: string;
  /** Undefined for a response that is paired with its request. */
  readonly type: string | undefined;
  /** As an adapter would have it. */
  readonly text: string;
}

/** What the adapter says about violations that a correct system could also show. */
export interface LeadPolicy {
  /** Whether the mapping of messages is inferred, or saved and not yet confirmed. */
  readonly isInferred: boolean;
  /** The rules and invariants whose violation always fails. */
  readonly confirmed: readonly string[];
  /** The rules and invariants that the design does not follow. */
  readonly skipped: readonly string[];
}

/** What `events.messages` saw in a run. */
export interface MessageSummary {
  /** By key, such as `messages.vote`. */
  readonly mappings: Readonly<
    Record<
      string,
      { readonly count: number; readonly example?: string; readonly problems: readonly string[] }
    >
  >;
  /** The first types that were decoded. */
  readonly types: readonly string[];
  /** Each continues "some traffic is". */
  readonly undecoded: readonly string[];
  /** The delivered messages whose type says that they carry a snapshot. */
  readonly snapshots?: number;
  /** What each protocol rule has checked, by its name. */
  readonly rules?: Readonly<Record<string, RuleTally>>;
  readonly uncheckedRules?: Readonly<Record<string, Miss>>;
  /** The nodes that were sent entries without their commands. */
  readonly witnesses?: readonly string[];
  /** Only if the mapping is inferred. */
  readonly inferred?: {
    readonly assumptions: readonly Assumption[];
    /** Hashes of the shapes of those messages from which more might be inferred. */
    readonly outlines: readonly number[];
  };
  /** The world does not show messages. */
  readonly isUnread?: true;
}

export interface Matched extends Captured {
  readonly ev: string;
  /** `line` then has its text. */
  readonly message?: MessageOrigin;
  /** Of a message that is cited for its arrival: how long after its sending that was. */
  readonly transitNs?: number;
  /** In `ruleViolated`. */
  readonly violation?: RuleViolation;
  /** In `entryRejected`: the index that the state machine needed next. */
  readonly expected?: string;
  /** Of the log entry at `index`. */
  readonly entryTerm?: string;
  /** It is only checked, and triggers nothing. For example, the log gives such events too. */
  readonly isSecondary?: true;
  /** Omitted if the event comes from the harness or from a status poll. */
  readonly line?: string;
  /** The program prints the line only when its content is durable. */
  readonly isDurable?: boolean;
  /** A stepped node reported it, in order with its other effects. */
  readonly isEffect?: true;
  /** Of a vote: it may grant a later request, and state the previous term of its voter. */
  readonly mayBeStale?: true;
  /** Another thread's text may have joined its last value. */
  readonly mayBeSpliced?: true;
  /** False if the program may apply entries out of order. */
  readonly isOrdered?: boolean;
  /** Of a candidate: unlike a term, a ballot may be tried again after a restart. */
  readonly isPaxos?: true;
  /** Of a custom invariant, which `ev` names. */
  readonly rule?: 'unique' | 'monotonic';
  readonly per?: Scope;
}

/** A field below `events`, with its event. */
export type DeclaredPattern = readonly [
  key: string,
  ev: string,
  details?: {
    readonly invariants: readonly string[];
    readonly isOptional: boolean;
    readonly isPreset: boolean;
  },
];

export interface LogEvent extends TraceEvent, Matched {
  /** How long before `timeNs` the node may have decided to print the line. */
  readonly lateNs?: number;
  /** `stdout`, `stderr` or the name of a log file. */
  readonly source?: string;
  /** In `messagesRead`, the last event of a run. */
  readonly summary?: MessageSummary;
  /** In `started`. */
  readonly declared?: readonly DeclaredPattern[];
  /** In `started`. */
  readonly leadPolicy?: LeadPolicy;
  /** In `started`: an undisturbed node has this long to persist what it logs. */
  readonly persistMs?: number;
  /** In `started`: the `seq` of the votes and promises that the previous process has sent. */
  readonly sent?: readonly number[];
}
