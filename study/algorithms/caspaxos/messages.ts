/** The messages and durable records of CASPaxos. All are JSON. */

import type { Ballot } from '../../../src/builtin/consensus/paxos/ballot.ts';
import type { AcceptedValue } from '../../../src/builtin/consensus/single-decree/messages.ts';
import type { RegisterState } from './register.ts';

/** What an acceptor accepted last, and in which ballot. */
export type Accepted = AcceptedValue<RegisterState>;

/** Every message is about one register. */
export type CasPaxosMessage = { readonly key: string } & (
  | /** Phase 1a. With `isRead`, usually no proposal follows. */
  { readonly kind: 'prepare'; readonly ballot: Ballot; readonly isRead: boolean }
  /**
   * Phase 1b: the acceptor rejects lower ballots from now on, and reports its accepted state, if
   * any.
   */
  | { readonly kind: 'promise'; readonly ballot: Ballot; readonly accepted?: Accepted }
  /** Phase 2a. `next` is a piggybacked prepare for the proposer's next ballot. */
  | {
      readonly kind: 'accept';
      readonly ballot: Ballot;
      readonly state: RegisterState;
      readonly next?: Ballot;
    }
  /** Phase 2b: durably accepted in exactly this ballot. */
  | { readonly kind: 'accepted'; readonly ballot: Ballot }
  /** Rejects `ballot` because a higher one was promised. */
  | { readonly kind: 'nack'; readonly ballot: Ballot; readonly promised: Ballot }
);

export type MessageOf<Kind extends CasPaxosMessage['kind']> = Extract<
  CasPaxosMessage,
  { readonly kind: Kind }
>;

/** WAL records, replayed in order on recovery. */
export type CasPaxosRecord =
  | { readonly kind: 'promise'; readonly key: string; readonly ballot: Ballot }
  /** Accepting in a ballot includes having promised it. */
  | {
      readonly kind: 'accept';
      readonly key: string;
      readonly ballot: Ballot;
      readonly state: RegisterState;
    }
  /** The number of sessions opened at this node. */
  | { readonly kind: 'sessions'; readonly opened: number };
