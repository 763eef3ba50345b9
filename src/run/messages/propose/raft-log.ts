/** Guesses the fields of AppendEntries that describe the leader's log. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { fieldsIn, integerOf } from '../../../system-kind/messages/values.ts';
import {
  commandIn,
  type Fields,
  fieldNamed,
  isBoolean,
  isNumeric,
  isStructure,
  marked,
  pathsIn,
  sole,
  valueIn,
} from './samples.ts';

export const prevIndexName =
  /^(leaders?)?(prev|previous|prior|preceding|pre|prefix|after|base)(log)?(entry|id)?(index|idx|ind|i|len|length|pos|position)$|^pli$/;

const names = {
  prevIndex: [prevIndexName, /^(last)?(log)?(index|idx)$/],
  prevTerm: [
    /^(leaders?)?(prev|previous|prior|preceding|pre|prefix|after|base)(log)?(entry|id)?(term|epoch|t)$|^plt$/,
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

const entriesIn = (fields: Fields, path: string | undefined): Fields[] =>
  [valueIn(fields, path) ?? []].flat().slice(0, 8).map(fieldsIn);

const isList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;

const numberIn = (fields: Fields, path: string | undefined): number =>
  integerOf(valueIn(fields, path)) ?? 0;

/** The field that mostly equals the leader's term, and never exceeds it. */
function termOfEntries(all: readonly Fields[], entries: string, term: string): string | undefined {
  const sent = all.flatMap((one) =>
    entriesIn(one, entries).map((entry) => ({ entry, term: numberIn(one, term) })),
  );
  const paths = pathsIn(
    sent.map(({ entry }) => entry),
    isNumeric,
  ).filter((path) => {
    const ages = sent.map((one) => one.term - numberIn(one.entry, path));
    return ages.every((age) => age >= 0) && 2 * ages.filter(Boolean).length < ages.length;
  });
  // In the first term, any constant 1 behaves like that.
  return sole(paths.filter((path) => path === term || /^(\d|t)$|term/i.test(path)));
}

/** An entry's only text or structure. Numbers and flags may be a replica's own bookkeeping. */
function contentOf(
  items: readonly Fields[],
  taken: readonly (string | undefined)[],
): string | undefined {
  const isContent = (value: unknown, path: string): boolean =>
    !/\.|stat(e|us)|time|ack/i.test(path) &&
    !taken.some((one) => one?.startsWith(`${path}.`)) &&
    value !== null &&
    !isNumeric(value) &&
    !isBoolean(value);
  return marked(items, sole(pathsIn(items, isContent)));
}

/** If an entry seems committed when it is first sent, the commit index counts from another base. */
function isAligned(sent: readonly { index: number; commit: number }[]): boolean {
  let highest = 0;
  return sent.every(({ index, commit }) => {
    const isNew = index > highest;
    highest = Math.max(highest, index);
    return !isNew || commit < index;
  });
}

export function logIn(fields: readonly Fields[], term: string): MessageMapping {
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
  const batches = fields.flatMap((one) =>
    entriesIn(one, entries)
      .slice(0, 1)
      .map((entry) => ({
        counted: numberIn(one, prevIndex) + 1,
        own: numberIn(entry, entryIndex),
        length: [valueIn(one, entries)].flat().length,
        commit: numberIn(one, commit),
      })),
  );
  const hasOwn = batches.some(({ own }) => own > 0);
  // Beside an explicit 0, an omitted index stands for -1.
  const isAmbiguous =
    prevIndex?.endsWith('?') &&
    fields.some((one) => valueIn(one, prevIndex) === 0) &&
    fields.some((one) => entriesIn(one, entries).length > 0 && !isNumeric(valueIn(one, prevIndex)));
  const follows =
    prevIndex !== undefined &&
    (hasOwn ? batches.every(({ counted, own }) => counted === own) : !isAmbiguous);
  if (entryTerm === undefined || !(follows || hasOwn)) return {};
  const lasts = batches.map((one) => ({
    ...one,
    index: (follows ? one.counted : one.own) + one.length - 1,
  }));
  return {
    ...(follows && { prevIndex, prevTerm: fieldNamed(fields, names.prevTerm) }),
    ...(isAligned(lasts) && { commit }),
    entries,
    ...(hasOwn && { entryIndex }),
    entryTerm,
    entryValue:
      commandIn(items, (path) => path === entryTerm || path === entryIndex) ??
      contentOf(items, [entryTerm, entryIndex]),
  };
}
