/** Guesses the fields of AppendEntries that describe the leader's log. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { integerOf } from '../../../system-kind/messages/values.ts';
import { determines, fractionOf, textAt } from './columns.ts';
import type { NoteField } from './matches.ts';
import {
  commandIn,
  entriesIn,
  type Fields,
  fieldNamed,
  isBoolean,
  isList,
  isNumeric,
  isStructure,
  type MessageType,
  marked,
  normalized,
  pathsIn,
  preferred,
  type Sample,
  sole,
  valueIn,
} from './samples.ts';

/** Matches the `normalized` names that implementations give to Raft's `prevLogIndex`. */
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

/** Returns the integer in a field, or `absent` if it has none. */
export const numberIn = (fields: Fields, path: string | undefined, absent = 0): number =>
  integerOf(valueIn(fields, path)) ?? absent;

/** Appends `+ 1` or `- 1` to a mapping's path, by the sign of `offset`, unless that is 0. */
export const shifted = (path: string, offset: number): string =>
  offset === 0 ? path : `${path} ${offset < 0 ? '-' : '+'} 1`;

/**
 * With `isMinusOne`, gives an optional path the default -1. In a log that starts at 0, an omitted
 * index may stand for -1.
 */
export const withAbsence = (path: string, isMinusOne: boolean): string =>
  isMinusOne ? path.replace(/\?$/, ' ?? -1') : path;

