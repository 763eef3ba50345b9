/** `events.messages`: which messages are those of Raft or Paxos, and where their fields are. */

import { type MessageKey, requestKinds } from '#checkers/protocol/step';
import type { InvariantId } from '#packages/core/invariant-catalogue';
import { libraryOf, type MessagePreset, messagePresets } from './presets.ts';
import type { RaftLibrary } from './raftpb.ts';

export type { MessageKey };

export type FieldRole =
  | 'group'
  | 'term'
  | 'prevIndex'
  | 'prevTerm'
  | 'commit'
  | 'followerCommit'
  | 'index'
  | 'lastIndex'
  | 'lastTerm'
  | 'acceptedBallot'
  | 'entryBallot'
  | 'entries'
  | 'entryIndex'
  | 'entryTerm'
  | 'entryValue'
  | 'ballot'
  | 'slot'
  | 'value';

/**
 * A field is a path such as `body.term`. With a final `?`, a message may omit its zero value. An
 * index may end in `- 1` or `+ 1`, or in `?? -1` if that is the value that messages omit. It may
 * also be the sum of two fields. A part of a ballot may end in `desc`.
 */
export interface MessageMapping
  extends Partial<Readonly<Record<FieldRole, string | readonly string[] | undefined>>> {
  /** As diagrams name it. Omit it for a response that its transport pairs with the request. */
  readonly type?: string;
  /** The values that fields must have. `*` is any value. */
  readonly when?: Readonly<Record<string, string | number | boolean>>;
}

export type Selector = Pick<MessageMapping, 'type' | 'when'>;

export type MessageMappings = Partial<
  Readonly<Record<MessageKey, MessageMapping | readonly MessageMapping[] | undefined>>
>;

interface MessageKind {
  readonly required: readonly FieldRole[];
  /** Besides `group`. */
  readonly optional: readonly FieldRole[];
  readonly respondsTo?: MessageKey | undefined;
  /** Whether a sound test may have no such message. */
  readonly isRare?: true;
}

export const messageKinds: Readonly<Record<MessageKey, MessageKind>> = {
  requestVote: { required: ['term'], optional: ['lastIndex', 'lastTerm'] },
  vote: { required: [], optional: ['term'], respondsTo: requestKinds.vote },
  preVote: { required: ['lastIndex', 'lastTerm'], optional: ['term'], isRare: true },
  appendEntries: {
    required: ['term'],
    optional: [
      'prevIndex',
      'prevTerm',
      'commit',
      'followerCommit',
      'entries',
      'entryIndex',
      'entryTerm',
      'entryValue',
    ],
  },
  appended: { required: [], optional: ['term', 'index'], respondsTo: requestKinds.appended },
  rejected: {
    required: [],
    optional: ['term', 'prevIndex', 'lastIndex'],
    respondsTo: requestKinds.rejected,
    isRare: true,
  },
  installSnapshot: { required: ['term', 'lastIndex'], optional: ['lastTerm'], isRare: true },
  prepare: { required: ['ballot'], optional: ['slot'] },
  promise: {
    required: [],
    optional: ['ballot', 'slot', 'acceptedBallot', 'entries', 'entryIndex', 'entryBallot'],
    respondsTo: requestKinds.promise,
  },
  accept: { required: ['ballot'], optional: ['slot', 'value', 'commit'] },
  accepted: { required: [], optional: ['ballot', 'slot'], respondsTo: requestKinds.accepted },
  decide: { required: ['slot'], optional: ['value', 'ballot'] },
};

export const rolesOf = (kind: MessageKey): FieldRole[] => [
  'group',
  ...messageKinds[kind].required,
  ...messageKinds[kind].optional,
];

/** These may consist of several fields. */
export const compoundRoles: readonly FieldRole[] = [
  'group',
  'term',
  'ballot',
  'slot',
  'value',
  'entryValue',
  'acceptedBallot',
  'entryBallot',
];

/** These may have an offset, or be a sum. */
export const indexRoles: readonly FieldRole[] = [
  'prevIndex',
  'commit',
  'followerCommit',
  'index',
  'lastIndex',
];

/** Their paths begin at an item of `entries`. */
export const isOfEntry = (role: string): boolean => role.startsWith('entry');

/** Whether a field describes the log, which a system that only elects does not have. */
export const isOfLog = (role: string): boolean =>
  isOfEntry(role) || [...indexRoles, 'lastTerm', 'prevTerm', 'entries'].includes(role);

/** The fields of `events` that concern all messages. */
export interface TrafficSettings {
  /**
   * The types of unmapped messages that carry no state of the protocol, such as client requests.
   */
  readonly stateless?: readonly (string | Selector)[] | undefined;
  /** The fields in which a request and its response have the request's ID. */
  readonly pairing?: { readonly request: string; readonly response: string } | undefined;
  /** The path of the list in which an envelope holds its messages, or `$` for its whole content. */
  readonly batch?: string | undefined;
}

