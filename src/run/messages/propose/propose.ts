/** Proposes `events.messages` from the captured traffic of a run, and tries the proposal on it. */

import type { MessageSummary } from '#checkers/invariants/log-event';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import {
  joinedStateless,
  type MessageMappings,
  mappedIn,
  messageKinds,
  rolesOf,
  type TrafficSettings,
} from '../../../system-kind/messages/mapping.ts';
import { MessageReader } from '../../../system-kind/messages/reader.ts';
import { RequestIds } from '../../../system-kind/messages/request-ids.ts';
import { messageProblems } from '../../../system-kind/messages/schema.ts';
import { stepsOf } from '../../../system-kind/messages/values.ts';
import type { LiveFormat } from '../live.ts';
import { typedListsIn, withoutBatches } from './batches.ts';
import { combinedMappings } from './builds.ts';
import { withAddresses } from './columns.ts';
import { withDirections } from './directions.ts';
import type { Contradiction, NoteField } from './matches.ts';
import { lacksTie } from './paxos/ballot-order.ts';
import { withAcceptAsResponse, withPaxosNames } from './paxos/flow.ts';
import { paxosMappings } from './paxos/paxos.ts';
import type { PaxosMappings } from './paxos/single-decree.ts';
import { unprovenRules } from './proof.ts';
import { raftMappings, withRaftNames } from './raft.ts';
import { type Recorded, type Recording, recordingOf, replay, type Write } from './recording.ts';
import { inferredPairing } from './request-ids.ts';
import { type MessageType, type Sample, sampleOf, samplesOf, typesOf } from './samples.ts';
import { statelessTypes } from './stateless.ts';

/** Why a field is not proposed, or how the run contradicts it. */
export interface FieldNote {
  readonly cause: string;
  readonly contradiction: Contradiction | undefined;
}

/** A guessed message mapping, and what it shows on the traffic that it was guessed from. */
export interface Proposal {
  /** Valid, or else empty. */
  readonly mappings: MessageMappings;
  readonly traffic: TrafficSettings;
  readonly summary: MessageSummary;
  /** The first invariant that this traffic would violate. */
  readonly conflict: string | undefined;
  /** By field: why it is not mapped although it seems to exist, or how the run contradicts it. */
  readonly notes: ReadonlyMap<string, FieldNote>;
  /** The run did not show which proposer wins a tie, so the higher one is assumed to. */
  readonly assumesTieOrder: boolean;
  /** The traffic that it was guessed from. */
  readonly recording: Recording;
  /** The messages of that traffic, out of their batches and paired. */
  readonly samples: readonly Sample[];
  /** By rule, why it did not fire on an edited copy of the traffic. */
  unproven(): ReadonlyMap<string, string>;
}

type Guess = Pick<Proposal, 'mappings' | 'traffic' | 'notes' | 'assumesTieOrder' | 'samples'>;

function read({ mappings, traffic }: Guess, recording: Recording) {
  const invariants = new LogInvariants([]);
  const mapped = mappedIn({ messages: mappings, ...traffic });
  const reader = new MessageReader(mapped, (node, event) =>
    invariants.observe({ ...event, node, incarnation: 1, seq: 0, timeNs: 0 }),
  );
  replay(recording.messages, reader);
  return { mapped, summary: reader.summary(recording.undecoded), conflicts: invariants.conflicts };
}

/** Returns the invariants and rules that other traffic violates under a proposal. */
export const conflictsUnder = (
  proposal: Proposal,
  writes: readonly Write[],
  format: LiveFormat,
): string[] => read(proposal, recordingOf(writes, format)).conflicts.map(({ name }) => name);

function tried(guess: Guess, recording: Recording): Proposal {
  const { mappings } = guess;
  const { mapped, summary, conflicts } = read(guess, recording);
  const invalid = messageProblems(mappings).map(([[, kind]]) => kind);
  const failed = mapped.find(({ kind, key }) => {
    const { count, problems = [] } = summary.mappings[key] ?? {};
    return (
      invalid.includes(kind) || (count === 0 && !messageKinds[kind].isRare) || problems.length > 0
    );
  });
  if (failed === undefined) {
    const conflict = conflicts[0]?.explanation;
    const unproven = () => unprovenRules(mapped, recording.messages);
    return { ...guess, recording, summary, conflict, unproven };
  }
  const { [failed.kind]: _, ...others } = mappings;
  return tried({ ...guess, mappings: others }, recording);
}

/** Paired as the reader would pair them without `events.pairing`. */
function samplesIn(messages: readonly Recorded[]): Sample[] {
  const samples = new Map<unknown, Sample>();
  const [ids, byId] = [new RequestIds([]), new Map<string, Sample>()];
  for (const one of messages.filter(({ message }) => !message.isUndecoded)) {
    const { message, arrival, sentAt, arrivedAt } = one;
    const { from, to } = message;
    const request =
      byId.get(`${to} ${from} ${ids.respondsTo(message)}`) ?? samples.get(message.request);
    const sample = {
      ...sampleOf({ ...message, request }, samples.size),
      isLost: !arrival,
      sentAt,
      arrivedAt,
    };
    const id = ids.own(message);
    if (id !== undefined) byId.set(`${from} ${to} ${id}`, sample);
    samples.set(one, sample);
  }
  return [...samples.values()];
}

