/** A message of Raft or Paxos, in the protocol's terms. */

export type MessageKey =
  | 'requestVote'
  | 'vote'
  | 'preVote'
  | 'appendEntries'
  | 'appended'
  | 'rejected'
  | 'installSnapshot'
  | 'prepare'
  | 'promise'
  | 'accept'
  | 'accepted'
  | 'decide';

/** By response. */
export const requestKinds: Readonly<Partial<Record<MessageKey, MessageKey>>> = {
  vote: 'requestVote',
  appended: 'appendEntries',
  rejected: 'appendEntries',
  promise: 'prepare',
  accepted: 'accept',
};

const paxosKinds = new Set<MessageKey>(['prepare', 'promise', 'accept', 'accepted', 'decide']);

export const isPaxos = (kind: MessageKey): boolean => paxosKinds.has(kind);

/** The checksum of a value that is null, zero or empty. */
export const emptyValue = '#00000000';

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly value: string | undefined;
}

/** A field is undefined if it is not mapped, or if the message lacks it. */
export interface Content {
  readonly group: string | undefined;
  /** Or the term. */
  readonly ballot: string | undefined;
  readonly slot: string | undefined;
  /** A checksum, or a small number itself. */
  readonly value?: string | undefined;
  readonly commit?: number | undefined;
  /** A commit index that the follower adopts without checking its log. */
  readonly followerCommit?: number | undefined;
  readonly prevIndex?: number | undefined;
  readonly prevTerm?: number | undefined;
  /** Of a log, a snapshot, an append or an acknowledgement. */
  readonly lastIndex?: number | undefined;
  readonly lastTerm?: number | undefined;
  /** Of an append: the first two consecutive indexes that do not follow each other. */
  readonly gap?: readonly [previous: number, next: number] | undefined;
  /** Of a promise: by slot, the ballot of its last acceptance. Either is empty if there is none. */
  readonly reports?: ReadonlyMap<string, string> | undefined;
  /** With the one before those that it carries, which has no value. */
  readonly entries?: readonly Entry[] | undefined;
}

/** Steps are kept as evidence, so they omit the entries, which retransmissions repeat. */
export interface Step extends Omit<Content, 'entries'> {
  readonly kind: MessageKey;
  readonly ballot: string;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** Counts the messages of the run, from 1. */
  readonly number: number;
  readonly timeNs: number;
  /** The one with which its transport pairs it. */
  readonly request: Step | undefined;
  /** False for an `appended` whose mapping may also match a rejection. */
  readonly isSuccess: boolean;
  /** A field that an inferred mapping omits, and that may change its meaning. */
  readonly unexplained?: string | undefined;
  /** How many messages had been sent when its first copy arrived. */
  arrivedAfter: number | undefined;
  /** Of an acknowledgement: the highest index that it can mean. */
  mayAcknowledge: number;
}

const reportsMax = 4;

function fieldsOf(step: Step): Record<string, string | number | undefined> {
  const { kind, ballot, slot, value, commit, prevIndex, lastIndex, lastTerm, reports } = step;
  const term = ballot;
  switch (kind) {
    case 'appendEntries': {
      const count = step.gap ? 0 : (lastIndex ?? 0) - (prevIndex ?? 0);
      return {
        term,
        prevIndex,
        prevTerm: step.prevTerm,
        entries: count > 0 ? count : undefined,
        lastIndex: step.gap && lastIndex,
        commit,
      };
    }
    case 'appended':
      return { term, index: lastIndex ?? step.request?.lastIndex };
    case 'preVote':
      return { term: term || undefined, lastIndex, lastTerm };
    case 'requestVote':
    case 'vote':
    case 'rejected':
    case 'installSnapshot':
      return { term, prevIndex, lastIndex, lastTerm };
    case 'promise': {
      const all = [...(reports ?? [])].map(([at, one]) =>
        at === (slot ?? '') ? one : `${at}:${one}`,
      );
      const shown = all.length > reportsMax ? ['…', ...all.slice(-reportsMax)] : all;
      return { ballot, slot, accepted: reports && (shown.join() || 'none') };
    }
    case 'prepare':
    case 'accept':
    case 'accepted':
    case 'decide':
      return { ballot: ballot || undefined, slot, value, commit };
  }
}

/** Shows the message as it was understood, which also reveals a wrong mapping. */
export function describeStep(step: Step): string {
  const fields = Object.entries(fieldsOf(step)).filter(([, value]) => value !== undefined);
  return [step.kind, ...fields.map(([name, value]) => `${name}=${value}`)].join(' ');
}
