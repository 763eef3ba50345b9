/** Finds the fields in which a promise reports its sender's acceptances. */

import { precedes } from '#checkers/invariants/rank';
import type { MessageMapping } from '../../../../system-kind/messages/mapping.ts';
import { entryKey, fieldsIn, keyedEntries } from '../../../../system-kind/messages/values.ts';
import { bestOf, fractionOf, isData, spreadOf, textAt } from '../columns.ts';
import { type Matched, matchesOf, type NoteField, responsesOf } from '../matches.ts';
import {
  entriesIn,
  type Fields,
  fieldNamed,
  isList,
  isScalar,
  isStructure,
  marked,
  parentOf,
  pathsIn,
  preferred,
  type Sample,
  sole,
  valueIn,
} from '../samples.ts';
import { ballotAt, namedBallot, names, overlaps, type Paths } from './fields.ts';
import type { PaxosMappings } from './single-decree.ts';

/** Zero and below stand for no acceptance. */
const isNone = (ballot: string): boolean => /^\(?(-|0\b|$)/.test(ballot);

/** A proposer may accept its own value without a message, so a few reports have no proposal. */
const minProposedFraction = 0.8;

function namedReports(fields: readonly Fields[], parts: readonly string[]): MessageMapping {
  const entries = fieldNamed(fields, names.reports, isList);
  const items = fields.flatMap((one) => entriesIn(one, entries));
  const entryBallot = ballotAt(
    items,
    namedBallot(items, [...names.acceptedBallot, ...names.ballot]),
    parts,
  );
  const entryIndex = fieldNamed(
    items,
    names.slot,
    (value, path) => isScalar(value) && !overlaps(path, entryBallot),
  );
  if (entryBallot && entryIndex) return { entries, entryIndex, entryBallot };
  // In a calm run it may always be null, so it is taken to have the parts of the prepare's ballot.
  const path = fieldNamed(
    fields,
    names.acceptedBallot,
    (value) => typeof value !== 'boolean' && (parts.length > 0 || !isStructure(value)),
  );
  return { acceptedBallot: ballotAt(fields, path, parts) };
}

/** Returns the fields that have the shape of the ballot. */
type BallotsIn = (fields: readonly Fields[]) => Paths[];

const withParts =
  (parts: readonly string[]): BallotsIn =>
  (fields) =>
    pathsIn(fields, (value) => isData(value) && isScalar(value) === (parts.length === 0)).map(
      (path) => ballotAt(fields, marked(fields, path), parts),
    );

/** For a round and a tie-breaker that have no structure of their own. */
const siblingPairs: BallotsIn = (fields) => {
  const paths = pathsIn(fields, isScalar).map((path) => marked(fields, path) as string);
  return paths.flatMap((round) =>
    paths
      .filter((node) => node !== round && parentOf(node) === parentOf(round))
      .map((node) => [round, node]),
  );
};

/** Returns the list or map whose entries have the slots and ballots of earlier accept requests. */
function listedReports(
  fields: readonly Fields[],
  ballotsIn: BallotsIn,
  accept: MessageMapping,
  accepts: readonly Matched[],
  ownBallot: Paths,
): MessageMapping | undefined {
  const keyOf = (one: Fields, slot: Paths, ballot: Paths): string =>
    textAt({ fields: one }, [slot ?? [], ballot ?? []].flat());
  const proposed = new Set(
    accepts.map(({ sample }) => keyOf(sample.fields, accept.slot, accept.ballot)),
  );
  const ballots = new Set(accepts.map(({ sample }) => textAt(sample, accept.ballot)));
  // An enum variant looks like a map with one entry, which has the promise's own ballot and slot.
  const mayBeReports = (value: unknown, path: string): boolean =>
    !overlaps(path, ownBallot) && Boolean(keyedEntries(value)?.length);
  const candidates = pathsIn(fields, mayBeReports).flatMap((path) => {
    const items = spreadOf(
      spreadOf(fields).flatMap((one) => keyedEntries(valueIn(one, path)) ?? []),
    ).map(fieldsIn);
    const slots = pathsIn(items, isScalar);
    return ballotsIn(items)
      .filter((paths) => items.some((one) => ballots.has(textAt({ fields: one }, paths))))
      .flatMap((entryBallot) =>
        slots
          .filter((slot) => !overlaps(slot, entryBallot))
          .map((entryIndex) => ({
            mapping: { entries: marked(fields, path), entryIndex, entryBallot },
            keys: items.map((one) => keyOf(one, entryIndex, entryBallot)),
          })),
      );
  });
  const fitting = candidates.filter(
    ({ keys }) => fractionOf(keys, (key) => proposed.has(key)) >= minProposedFraction,
  );
  const endsLike = (path: Paths, model: Paths): boolean =>
    String(path).split('.').at(-1) === String(model).split('.').at(-1);
  return preferred(
    bestOf(fitting, ({ keys }) => new Set(keys).intersection(proposed).size).map(
      ({ mapping }) => mapping,
    ),
    ({ entryIndex }) => !entryIndex.includes('.'),
    ({ entryIndex }) => entryIndex !== entryKey,
    ({ entryBallot }) => endsLike(entryBallot, accept.ballot),
  );
}

/**
 * Whether some promises report a ballot, and each is a lower one that was proposed for their slot.
 */
function reportsOwnSlot(promises: readonly Matched[], accepts: readonly Matched[]): boolean {
  const proposed = new Set(accepts.map(({ content }) => `${content.slot} ${content.ballot}`));
  const reported = promises.flatMap(({ content: { slot, ballot = '', reports } }) => {
    const accepted = reports?.get('') ?? '';
    return isNone(accepted) ? [] : { slot, ballot, accepted };
  });
  return (
    reported.some(({ ballot, accepted }) => precedes(accepted, ballot)) &&
    reported.every(({ slot, accepted }) => proposed.has(`${slot} ${accepted}`))
  );
}

/** Returns the first promise that reports a ballot which none of the earlier requests had. */
function firstUnfounded(
  promises: readonly Matched[],
  requests: readonly Matched[],
): Sample | undefined {
  const firstSent = new Map(
    requests.toReversed().map(({ sample, content }) => [content.ballot, sample.order]),
  );
  return promises.find(({ sample, content }) =>
    content.reports
      ?.values()
      .some((ballot) => !isNone(ballot) && (firstSent.get(ballot) ?? Infinity) > sample.order),
  )?.sample;
}

/** Returns the fields of a promise's reports. `parts` are the paths within a compound ballot. */
export function checkedReports(
  { prepare, promise, accept }: PaxosMappings,
  parts: readonly string[],
  samples: readonly Sample[],
  note: NoteField,
): MessageMapping {
  if (!prepare || !promise || !accept) return {};
  const prepares = matchesOf('prepare', prepare, samples);
  const accepts = matchesOf('accept', accept, samples);
  const promises = (more: MessageMapping = {}): Matched[] =>
    responsesOf('promise', { ...promise, ...more }, samples, prepares);
  const fields = promises().map(({ sample }) => sample.fields);
  const isFlat = parts.length === 0 && Array.isArray(prepare.ballot);
  const ballotsIn = isFlat ? siblingPairs : withParts(parts);
  const named = isFlat ? {} : namedReports(fields, parts);
  // One ballot cannot describe the acceptances of many slots.
  const isPerSlot = prepare.slot !== undefined || accept.slot === undefined;
  const singles = (isPerSlot ? ballotsIn(fields) : [])
    .map((acceptedBallot) => ({ acceptedBallot }))
    .filter((one) => reportsOwnSlot(promises(one), accepts));
  const isNamed =
    named.entries ??
    (isPerSlot && promises(named).some(({ content }) => !isNone(content.reports?.get('') ?? '')));
  const reports: MessageMapping = isNamed
    ? named
    : (sole(singles) ??
      listedReports(fields, ballotsIn, accept, accepts, promise.ballot) ??
      (isPerSlot ? named : {}));
  const reporting = promises(reports);
  const unfounded = firstUnfounded(reporting, accepts);
  if (unfounded === undefined) return reports;
  // The field may mean the ballot that was just granted, or no ballot at all.
  const isEcho = reporting.every(({ content }) => content.reports?.get('') === content.ballot);
  const isMapped = !isEcho && firstUnfounded(reporting, prepares) === undefined;
  note(
    `promise.${reports.entries ? 'entries' : 'acceptedBallot'}`,
    `${String(reports.entries ?? reports.acceptedBallot)} has a ballot that no accept request had`,
    { samples: [unfounded], isMapped },
  );
  return isMapped ? reports : {};
}