type Types = readonly MessageType[];

/** Tries the usual names of each protocol, and then the behaviour of the messages. */
const strategies: readonly (readonly [
  renamed: (types: Types) => Types,
  mappingsOf: (types: Types, note: NoteField) => MessageMappings,
])[] = [
  [withAcceptAsResponse, paxosMappings],
  [withRaftNames, raftMappings],
  [withPaxosNames, paxosMappings],
];

/** Also returns the types, with the names under which they were recognized. */
function recognized(all: Types): Pick<Guess, 'mappings' | 'notes'> & { readonly types: Types } {
  for (const [renamed, mappingsOf] of strategies) {
    const [types, notes] = [renamed(all), new Map<string, FieldNote>()];
    const found = mappingsOf(
      types,
      (field, cause, contradiction) => void notes.set(field, { cause, contradiction }),
    );
    // The round trip removes the fields that were not found.
    const mappings: MessageMappings = JSON.parse(JSON.stringify(found));
    if (Object.keys(mappings).length > 0) return { mappings, notes, types };
  }
  return { mappings: {}, notes: new Map(), types: all };
}

function guessFor(all: Types, pairing?: TrafficSettings['pairing']): Guess {
  const { mappings, notes, types } = recognized(withAddresses(all));
  const stateless = statelessTypes(types, mappedIn({ messages: mappings }));
  const traffic = { ...(pairing && { pairing }), ...(stateless.length > 0 && { stateless }) };
  const samples = samplesOf(all);
  const assumesTieOrder = lacksTie(mappings as PaxosMappings, samples);
  return { mappings, traffic, notes, assumesTieOrder, samples };
}

/** Undefined if no field is an ID. One that also has a role, as a slot does, is none. */
function pairedGuess(types: readonly MessageType[], samples: readonly Sample[]): Guess | undefined {
  const { pairing, pairs } = inferredPairing(types) ?? {};
  if (!pairing || !pairs) return undefined;
  const copies = new Map<Sample | undefined, Sample>();
  for (const one of samples) {
    const message = { ...one.message, request: copies.get(pairs.get(one)) };
    copies.set(one, { ...one, message, needsType: pairing.request === pairing.response });
  }
  const guess = guessFor(withDirections(typesOf([...copies.values()])), pairing);
  const paths = mappedIn({ messages: guess.mappings })
    .flatMap(({ kind, mapping }) => rolesOf(kind).flatMap((role) => mapping[role] ?? []))
    .map((path) => stepsOf(path).join('.'));
  return paths.some((path) => `${pairing.request}.`.startsWith(`${path}.`)) ? undefined : guess;
}

function proposalWith(recording: Recording, batch?: string): Proposal {
  const samples = samplesIn(withoutBatches(recording.messages, batch));
  const types = withDirections(typesOf(samples));
  const guess = pairedGuess(types, samples) ?? guessFor(types);
  return tried({ ...guess, traffic: { ...guess.traffic, ...(batch && { batch }) } }, recording);
}

/** Counts the kinds of message that a proposal maps. */
export const sizeOf = ({ mappings }: Proposal): number => Object.keys(mappings).length;

/** Guesses a Raft or Paxos mapping from captured traffic, and tries it on that traffic. */
export function proposalFor(writes: readonly Write[], format: LiveFormat): Proposal {
  const recording = recordingOf(writes, format);
  const plain = proposalWith(recording);
  const lists = mappedIn({ messages: plain.mappings }).map(({ mapping: { entries = '' } }) =>
    stepsOf(String(entries)).join('.'),
  );
  // A list is a batch if its items are several kinds of the protocol's messages.
  const batched = typedListsIn(recording.messages)
    .filter((path) => !lists.includes(path))
    .map((path) => proposalWith(recording, path));
  return batched.find((one) => sizeOf(one) >= Math.max(2, sizeOf(plain))) ?? plain;
}

/** Returns one proposal for the two builds of an upgrade, from that of each. */
export function proposalForBoth(first: Proposal, second: Proposal): Proposal {
  const mappings = combinedMappings(first, second);
  const stateless = joinedStateless(first.traffic, second.traffic);
  const traffic = { ...second.traffic, ...first.traffic, ...(stateless && { stateless }) };
  const guess = { ...first, mappings, traffic, notes: new Map([...second.notes, ...first.notes]) };
  const { messages, undecoded } = first.recording;
  // The two runs contradict each other, so their sum only shows which mappings match.
  const both = { messages: [...messages, ...second.recording.messages], undecoded };
  return {
    ...tried(guess, both),
    conflict: first.conflict ?? second.conflict,
    unproven: () => first.unproven(),
  };
}
