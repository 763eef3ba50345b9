/** Guesses the messages of Paxos from the names in its papers. */

import type { MessageMapping, MessageMappings } from '../../../system-kind/messages/mapping.ts';
import { integerOf, scalarText } from '../../../system-kind/messages/values.ts';
import { usualFlagIn } from './behaviour.ts';
import { matchesOf, type NoteOmission } from './matches.ts';
import { ballotIn, names, overlaps } from './paxos-fields.ts';
import { checkedReports } from './paxos-reports.ts';
import {
  commandIn,
  consentIn,
  fieldNamed,
  groupIn,
  isScalar,
  type MessageType,
  normalized,
  pairedWith,
  pathsIn,
  refusalWord,
  responseWord,
  selected,
  usualStatusIn,
  valueIn,
} from './samples.ts';

/** How the messages tell instances of Paxos apart. */
interface Instances {
  readonly isPerKey: boolean;
  /** The names that a slot may have. */
  readonly slots: readonly RegExp[];
}

/**
 * The name of the only other integer that varies between a proposer's prepares, that its accept
 * requests repeat, and that is small enough to count slots.
 */
function slotByBehaviour(prepare: MessageType, accept: MessageType): RegExp[] {
  const ballot = ballotIn(prepare);
  const lastName = (path: string): string => normalized(path.split('.').at(-1) ?? '');
  const valuesOf = ({ samples }: MessageType, path?: string): Set<string> =>
    new Set(
      samples.map(
        ({ message: { from, to }, fields }) => `${from} ${to} ${scalarText(valueIn(fields, path))}`,
      ),
    );
  const isCount = (value: unknown): boolean =>
    (integerOf(value) ?? Infinity) <= accept.samples.length;
  const patterns = pathsIn(prepare.fields, isCount).flatMap((path) => {
    const pattern = new RegExp(`^${lastName(path)}$`);
    const prepared = valuesOf(prepare, path);
    const proposed = valuesOf(accept, fieldNamed(accept.fields, [pattern]));
    const varies = proposed.size > 2 * valuesOf(accept).size;
    const isTaken = overlaps(path, ballot) || overlaps(path, groupIn(prepare));
    return varies && !isTaken && proposed.isSubsetOf(prepared) ? pattern : [];
  });
  return patterns.length === 1 ? patterns : [];
}

function placeIn(type: MessageType, { isPerKey, slots }: Instances): MessageMapping {
  const ballot = ballotIn(type);
  const group = groupIn(type) ?? (isPerKey ? keyIn(type) : undefined);
  const slot = fieldNamed(
    type.fields,
    slots,
    (value, path) => isScalar(value) && !overlaps(path, ballot),
  );
  return { group, ballot, slot };
}

/** A prepare that names a key begins an instance of Paxos for that key. */
const keyIn = ({ fields }: MessageType): string | undefined =>
  fieldNamed(fields, [/^(key|register)$/], (value) => Boolean(scalarText(value)));

function withValue(type: MessageType, instances: Instances): MessageMapping {
  const place = placeIn(type, instances);
  const isTaken = (path: string): boolean =>
    Object.hasOwn(type.selector.when ?? {}, path) ||
    [place.group, place.ballot, place.slot].some((one) => overlaps(path, one));
  return { ...type.selector, ...place, value: place.slot && commandIn(type.fields, isTaken) };
}

/** Most requests of a calm run succeed. */
const successIn = (type: MessageType): MessageMapping['when'] =>
  consentIn(type) ?? usualFlagIn(type, type.samples);

function responseTo(
  request: MessageType,
  types: readonly MessageType[],
  isNamed: (name: string) => boolean,
  instances: Instances,
): MessageMapping | undefined {
  const paired = pairedWith(request, types).find(
    (one) => successIn(one) ?? usualStatusIn(one) ?? one.selector.type,
  );
  const separate = types.find(
    (one) =>
      isNamed(one.name) && ballotIn(one) && one.samples.some(({ message }) => !message.request),
  );
  if (separate)
    return { ...selected(separate, successIn(separate)), ...placeIn(separate, instances) };
  return paired && selected(paired, successIn(paired) ?? usualStatusIn(paired));
}

