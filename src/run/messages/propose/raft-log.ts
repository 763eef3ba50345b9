/** Guesses the fields of AppendEntries that describe the leader's log. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { integerOf } from '../../../system-kind/messages/values.ts';
import type { NoteOmission } from './matches.ts';
import {
  commandIn,
  entriesIn,
  type Fields,
  fieldNamed,
  isBoolean,
  isList,
  isNumeric,
  isStructure,
  marked,
  pathsIn,
  sole,
  valueIn,
} from './samples.ts';

export const prevIndexName =
  /^(leaders?)?(prev|previous|prior|preceding|pre|prefix|after|base)(log)?(entry)?(id|identifier)?(index|idx|ind|i|len|length|pos|position)$|^pli$/;

const names = {
  prevIndex: [prevIndexName, /^prev(ious)?(log)?(entry)?$/, /^(last)?(log)?(index|idx)$/],
  prevTerm: [
    /^(leaders?)?(prev|previous|prior|preceding|pre|prefix|after|base)(log)?(entry)?(id|identifier)?(term|epoch|t)$|^plt$/,
    /^(last|log|lastlog)term$/,
  ],
  commit: [
    /^(leaders?|ldr|last)?commit(t?ed)?(log)?(index|idx|ind|len|length|id|pos|upto)?$/,
    /^(lci?|ci)$/,
  ],
  entries: [/entries$|^(suffix|logs?|ents|(log)?entry)$/],
  entryIndex: [/^(log|entry)?(index|idx)$/],
  entryTerm: [/^(log|entry)?(term|epoch)(id|number|num|no)?$/],
};

export const numberIn = (fields: Fields, path: string | undefined, absent = 0): number =>
  integerOf(valueIn(fields, path)) ?? absent;

export const shifted = (path: string, offset: number): string =>
  offset === 0 ? path : `${path} ${offset < 0 ? '-' : '+'} 1`;

/** In a log that starts at 0, an omitted index may stand for -1. */
export const withAbsence = (path: string, isMinusOne: boolean): string =>
  isMinusOne ? path.replace(/\?$/, ' ?? -1') : path;

/** The field that often equals the leader's term, and never exceeds it. */
function termOfEntries(all: readonly Fields[], entries: string, term: string): string | undefined {
  const sent = all.flatMap((one) =>
    entriesIn(one, entries).map((entry) => ({ entry, term: numberIn(one, term) })),
  );
  const paths = pathsIn(
    sent.map(({ entry }) => entry),
    isNumeric,
  ).filter((path) => {
    const ages = sent.map((one) => one.term - numberIn(one.entry, path));
    return ages.every((age) => age >= 0) && 4 * ages.filter(Boolean).length < 3 * ages.length;
  });
  // Within one term, a constant may behave like that.
  const followsTerm = (path: string): boolean =>
    new Set(sent.flatMap((one) => (numberIn(one.entry, path) === one.term ? one.term : []))).size >
    1;
  return sole(
    paths.filter((path) => path === term || /^(\d|t)$|term/i.test(path) || followsTerm(path)),
  );
}

/** An entry's command, or else its only text or structure. Numbers may be mere bookkeeping. */
function contentOf(
  items: readonly Fields[],
  taken: readonly (string | undefined)[],
): string | string[] | undefined {
  const isContent = (value: unknown, path: string): boolean =>
    !/\.|stat(e|us)|time|ack/i.test(path) &&
    !taken.some((one) => one?.startsWith(`${path}.`)) &&
    value !== null &&
    !isNumeric(value) &&
    !isBoolean(value);
  return (
    commandIn(items, (path) => taken.includes(path)) ??
    marked(items, sole(pathsIn(items, isContent)))
  );
}

/** If an entry seems committed when it is first sent, the commit index counts from another base. */
function isAligned(sent: readonly { index: number; commit: number }[], offset: number): boolean {
  let highest = 0;
  return sent.every(({ index, commit }) => {
    const isNew = index > highest;
    highest = Math.max(highest, index);
    return !isNew || commit + offset < index;
  });
}

/** Beside an explicit 0, or before an entry of index 0, an omitted index stands for -1. */
function omitsMinusOne(
  all: readonly Fields[],
  entries: string,
  prevIndex?: string,
  entryIndex?: string,
): boolean {
  const hasZero = all.some((one) => integerOf(valueIn(one, prevIndex)) === 0);
  return all.some((one) => {
    const [first, second] = isNumeric(valueIn(one, prevIndex)) ? [] : entriesIn(one, entries);
    // A first entry of index 0 may also be one whose index is never set.
    return first && (hasZero || (second && numberIn(second, entryIndex) === 1));
  });
}