/** Returns the stateless types of both settings, each once, or undefined if there are none. */
export function joinedStateless(...all: readonly TrafficSettings[]): TrafficSettings['stateless'] {
  const types = all.flatMap(({ stateless = [] }) => stateless);
  const byText = new Map(types.map((one) => [JSON.stringify(one), one]));
  return byText.size > 0 ? [...byText.values()] : undefined;
}

export interface Mapped {
  readonly kind: MessageKey;
  /** Its place below `events`. */
  readonly path: readonly (string | number)[];
  /** The same as text, such as `messages.vote`. */
  readonly key: string;
  readonly mapping: MessageMapping;
  /** If it is of a preset whose messages travel within the application's. */
  readonly library?: RaftLibrary | undefined;
  /** Whether a sound test may have no such message. */
  readonly isOptional: boolean;
  /** The same for all mappings. */
  readonly traffic: TrafficSettings;
  /** Each group decides one value. The model treats it as a slot, so `slot` repeats `group`. */
  readonly isSingleDecree: boolean;
  /** A hunt has inferred it, or the adapter has it with `unconfirmed: true`. */
  readonly isInferred?: true | undefined;
}

/** Whether the mappings, which may be invalid, have values and groups but no slots. */
function decidesOncePerGroup(messages: MessageMappings): boolean {
  const all = Object.values(messages).flat();
  return all.some((one) => one?.group && one.value) && !all.some((one) => one?.slot ?? one?.commit);
}

/** `none` says that the messages are not those of Raft or Paxos. */
export type DeclaredMessages = MessageMappings | MessagePreset | 'none';

type Declared =
  | string
  | (TrafficSettings & {
      readonly messages?: DeclaredMessages;
      readonly unconfirmed?: boolean;
      readonly optional?: readonly string[];
    });

/** The settings for a mapping that a hunt infers. Undefined if `events` has `messages`. */
export function unmappedIn(events: Declared = {}): TrafficSettings | undefined {
  const { messages, stateless, pairing, batch } = typeof events === 'string' ? {} : events;
  return messages === undefined ? { stateless, pairing, batch } : undefined;
}

/** The later mappings of a list are for variants, which may be rare. */
export function mappedIn(events: Declared = {}): Mapped[] {
  const {
    messages: given = {},
    optional = [],
    stateless,
    pairing,
    batch,
    unconfirmed,
  } = typeof events === 'string' ? {} : events;
  if (given === 'none') return [];
  const messages = typeof given === 'string' ? messagePresets[given] : given;
  const isSingleDecree = decidesOncePerGroup(messages);
  return (Object.keys(messageKinds) as MessageKey[]).flatMap((kind) =>
    [messages[kind] ?? []].flat().map((mapping, i) => ({
      kind,
      path: ['messages', kind, ...(Array.isArray(messages[kind]) ? [i] : [])],
      key: `messages.${kind}${i > 0 ? `[${i}]` : ''}`,
      mapping: isSingleDecree && mapping?.group ? { ...mapping, slot: mapping.group } : mapping,
      isSingleDecree,
      library: libraryOf(given),
      traffic: { stateless, pairing, batch },
      isInferred: unconfirmed || undefined,
      isOptional: i > 0 || messageKinds[kind].isRare || optional.includes(`messages.${kind}`),
    })),
  );
}

/** The events of a mapping that can trigger faults, and the invariants that depend on it. */
export function yieldOf({ kind, mapping }: Mapped): {
  events: string[];
  invariants: InvariantId[];
} {
  const { slot, value, commit, entries, entryValue, prevTerm } = mapping;
  const given = <const T>(condition: unknown, ...items: T[]): T[] => (condition ? items : []);
  switch (kind) {
    case 'requestVote':
      return { events: ['becomeCandidate'], invariants: ['I8'] };
    case 'vote':
      return { events: ['voteGranted'], invariants: ['I26', 'I8'] };
    case 'appendEntries': {
      const commits = commit && (entries ?? prevTerm);
      return {
        events: ['becomeLeader', ...given(commits, 'commit')],
        invariants: ['I1', ...given(entryValue, 'I3'), ...given(commits, 'I4', 'I5')],
      };
    }
    case 'appended':
      return { events: ['conflictTruncated'], invariants: ['I8'] };
    case 'preVote':
    case 'rejected':
    case 'installSnapshot':
      return { events: [], invariants: [] };
    case 'prepare':
      return { events: given(!slot, 'becomeCandidate'), invariants: [] };
    case 'promise':
      return { events: ['promised'], invariants: ['I8'] };
    case 'accept':
      return {
        events: given(commit, 'chosen'),
        invariants: [...given(value, 'I27'), ...given(commit, 'I24')],
      };
    case 'accepted':
      return { events: ['accepted'], invariants: ['I26'] };
    case 'decide':
      return { events: ['chosen'], invariants: ['I24'] };
  }
}

export const showsLeaders = (all: readonly Mapped[]): boolean =>
  all.some(({ kind }) => kind === 'appendEntries');