/** Acceptors tell learners what they accepted, which is no decision. */
function comesFromProposers(type: MessageType, accept: MessageType, instances: Instances): boolean {
  const sendersOf = (one: MessageType): Set<string> => {
    const { slot } = placeIn(one, instances);
    return new Set(
      one.samples.map(
        ({ message, fields }) => `${message.from} ${scalarText(valueIn(fields, String(slot)))}`,
      ),
    );
  };
  const senders = sendersOf(type);
  return senders.intersection(sendersOf(accept)).size > 0.7 * senders.size;
}

/**
 * Whether a prepare names only the first of the slots that it covers: most slots of a prepared
 * ballot then have no prepare of their own. A promise with a single acceptance covers one slot.
 */
function isOpenEnded(
  prepare: MessageMapping,
  accept: MessageMapping,
  types: readonly MessageType[],
): boolean {
  if (!prepare.slot || !accept.slot) return false;
  const samples = types.flatMap((one) => one.samples);
  const slotsOf = (kind: 'prepare' | 'accept', mapping: MessageMapping) =>
    matchesOf(kind, mapping, samples).map(({ sample, content: { group, ballot, slot } }) => ({
      round: `${sample.message.from} ${group} ${ballot}`,
      slot,
    }));
  const prepared = Map.groupBy(slotsOf('prepare', prepare), ({ round }) => round);
  const proposed = slotsOf('accept', accept).filter(({ round }) => prepared.has(round));
  const unprepared = proposed.filter(({ round, slot }) =>
    prepared.get(round)?.every((one) => one.slot !== slot),
  );
  const reportsOne = types.some(({ fields }) => fieldNamed(fields, names.acceptedBallot, isScalar));
  return 2 * unprepared.length > proposed.length && !reportsOne;
}

export function paxosMappings(all: readonly MessageType[], omit: NoteOmission): MessageMappings {
  const types = all.filter(({ name }) => !refusalWord.test(name));
  const responds = (own: RegExp, request: RegExp) => (name: string) =>
    own.test(name) || (request.test(name) && responseWord.test(name));
  const [isPromise, isAccepted] = [
    responds(names.promise, names.prepare),
    responds(names.accepted, names.accept),
  ];
  const requests = types
    .filter(({ name }) => !responseWord.test(name) && !isPromise(name) && !isAccepted(name))
    .toSorted((a, b) => b.samples.length - a.samples.length);
  const named = (word: RegExp) => requests.find((one) => word.test(one.name) && ballotIn(one));
  // Types that are numbers appear in the order of the phases.
  const [first, ...later] = types.filter(
    (one) =>
      /^\d+$/.test(one.name) &&
      ballotIn(one) &&
      !/term/i.test(String(ballotIn(one))) &&
      pairedWith(one, types).length > 0,
  );
  // Either phase may be called a proposal.
  const proposing = named(/propos(?!er)/);
  const prepare = named(names.prepare) ?? (named(names.accept) && proposing) ?? first;
  const accept =
    named(names.accept) ??
    proposing ??
    later.find((one) => withValue(one, { isPerKey: false, slots: names.slot }).value);
  if (prepare === undefined || accept === undefined) return {};
  const slots = [...names.slot, ...slotByBehaviour(prepare, accept)];
  const instances = { isPerKey: keyIn(prepare) !== undefined, slots };
  const promise = responseTo(prepare, types, isPromise, instances);
  const asked = placeIn(prepare, instances);
  const proposal = withValue(accept, instances);
  // Unless both name the slot, it only says where the sender's log ends.
  const namesOneSide = promise?.ballot !== undefined && !(promise.slot && asked.slot);
  const forAllSlots = (namesOneSide ||
    isOpenEnded({ ...prepare.selector, ...asked }, proposal, types)) && { slot: undefined };
  const accepted = responseTo(accept, types, isAccepted, instances);
  const decide = requests
    .filter(
      (one) =>
        one !== accept &&
        names.decide.test(one.name) &&
        (/deci|chosen/.test(one.name) || comesFromProposers(one, accept, instances)),
    )
    .map((one) => withValue(one, instances))
    .find(({ slot, value, ballot }) => slot && (value ?? (ballot && proposal.value)));
  const phase = promise && {
    prepare: { ...prepare.selector, ...asked, ...forAllSlots },
    promise: { ...promise, ...forAllSlots },
  };
  const reports = phase && checkedReports({ ...phase, accept: proposal }, types, omit);
  return {
    ...(phase && { ...phase, promise: { ...phase.promise, ...reports } }),
    ...((accepted ?? proposal.value) && { accept: proposal, accepted }),
    decide: decide?.value ? { ...decide, ballot: undefined } : decide,
  };
}