/** A nested index has its term beside it. */
function prevTermIn(all: readonly Fields[], prevIndex: string, term: string): string | undefined {
  const parent = prevIndex.replace(/[^.]*$/, '');
  const isBeside = (value: unknown, path: string): boolean =>
    isNumeric(value) && path.startsWith(parent) && !term.startsWith(parent);
  return fieldNamed(all, names.prevTerm) ?? fieldNamed(all, names.entryTerm, isBeside);
}

/** The field that always has the term of the entry at the previous index, of several terms. */
function prevTermByValue(
  all: readonly Fields[],
  {
    term,
    prevIndex,
    entries,
    entryTerm,
  }: Readonly<Record<'term' | 'prevIndex' | 'entries' | 'entryTerm', string>>,
): string | undefined {
  const terms = new Map<string, number>();
  const known = all.flatMap((one) => {
    const keyOf = (offset: number): string =>
      `${numberIn(one, term)} ${numberIn(one, prevIndex, -9) + offset}`;
    for (const [i, entry] of entriesIn(one, entries).entries())
      terms.set(keyOf(i + 1), numberIn(entry, entryTerm));
    const expected = terms.get(keyOf(0));
    return expected === undefined ? [] : { one, expected };
  });
  // The leader's own term differs from it in the first append after an election.
  const fits = (path: string): boolean =>
    known.every(({ one, expected }) => numberIn(one, path) === expected) &&
    all.some((one) => numberIn(one, path) !== numberIn(one, term));
  const parent = prevIndex.replace(/[^.]*$/, '');
  const paths = pathsIn(all, isNumeric).filter((path) => path.startsWith(parent) && fits(path));
  return new Set(known.map(({ expected }) => expected)).size > 1
    ? marked(all, sole(paths))
    : undefined;
}

export function logIn(fields: readonly Fields[], term: string, omit: NoteOmission): MessageMapping {
  const entries =
    fieldNamed(fields, names.entries, (value) => isList(value) || isStructure(value)) ??
    marked(fields, sole(pathsIn(fields, isList)));
  if (entries === undefined) return {};
  const items = fields.flatMap((one) => entriesIn(one, entries));
  const prevIndex = fieldNamed(
    fields,
    names.prevIndex,
    (value, path) => isNumeric(value) && !path.startsWith(entries.replace(/\??$/, '.')),
  );
  const entryIndex = fieldNamed(items, names.entryIndex);
  const entryTerm = fieldNamed(items, names.entryTerm) ?? termOfEntries(fields, entries, term);
  const commit = fieldNamed(fields, names.commit);
  const isMinusOne = omitsMinusOne(fields, entries, prevIndex, entryIndex);
  const batches = fields.flatMap((one) =>
    entriesIn(one, entries)
      .slice(0, 1)
      .map((entry) => ({
        counted: numberIn(one, prevIndex, isMinusOne ? -1 : 0) + 1,
        own: numberIn(entry, entryIndex),
        length: [valueIn(one, entries)].flat().length,
        commit: numberIn(one, commit),
      })),
  );
  const hasOwn = batches.some(({ own }) => own > 0);
  const follows =
    prevIndex !== undefined && (!hasOwn || batches.every(({ counted, own }) => counted === own));
  if (entryTerm === undefined || !(follows || hasOwn)) {
    omit(
      'appendEntries.entries',
      `no field was recognized as the ${entryTerm ? 'index, or the previous index,' : 'term'} of the items of ${entries}`,
    );
    return {};
  }
  if (prevIndex && !follows)
    omit('appendEntries.prevIndex', `${prevIndex} is not the index before the first entry`);
  const lasts = batches.map((one) => ({
    ...one,
    index: (follows ? one.counted : one.own) + one.length - 1,
  }));
  // In a log that starts at 0, it may count the committed entries.
  const startsAtZero = follows && batches.some(({ counted }) => counted === 0);
  const offset = (startsAtZero ? [0, -1] : [0]).find((one) => isAligned(lasts, one));
  if (commit && offset === undefined)
    omit('appendEntries.commit', `${commit} covers entries when they are first sent`);
  return {
    ...(follows && {
      prevIndex: withAbsence(prevIndex, isMinusOne),
      prevTerm:
        prevTermIn(fields, prevIndex, term) ??
        prevTermByValue(fields, { term, prevIndex, entries, entryTerm }),
    }),
    ...(commit && offset !== undefined && { commit: shifted(commit, offset) }),
    entries,
    ...(hasOwn && { entryIndex }),
    entryTerm,
    entryValue: contentOf(items, [entryTerm, entryIndex]),
  };
}