/** The field that often equals the leader's term, and never exceeds it. */
export function termOfEntries(
  all: readonly Fields[],
  entries: string,
  term: string,
): string | undefined {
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

/** Returns the field that holds the entries. */
export function listIn(fields: readonly Fields[], term: string): string | undefined {
  const lists = pathsIn(fields, isList).filter((path) => !term.startsWith(`${path}.`));
  return (
    fieldNamed(fields, names.entries, (value) => isList(value) || isStructure(value)) ??
    marked(
      fields,
      preferred(lists, (path) => !lists.some((one) => path.startsWith(`${one}.`))),
    )
  );
}

/** An append that has entries. */
interface Batch {
  readonly sample: Sample;
  readonly length: number;
  /** The index in its first entry, or 0. */
  readonly ownIndex: number;
}

const batchesIn = (
  samples: readonly Sample[],
  entries: string,
  entryIndex: string | undefined,
): Batch[] =>
  samples.flatMap((sample) => {
    const [first] = entriesIn(sample.fields, entries);
    const { length } = [valueIn(sample.fields, entries)].flat();
    return first ? { sample, length, ownIndex: numberIn(first, entryIndex) } : [];
  });

/** Whether a field is the index before the entries: it begins at 0 or -1, and counts them. */
function countsEntries(
  batches: readonly Batch[],
  path: string,
  term: string,
  entries: string,
): boolean {
  const indexOf = ({ sample }: Batch): number => numberIn(sample.fields, path);
  if (batches.some(({ ownIndex }) => ownIndex > 0))
    return batches.every((one) => indexOf(one) + 1 === one.ownIndex);
  const placeOf = (one: Batch, offset = 0): string =>
    `${textAt(one.sample, term)} ${indexOf(one) + offset}`;
  const ends = new Set(batches.map((one) => placeOf(one, one.length)));
  return (
    batches.some((one) => indexOf(one) <= 0) &&
    fractionOf(batches, (one) => ends.has(placeOf(one))) > 1 / 3 &&
    // The commit index also counts entries, but not those that a lagging follower is sent.
    determines(
      batches,
      (one) => placeOf(one),
      ({ sample }) => textAt(sample, entries.replace(/\??$/, '.0')),
    )
  );
}

/** The indexes of a batch's first and last entry. */
interface Span {
  readonly sample: Sample;
  readonly first: number;
  readonly last: number;
}

/** Returns the appends whose commit index covers their last entry, which was never sent before. */
function prematureCommits(spans: readonly Span[], commit: string, offset: number): Sample[] {
  let highest = 0;
  return spans.flatMap(({ sample, last }) => {
    const isNew = last > highest;
    highest = Math.max(highest, last);
    return isNew && numberIn(sample.fields, commit) + offset >= last ? sample : [];
  });
}

/**
 * Whether a field behaves like a commit index: it often reaches the previous entry, but no new one.
 */
function trailsEntries(spans: readonly Span[], path: string): boolean {
  const reached = spans.filter(({ sample, first }) => numberIn(sample.fields, path) === first - 1);
  const countOf = (all: readonly Span[]): number => new Set(all.map(({ first }) => first)).size;
  return (
    countOf(reached) > Math.max(3, countOf(spans) / 4) &&
    prematureCommits(spans, path, 0).length === 0
  );
}

/** Returns the commit index with its offset. */
function checkedCommit(
  { fields }: MessageType,
  spans: readonly Span[],
  commit: string,
  note: NoteField,
): string | undefined {
  // In a log that starts at 0, it may count the committed entries.
  const startsAtZero = spans.some(({ first }) => first === 0);
  const offset = (startsAtZero ? [0, -1] : [0]).find(
    (one) => prematureCommits(spans, commit, one).length === 0,
  );
  if (offset !== undefined) return shifted(commit, offset);
  // A field that was once below the first index cannot be the next index to commit.
  const isMapped = fields.some((one) => numberIn(one, commit) < (startsAtZero ? 0 : 1));
  // The first leader may have committed entries alone, before the other nodes joined.
  const sample = prematureCommits(spans, commit, 0).find((one) => one !== spans[0]?.sample);
  note(
    'appendEntries.commit',
    `${commit} covers entries when they are first sent`,
    sample && { samples: [sample], isMapped },
  );
  return sample && isMapped ? commit : undefined;
}

/** Whether the previous index precedes the first entry's own index, in most appends. */
function precedesEntries(
  batches: readonly Batch[],
  prevIndex: string,
  absent: number,
  note: NoteField,
): boolean {
  const gaps = batches.map(
    ({ sample, ownIndex }) => ownIndex - numberIn(sample.fields, prevIndex, absent),
  );
  const sample = batches.find((_, i) => gaps[i] !== 1)?.sample;
  if (sample === undefined) return true;
  const isMapped =
    prevIndexName.test(normalized(prevIndex.split('.').at(-1) ?? '')) &&
    fractionOf(gaps, (gap) => gap === 1) > 0.5;
  note('appendEntries.prevIndex', `${prevIndex} is not the index before the first entry`, {
    samples: [sample],
    isMapped,
  });
  return isMapped;
}

/**
 * Guesses the fields of an append that describe its entries and their position. Empty if it has no
 * entries.
 */
export function logIn(type: MessageType, term: string, note: NoteField): MessageMapping {
  const { fields, samples } = type;
  const entries = listIn(fields, term);
  if (entries === undefined) return {};
  const items = fields.flatMap((one) => entriesIn(one, entries));
  const entryIndex = fieldNamed(items, names.entryIndex);
  const entryTerm = fieldNamed(items, names.entryTerm) ?? termOfEntries(fields, entries, term);
  const batches = batchesIn(samples, entries, entryIndex);
  const isOuter = (value: unknown, path: string): boolean =>
    isNumeric(value) && !path.startsWith(entries.replace(/\??$/, '.'));
  const unnamed = (
    taken: string | undefined,
    fits: (path: string) => boolean,
  ): string | undefined =>
    sole(
      pathsIn(fields, isOuter)
        .map((path) => marked(fields, path) as string)
        .filter((path) => path !== term && path !== taken && fits(path)),
    );
  const namedCommit = fieldNamed(fields, names.commit);
  const prevIndex =
    fieldNamed(fields, names.prevIndex, isOuter) ??
    unnamed(namedCommit, (path) => countsEntries(batches, path, term, entries));
  const absent = omitsMinusOne(fields, entries, prevIndex, entryIndex) ? -1 : 0;
  const hasOwn = batches.some(({ ownIndex }) => ownIndex > 0);
  const follows =
    prevIndex !== undefined && (!hasOwn || precedesEntries(batches, prevIndex, absent, note));
  if (entryTerm === undefined || !(follows || hasOwn)) {
    const what = entryTerm ? 'index, or the previous index,' : 'term';
    note(
      'appendEntries.entries',
      `no field was recognized as the ${what} of the items of ${entries}`,
    );
    return {};
  }
  const spans = batches.map(({ sample, ownIndex, length }) => {
    const first = hasOwn ? ownIndex : numberIn(sample.fields, prevIndex, absent) + 1;
    return { sample, first, last: first + length - 1 };
  });
  const commit = namedCommit ?? unnamed(prevIndex, (path) => trailsEntries(spans, path));
  return {
    ...(follows && {
      prevIndex: withAbsence(prevIndex, absent < 0),
      prevTerm:
        prevTermIn(fields, prevIndex, term) ??
        prevTermByValue(fields, { term, prevIndex, entries, entryTerm }),
    }),
    commit: commit && checkedCommit(type, spans, commit, note),
    entries,
    ...(hasOwn && { entryIndex }),
    entryTerm,
    entryValue: contentOf(items, [entryTerm, entryIndex]),
  };
}
