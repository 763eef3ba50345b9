/** Guesses the messages of Paxos from the names in its papers, or else from their values. */

import type { MessageMapping, MessageMappings } from '../../../../system-kind/messages/mapping.ts';
import { integerOf, scalarText } from '../../../../system-kind/messages/values.ts';
import { matchesOf, type NoteField } from '../matches.ts';
import {
  commandIn,
  fieldNamed,
  groupIn,
  isScalar,
  lastNameOf,
  type MessageType,
  pairedWith,
  pathsIn,
  refusalWord,
  responseWord,
  type Sample,
  samplesOf,
  selected,
  valueIn,
} from '../samples.ts';
import { withBallotOrder, withTieBreaker } from './ballot-order.ts';
import { withBareBallot, withNestedBallot } from './bare-ballot.ts';
import { ballotAt, ballotFieldOf, names, overlaps, partsOfBallot } from './fields.ts';
import { respondsTo } from './flow.ts';
import { withLayouts } from './layout.ts';
import { checkedReports } from './reports.ts';
import {
  echoesBallot,
  echoesSlot,
  type Placed,
  promiseWithoutBallot,
  successIn,
} from './responses.ts';
import { groupedByKey, type PaxosMappings } from './single-decree.ts';

/** How the messages tell instances of Paxos apart. */
interface Instances {
  readonly isPerKey: boolean;
  /** Each key decides one value. Until `groupedByKey`, the key stands in for the slot. */
  readonly isSingleDecree: boolean;
  /** The paths within a compound ballot. */
  readonly parts: readonly string[];
  /** The names that a slot may have. */
  readonly slots: readonly RegExp[];
}

/**
 * The name of the only other integer that varies between a proposer's prepares, that its accept
 * requests repeat, and that is small enough to count slots.
 */
function slotByBehaviour(prepare: MessageType, accept: MessageType): RegExp[] {
  const ballot = ballotFieldOf(prepare);
  const valuesOf = ({ samples }: MessageType, path?: string): Set<string> =>
    new Set(
      samples.map(
        ({ message: { from, to }, fields }) => `${from} ${to} ${scalarText(valueIn(fields, path))}`,
      ),
    );
  const isCount = (value: unknown): boolean =>
    (integerOf(value) ?? Infinity) <= accept.samples.length;
  const patterns = pathsIn(prepare.fields, isCount).flatMap((path) => {
    const pattern = new RegExp(`^${lastNameOf(path)}$`);
    const prepared = valuesOf(prepare, path);
    const proposed = valuesOf(accept, fieldNamed(accept.fields, [pattern]));
    const varies = proposed.size > 2 * valuesOf(accept).size;
    const isTaken = overlaps(path, ballot) || overlaps(path, groupIn(prepare) ?? keyIn(prepare));
    return varies && !isTaken && proposed.isSubsetOf(prepared) ? pattern : [];
  });
  return patterns.length === 1 ? patterns : [];
}

function placeIn(
  type: MessageType,
  { isPerKey, isSingleDecree, slots, parts }: Instances,
): MessageMapping {
  const ballot = ballotAt(type.fields, ballotFieldOf(type), parts);
  const { group, slot } = {
    group: groupIn(type) ?? (isPerKey ? keyIn(type) : undefined),
    slot: fieldNamed(
      type.fields,
      slots,
      (value, path) => isScalar(value) && !overlaps(path, ballot),
    ),
    ...type.layout,
  };
  return isSingleDecree ? { group: undefined, ballot, slot: group } : { group, ballot, slot };
}

/** A prepare that names a key begins an instance of Paxos for that key. */
const keyIn = ({ fields }: MessageType): string | undefined =>
  fieldNamed(fields, [/^(key|register)$/], (value) => Boolean(scalarText(value)));

function withValue(type: MessageType, instances: Instances): MessageMapping {
  const place = placeIn(type, instances);
  const isTaken = (path: string): boolean =>
    Object.hasOwn(type.selector.when ?? {}, path) ||
    [place.group, place.ballot, place.slot].some((one) => overlaps(path, one));
  const { value } = { value: commandIn(type.fields, isTaken), ...type.layout };
  return { ...type.selector, ...place, value: place.slot && value };
}

const responds = (own: RegExp, request: RegExp) => (name: string) =>
  own.test(name) || (request.test(name) && responseWord.test(name));
const isPromise = responds(names.promise, names.prepare);
const isAccepted = responds(names.accepted, names.accept);

