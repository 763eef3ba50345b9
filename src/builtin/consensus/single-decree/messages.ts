/** The messages and durable records of single-decree Paxos. All are JSON. */

import type { Ballot } from '../paxos/ballot.ts';

/** What an acceptor accepted last, and in which ballot. */
export interface AcceptedValue<Value> {
  readonly ballot: Ballot;
  readonly value: Value;
}

export type SingleDecreeMessage<Value> =
  /** Phase 1a. */
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  /**
   * Phase 1b: the acceptor rejects lower ballots from now on, and reports its accepted proposal, if
   * any.
   */
  | {
      readonly kind: 'promise';
      readonly ballot: Ballot;
      readonly accepted?: AcceptedValue<Value>;
    }
  /** Phase 2a. */
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value }
  /** Phase 2b: durably accepted in exactly this ballot. */
  | { readonly kind: 'accepted'; readonly ballot: Ballot }
  /** Rejects `ballot` because a higher one was promised. This saves the proposer a timeout. */
  | { readonly kind: 'nack'; readonly ballot: Ballot; readonly promised: Ballot }
  /** Announces the chosen value. */
  | { readonly kind: 'learn'; readonly ballot: Ballot; readonly value: Value };

export type MessageOf<Kind extends SingleDecreeMessage<unknown>['kind'], Value> = Extract<
  SingleDecreeMessage<Value>,
  { readonly kind: Kind }
>;

/** WAL records, replayed in order on recovery. */
export type SingleDecreeRecord<Value> =
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  /** Accepting in a ballot includes having promised it. */
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly value: Value };
