/**
 * What a scenario needs from an algorithm: how to create a node, and how to describe what it does.
 */

import type { QuorumSizes } from '#packages/core/quorum';
import type { Configuration, Effect, Input, RandomSource, TraceEvent } from '../algorithm.ts';
import type { Ballot } from '../paxos/ballot.ts';

export type MachineEffect =
  | Effect<unknown, unknown, unknown>
  /** A response to a client, from an algorithm without a log. */
  | { readonly kind: 'answered'; readonly request: number; readonly result: unknown };

export type MachineInput =
  | { readonly kind: 'tick'; readonly nowMs: number }
  | {
      readonly kind: 'message';
      readonly nowMs: number;
      readonly from: string;
      readonly message: unknown;
    }
  | { readonly kind: 'durable'; readonly nowMs: number; readonly sequence: number }
  /** A client's write. */
  | {
      readonly kind: 'write';
      readonly nowMs: number;
      readonly request: number;
      readonly key: string;
      readonly value: unknown;
    }
  | {
      readonly kind: 'read';
      readonly nowMs: number;
      readonly request: number;
      readonly key: string;
    }
  | Extract<Input<unknown, unknown>, { readonly kind: 'compact' | 'change' | 'transfer' }>
  /** A value for single-decree Paxos. */
  | {
      readonly kind: 'propose';
      readonly nowMs: number;
      readonly value: string;
      readonly leastRound: number;
    };

export interface MachineSetup {
  readonly self: string;
  readonly members: readonly string[];
  readonly options: Readonly<Record<string, unknown>>;
  /** The maximum number of entries per message. */
  readonly maxBatchEntries: number;
  readonly disk: readonly unknown[];
  readonly random: RandomSource;
  readonly nowMs: number;
  /** Counts the starts of the node. */
  readonly incarnation: number;
}

export interface Machine {
  step(input: MachineInput): readonly MachineEffect[];
  /** Enables these Byzantine behaviours. Omitted if the algorithm has none. */
  lie?(lies: readonly string[]): void;
  /** The algorithm's own status. */
  status(): {
    readonly role: string;
    readonly term: number;
    readonly leader: string | undefined;
    readonly commit: number;
  };
}

/** A Raft entry, or a decided slot. */
export interface LogSlot {
  readonly term: number;
  readonly label: string;
}

/** An accepted proposal. Single-decree Paxos uses slot 1. */
export interface AcceptedSlot {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly label: string;
}

/**
 * A node's state, derived from its records and its status. Expectations and narration use nothing
 * else.
 */
export interface Facts {
  readonly role: string;
  readonly term: number;
  readonly leader: string | undefined;
  readonly vote: string | undefined;
  readonly promised: Ballot | undefined;
  readonly accepted: readonly AcceptedSlot[];
  /** Raft: the log. Paxos: what is known to be decided. */
  readonly log: readonly LogSlot[];
  readonly commit: number;
  /** The node's current configuration. Omitted if the membership is static. */
  readonly configuration?: Configuration;
}

export interface FactsSource {
  /** The initial members. */
  readonly members: readonly string[];
  /** All records written, in order. */
  readonly records: readonly unknown[];
  /** Undefined if the node is down. */
  readonly machine: Machine | undefined;
  /** The committed entries that the node has emitted, from index 1. */
  readonly decided: readonly LogSlot[];
}

/** A message that a node sent in response to an input. */
export interface Sent {
  readonly to: string;
  readonly message: unknown;
}

/**
 * The features of an algorithm that steps and expectations can refer to: a single decided `value`,
 * client `requests` on keys, a `log`, promised and accepted `ballots`, `votes` in terms, `views`,
 * changing `members`, and Byzantine behaviour (`lies`).
 */
export type Trait =
  'value' | 'requests' | 'log' | 'ballots' | 'votes' | 'views' | 'members' | 'lies';

export interface ScenarioTerms {
  readonly traits: readonly Trait[];
  /** Throws RangeError for an unknown option. */
  create(setup: MachineSetup): Machine;
  /**
   * The records on a node's disk at the start. Throws a RangeError that explains an invalid
   * description.
   */
  startingDisk(given: Readonly<Record<string, unknown>>): readonly unknown[];
  label(message: unknown): string;
  facts(source: FactsSource): Facts;
  /** The rows that display a node's state. */
  rows(facts: Facts): readonly (readonly [string, string])[];
  /**
   * Explains how `self` handled a message where its trace does not, mainly rejected and ignored
   * messages.
   */
  why(self: string, from: string, message: unknown, before: Facts, sent: readonly Sent[]): string[];
  /** A trace event as a sentence about `self`; undefined if it is of no interest to a reader. */
  said(self: string, event: TraceEvent): string | undefined;
  /**
   * The proposals that a record accepts, for algorithms in which acceptance by a majority chooses a
   * value.
   */
  acceptedBy(record: unknown): readonly AcceptedSlot[];
  /** What the nodes agree on, according to their disks. */
  agreements(disks: readonly OnDisk[]): readonly Agreement[];
}

export interface OnDisk {
  readonly node: string;
  readonly facts: Facts;
}

export interface Agreement {
  /** A sentence that ends with their names. */
  readonly words: string;
  readonly nodes: readonly string[];
  /** The quorum that they must reach, if any. */
  readonly quorum?: keyof QuorumSizes;
  /** Why even a quorum would decide nothing. */
  readonly but?: string;
}

export const ballotName = (ballot: Ballot): string => `${ballot.round}.${ballot.node}`;