function responseTo(
  request: MessageType,
  [prepare, accept]: readonly [MessageType, MessageType],
  types: readonly MessageType[],
  instances: Instances,
  note: NoteField,
): MessageMapping | undefined {
  const isNamed = request === prepare ? isPromise : isAccepted;
  const placed = (type: MessageType): Placed => ({ type, place: placeIn(type, instances) });
  const phases = [placed(prepare), placed(accept)] as const;
  const conditionOf = (type: MessageType): MessageMapping['when'] =>
    successIn(placed(type), placed(request), phases);
  const unpaired = types.filter(
    (one) => isNamed(one.name) && one.samples.some(({ message }) => !message.request),
  );
  const withoutBallot = (type: MessageType): Sample | undefined =>
    request === prepare ? promiseWithoutBallot(placed(type), placed(prepare)) : undefined;
  const candidates = unpaired.filter((one) => ballotFieldOf(one) && !withoutBallot(one));
  // Another type may have the name too, such as the response to a read that quotes an acceptance.
  const separate = candidates.find((one) => respondsTo(request, one)) ?? candidates[0];
  if (separate) {
    const { place } = placed(separate);
    const slot = echoesSlot(placed(separate), placed(request)) ? place.slot : undefined;
    return { ...selected(separate, conditionOf(separate)), ...place, slot };
  }
  for (const paired of pairedWith(request, types)) {
    const when = conditionOf(paired);
    if (when) return selected(paired, when);
    const ballot = echoesBallot(placed(paired), placed(request), phases)
      ? placeIn(paired, instances).ballot
      : undefined;
    // An untyped response may also refuse by a field that this run never set.
    if (paired.selector.type) return { ...paired.selector, ballot };
  }
  const [sample] = unpaired.flatMap((one) => withoutBallot(one) ?? []);
  if (sample)
    note(
      'promise.ballot',
      `${sample.message.label} does not repeat the ballot of its prepare, so a proposer may count a late promise for another ballot`,
      { samples: [sample], isMapped: false },
    );
  return undefined;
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

/** The most frequent first. */
const requestsIn = (types: readonly MessageType[]): MessageType[] =>
  types
    .filter(({ name }) => !responseWord.test(name) && !isPromise(name) && !isAccepted(name))
    .toSorted((a, b) => b.samples.length - a.samples.length);

/** Returns the requests of the two phases, among the types that satisfy `fits`. */
function phasesIn(
  types: readonly MessageType[],
  fits: (type: MessageType) => unknown,
): [prepare: MessageType, accept: MessageType] | undefined {
  const named = (word: RegExp): MessageType | undefined =>
    requestsIn(types).find((one) => word.test(one.name) && fits(one));
  // Types that are numbers appear in the order of the phases.
  const [first, ...later] = types.filter(
    (one) =>
      /^\d+$/.test(one.name) &&
      !/term/i.test(ballotFieldOf(one) ?? 'term') &&
      pairedWith(one, types).length > 0,
  );
  // Either phase may be called a proposal.
  const proposing = named(/propos(?!er)/);
  const prepare = named(names.prepare) ?? (named(names.accept) && proposing) ?? first;
  const usual = { isPerKey: false, isSingleDecree: false, slots: names.slot, parts: [] };
  const accept =
    named(names.accept) ?? proposing ?? later.find((one) => withValue(one, usual).value);
  return prepare && accept && [prepare, accept];
}

/** Undefined if the ballot has no round. */
function instancesOf(prepare: MessageType, accept: MessageType): Instances | undefined {
  const parts = partsOfBallot(prepare.samples, ballotFieldOf(prepare) as string);
  if (parts === undefined) return undefined;
  const slots = [...names.slot, ...slotByBehaviour(prepare, accept)];
  const isPerKey = (prepare.layout?.group ?? keyIn(prepare)) !== undefined;
  const instances = { isPerKey, isSingleDecree: false, slots, parts };
  return {
    ...instances,
    isSingleDecree: isPerKey && !groupIn(prepare) && !placeIn(accept, instances).slot,
  };
}

function decisionIn(
  types: readonly MessageType[],
  accept: MessageType,
  instances: Instances,
): MessageMapping | undefined {
  const decide = requestsIn(types)
    .filter(
      (one) =>
        one !== accept &&
        names.decide.test(one.name) &&
        (/deci|chosen/.test(one.name) || comesFromProposers(one, accept, instances)),
    )
    .map((one) => withValue(one, instances))
    .find(
      ({ slot, value, ballot }) =>
        slot && (value ?? (ballot && withValue(accept, instances).value)),
    );
  return decide?.value ? { ...decide, ballot: undefined } : decide;
}

/** Returns the mappings of both phases, still without what a promise reports. */
function phaseMappings(
  types: readonly MessageType[],
  prepare: MessageType,
  accept: MessageType,
  instances: Instances,
  note: NoteField,
): PaxosMappings {
  const promise = responseTo(prepare, [prepare, accept], types, instances, note);
  const asked = { ...prepare.selector, ...placeIn(prepare, instances) };
  const proposal = withValue(accept, instances);
  // Unless both name the slot, it only says where the sender's log ends.
  const namesOneSide = promise !== undefined && 'slot' in promise && !(promise.slot && asked.slot);
  const forAllSlots = !instances.isSingleDecree &&
    (namesOneSide || isOpenEnded(asked, proposal, types)) && { slot: undefined };
  return {
    ...(promise && {
      prepare: { ...asked, ...forAllSlots },
      promise: { ...promise, ...forAllSlots },
    }),
    accept: proposal,
    accepted: responseTo(accept, [prepare, accept], types, instances, note),
    decide: decisionIn(types, accept, instances),
  };
}

/** Guesses which message types and fields are those of Paxos. Empty unless it finds both phases. */
export function paxosMappings(all: readonly MessageType[], note: NoteField): MessageMappings {
  const granting = all.filter(({ name }) => !refusalWord.test(name));
  const named = phasesIn(granting, ballotFieldOf) ?? phasesIn(granting, () => true);
  const nested = named && withNestedBallot(...named);
  if (nested) return withBareBallot(paxosMappings(all.with(all.indexOf(named[0]), nested), note));
  const types = (named && withLayouts(granting, ...named)) ?? granting;
  const phases = phasesIn(types, ballotFieldOf);
  const instances = phases && instancesOf(...phases);
  if (!phases || !instances) return {};
  const samples = samplesOf(types);
  const found = withTieBreaker(phaseMappings(types, ...phases, instances, note), samples);
  if (!(found.promise ?? found.accepted ?? found.accept?.value)) return {};
  const reports = checkedReports(found, instances.parts, samples, note);
  const mappings = withBallotOrder(
    { ...found, promise: found.promise && { ...found.promise, ...reports } },
    samples,
  );
  return instances.isSingleDecree ? groupedByKey(mappings, samples, note) : mappings;
}
