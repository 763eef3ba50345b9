/** The trace events of single-decree Paxos, used to explain decisions and check invariants. */

import type { NodeId } from '../algorithm.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { AcceptedValue } from './messages.ts';

/** `term` is the round of the ballot. */
export type SingleDecreeTrace<Value> =
  /** The proposer starts a ballot. `value` is its client's value. */
  | {
      readonly ev: 'decreePrepared';
      readonly term: number;
      readonly ballot: Ballot;
      readonly value: Value;
    }
  /** `before` is the ballot promised so far; `accepted` what the promise reports. */
  | {
      readonly ev: 'decreePromised';
      readonly term: number;
      readonly ballot: Ballot;
      readonly before: Ballot;
      readonly accepted: AcceptedValue<Value> | null;
    }
  | {
      readonly ev: 'decreeRefused';
      readonly term: number;
      readonly phase: 'prepare' | 'accept';
      readonly ballot: Ballot;
      readonly promised: Ballot;
    }
  /**
   * This quorum promised. `adopted` is the reported proposal that determined the value, or null if
   * there was none.
   */
  | {
      readonly ev: 'decreeProposed';
      readonly term: number;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly wanted: Value;
      readonly quorum: readonly NodeId[];
      readonly adopted: { readonly from: NodeId; readonly ballot: Ballot } | null;
    }
  | {
      readonly ev: 'decreeAccepted';
      readonly term: number;
      readonly ballot: Ballot;
      readonly value: Value;
    }
  /** The learner counted these distinct acceptors in this ballot. */
  | {
      readonly ev: 'decreeChosen';
      readonly term: number;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly quorum: readonly NodeId[];
    }
  | {
      readonly ev: 'decreeLearned';
      readonly term: number;
      readonly ballot: Ballot;
      readonly value: Value;
      readonly from: NodeId;
    }
  /**
   * The proposer was preempted, and retries after `waitMs` unless it learns the value. If
   * `proposed`, some acceptors may have accepted its value.
   */
  | {
      readonly ev: 'decreeOvertaken';
      readonly term: number;
      readonly ballot: Ballot;
      readonly by: Ballot;
      readonly proposed: boolean;
      readonly waitMs: number;
    };

/** The events of a replica with one instance per key. */
export type DecreeTrace =
  /** The first event of every incarnation, with the number of recovered keys. */
  | { readonly ev: 'decreesRecovered'; readonly decrees: number }
  | (SingleDecreeTrace<unknown> & { readonly key: string });
