/** Finds the fields in which a promise reports its sender's acceptances. */

import { precedes } from '#checkers/invariants/rank';
import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { type Matched, matchesOf, type NoteOmission } from './matches.ts';
import { ballotIn, names, overlaps, type Paths } from './paxos-fields.ts';
import {
  entriesIn,
  type Fields,
  fieldNamed,
  isList,
  isNumeric,
  isScalar,
  isStructure,
  type MessageType,
  marked,
  pathsIn,
  sole,
} from './samples.ts';

/** Zero and below stand for no acceptance. */
const isNone = (ballot: string): boolean => /^\(?(-|0\b|$)/.test(ballot);

function reportsIn(fields: readonly Fields[], ballot: Paths): MessageMapping {
  const entries = fieldNamed(fields, names.reports, isList);
  const items = fields.flatMap((one) => entriesIn(one, entries));
  const entryBallot = ballotIn({ fields: items }, [...names.acceptedBallot, ...names.ballot]);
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
    (value) => typeof value !== 'boolean' && (Array.isArray(ballot) || !isStructure(value)),
  );
  if (path === undefined || !Array.isArray(ballot)) return { acceptedBallot: path };
  return {
    acceptedBallot: ballot.map((part) => path.replace(/(\?)?$/, `.${part.split('.').at(-1)}$1`)),
  };
}

/**
 * Whether some promises report a ballot, and each is a lower one that was proposed for their slot.
 */
function reportsOwnSlot(
  promises: readonly Matched[],
  prepares: readonly Matched[],
  accepts: readonly Matched[],
): boolean {
  const asked = new Map<unknown, Matched>(prepares.map((one) => [one.sample, one]));
  const proposed = new Set(accepts.map(({ content }) => `${content.slot} ${content.ballot}`));
  const reported = promises.flatMap((one) => {
    const { slot, ballot = '' } = (asked.get(one.sample.message.request) ?? one).content;
    const accepted = one.content.reports?.get('') ?? '';
    return isNone(accepted) ? [] : { slot, ballot, accepted };
  });
  return (
    reported.length > 0 &&
    reported.every(
      ({ slot, ballot, accepted }) =>
        proposed.has(`${slot} ${accepted}`) && precedes(accepted, ballot),
    )
  );
}

/** A reported ballot is that of an earlier accept request. */
export function checkedReports(
  { prepare, promise, accept }: Readonly<Record<'prepare' | 'promise' | 'accept', MessageMapping>>,
  types: readonly MessageType[],
  omit: NoteOmission,
): MessageMapping {
  const samples = types.flatMap((one) => one.samples);
  const prepares = matchesOf('prepare', prepare, samples);
  const promises = (more = {}) => matchesOf('promise', { ...promise, ...more }, samples, prepares);
  const fields = promises().map(({ sample }) => sample.fields);
  const accepts = matchesOf('accept', accept, samples);
  const named = reportsIn(fields, prepare.ballot);
  const isUnnamed = !named.entries && !named.acceptedBallot && !Array.isArray(prepare.ballot);
  const unnamed = (isUnnamed ? pathsIn(fields, isNumeric) : [])
    .map((path) => ({ acceptedBallot: marked(fields, path) }))
    .filter((one) => reportsOwnSlot(promises(one), prepares, accepts));
  const reports: MessageMapping = sole(unnamed) ?? named;
  const firstSent = new Map(
    accepts.toReversed().map(({ sample, content }) => [content.ballot, sample.order]),
  );
  const fits = promises(reports).every(({ sample, content }) =>
    [...(content.reports?.values() ?? [])].every(
      (ballot) => isNone(ballot) || (firstSent.get(ballot) ?? Infinity) < sample.order,
    ),
  );
  // One ballot cannot describe the acceptances of many slots.
  const isPerSlot = reports.entries ?? prepare.slot ?? !accept.slot;
  if (!fits)
    omit(
      `promise.${reports.entries ? 'entries' : 'acceptedBallot'}`,
      `${String(reports.entries ?? reports.acceptedBallot)} has ballots that no accept request had`,
    );
  return fits && isPerSlot ? reports : {};
}
