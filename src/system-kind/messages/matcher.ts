/** Applies one mapping to messages, and notices the fields that none of them has. */

import { type Content, type Entry, emptyValue } from '#checkers/protocol/step';
import { memoized } from '#packages/core/memoized';
import { shorten } from '#reports/kit/text';
import { abridged } from '../events/patterns.ts';
import type { Problem } from '../events/problems.ts';
import { type FieldRole, indexRoles, type Mapped, rolesOf } from './mapping.ts';
import {
  addendsOf,
  checksumOf,
  descending,
  fieldsIn,
  integerOf,
  isWanted,
  keyedEntries,
  opened,
  scalarText,
  stepsOf,
  valueAt,
  withoutOffset,
} from './values.ts';

interface Field {
  /** Within the mapping. */
  readonly place: readonly string[];
  readonly path: string;
  readonly steps: readonly string[];
  readonly offset: number;
  readonly omittedValue: number;
  readonly mayBeOmitted: boolean;
  readonly isDescending: boolean;
  /** Any other field that every message omits is probably misspelt. */
  readonly mayStayZero: boolean;
  wasRead: boolean;
  /** Whether any message had it. */
  wasFound: boolean;
  /** Why the first attempt to read it failed. */
  failure: string | undefined;
}

interface Condition {
  readonly field: Field;
  readonly holds: (value: unknown) => boolean;
  readonly wanted: unknown;
}

const syntaxOf = memoized((path) => ({
  steps: stepsOf(path),
  offset: withoutOffset(path)[1],
  omittedValue: withoutOffset(path)[2],
  mayBeOmitted: withoutOffset(path.replace(descending, ''))[0].endsWith('?'),
  isDescending: descending.test(path),
}));

function fieldAt(path: string, mayStayZero: boolean, ...place: string[]): Field {
  const { steps, offset, omittedValue, mayBeOmitted, isDescending } = syntaxOf(path);
  return {
    place,
    path,
    steps,
    offset,
    omittedValue,
    mayBeOmitted,
    isDescending,
    mayStayZero,
    wasRead: false,
    wasFound: false,
    failure: undefined,
  };
}

/** The same shape for every mapping keeps the reads of these fields fast. */
const noFields: Readonly<Record<FieldRole, Field[] | undefined>> = {
  group: undefined,
  term: undefined,
  prevIndex: undefined,
  prevTerm: undefined,
  commit: undefined,
  followerCommit: undefined,
  index: undefined,
  lastIndex: undefined,
  lastTerm: undefined,
  acceptedBallot: undefined,
  entryBallot: undefined,
  entries: undefined,
  entryIndex: undefined,
  entryTerm: undefined,
  entryValue: undefined,
  ballot: undefined,
  slot: undefined,
  value: undefined,
};

const hexBytes = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** `toString(16)` is slow beyond 31 bits. */
const checksumText = (sum: number): string =>
  `#${hexBytes[sum >>> 24]}${hexBytes[(sum >>> 16) & 0xff]}${hexBytes[(sum >>> 8) & 0xff]}${hexBytes[sum & 0xff]}`;

/** The checksum of another value is seldom this small, and is then mistaken for a number. */
const plainValuesMax = 10_000;

/** These may be zero throughout a run with one election. */
const oftenZero: readonly FieldRole[] = [
  'group',
  'ballot',
  'lastIndex',
  'lastTerm',
  'followerCommit',
];

/** The order of a structure's fields says nothing about how ballots are compared. */
function identifierOf(value: unknown): string | undefined {
  if (!Array.isArray(value)) return scalarText(value);
  const parts = value.map((one) =>
    Array.isArray(one) ? one.map(scalarText).join(' ') : scalarText(one),
  );
  return parts.includes(undefined) ? undefined : `(${parts.join(', ')})`;
}

/** Ballots are ordered by their integers, so negating those reverses the order. */
const reversedOf = (value: unknown): string | undefined =>
  identifierOf(value)?.replace(/\d+/g, ' -$&').trim();

function listOf(value: unknown): readonly unknown[] | undefined {
  const list = opened(value) || [];
  if (Array.isArray(list)) return list;
  // Some implementations send one entry at a time.
  return scalarText(list) === undefined ? [list] : undefined;
}

function failureOf({ mayBeOmitted }: Field, root: unknown, value: unknown): string {
  const names = shorten([...fieldsIn(root).keys()].join(', '), 300) || 'none';
  const absence = mayBeOmitted
    ? 'every such message omitted, so it is misspelt or the test is too short'
    : 'no such message has';
  const what = value === undefined ? absence : 'has a value of the wrong type';
  return `which ${what}; there are: ${names}`;
}

export class Matcher {
  readonly mapped: Mapped;
  readonly #fields = { ...noFields };
  /** Those of the conditions, and then the others. */
  readonly #all: Field[];
  readonly #conditions: readonly Condition[];
  /** The last embedded message, which the paths of all fields may lead through. */
  #embedded: readonly [encoded: unknown, value: unknown] | undefined;
  /** A decoder may give one object for all copies of a broadcast. */
  #last: readonly [message: unknown, content: Content | undefined] | undefined;

  #hasSeenEntry = false;

  constructor(mapped: Mapped) {
    const { kind, mapping } = mapped;
    this.mapped = mapped;
    this.#conditions = Object.entries(mapping.when ?? {}).map(([path, wanted]) => ({
      field: fieldAt(path, true, 'when', path),
      holds: (value) => isWanted(value, wanted),
      wanted,
    }));
    this.#all = this.#conditions.map(({ field }) => field);
    for (const role of rolesOf(kind)) {
      const paths = mapping[role];
      const mayStayZero =
        oftenZero.includes(role) ||
        Array.isArray(paths) ||
        (kind === 'promise' && role !== 'slot') ||
        (kind === 'rejected' && role !== 'term');
      if (paths === undefined || (role === 'slot' && mapped.isSingleDecree)) continue;
      const parts =
        typeof paths !== 'string' ? paths : indexRoles.includes(role) ? addendsOf(paths) : [paths];
      const fields = parts.map((one) => fieldAt(one, mayStayZero, role));
      this.#fields[role === 'group' && mapped.isSingleDecree ? 'slot' : role] = fields;
      this.#all.push(...fields);
    }
  }

  /** Undefined unless the conditions hold, and the message has every field that identifies it. */
  match(message: unknown): Content | undefined {
    if (!this.#last || this.#last[0] !== message) this.#last = [message, this.#contentOf(message)];
    return this.#last[1];
  }

  #contentOf(message: unknown): Content | undefined {
    for (const { field, holds } of this.#conditions)
      if (!this.#read(field, message, holds)) return undefined;
    const fields = this.#fields;
    const group = this.#identifier(fields.group, message);
    const ballot = this.#identifier(fields.term ?? fields.ballot, message);
    const slot = this.#identifier(fields.slot, message);
    if (group === null || ballot === null || slot === null) return undefined;
    const value = this.#checksum(fields.value, message);
    if (this.mapped.kind === 'promise')
      return { group, ballot, slot, reports: this.#reports(message) };
    const followerCommit = this.#integer(fields.followerCommit, message);
    const commit = this.#integer(fields.commit, message) ?? followerCommit;
    const { entries, prevIndex, prevTerm, lastIndex, lastTerm, gap }: Partial<Content> =
      this.mapped.kind === 'appendEntries' ? this.#appended(message) : this.#position(message);
    return {
      group,
      ballot,
      slot,
      value,
      commit,
      followerCommit,
      entries,
      prevIndex,
      prevTerm,
      lastIndex,
      lastTerm,
      gap,
    };
  }

  /** Whether the conditions hold that are not Boolean, and so tell the type of a message. */
  hasTags(message: unknown): boolean {
    return this.#conditions.every(
      ({ field: { steps }, holds, wanted }) =>
        typeof wanted === 'boolean' || holds(valueAt(message, steps, this.#open)),
    );
  }

  /** Whether the message has those, and denies a Boolean condition. */
  isRefusal(message: unknown): boolean {
    const isDenied = this.#conditions.some(({ field: { steps }, holds }) => {
      const value = valueAt(message, steps, this.#open);
      return value !== undefined && !holds(value);
    });
    return isDenied && this.hasTags(message);
  }

  /** The fields that were looked for, and never found. */
  problems(): Problem[] {
    const { prevIndex = [], prevTerm = [], commit = [], entries } = this.#fields;
    // While the log is empty, there is no position that these could state.
    const positions = entries && !this.#hasSeenEntry ? [...prevIndex, ...prevTerm, ...commit] : [];
    return this.#all
      .filter(({ wasRead, failure }) => !wasRead && failure !== undefined)
      .filter((field) => !(field.mayBeOmitted && positions.includes(field)))
      .map(({ place, path, failure }) => [
        [...this.mapped.path, ...place],
        `names the field ${path}, ${failure}`,
      ]);
  }

  #appended(
    message: unknown,
  ): Pick<Content, 'entries' | 'prevIndex' | 'prevTerm' | 'lastIndex' | 'gap'> {
    const { prevIndex, prevTerm, entries, entryIndex, entryTerm, entryValue } = this.#fields;
    const found: Entry[] = [];
    // Zero and below stand for no entry, or for a field that was not set.
    const add = (index = -1, term = 0, value?: string): void => {
      if (term > 0 && index >= (value === undefined ? 1 : 0)) found.push({ index, term, value });
    };
    let before = this.#integer(prevIndex, message);
    let last = before;
    let gap: Content['gap'];
    const termBefore = this.#integer(prevTerm, message);
    add(before, termBefore);
    for (const entry of this.#read(entries?.[0], message, listOf) ?? []) {
      const previous = last;
      this.#hasSeenEntry = true;
      if (entryIndex) last = this.#integer(entryIndex, entry);
      else if (last !== undefined) last += 1;
      if (previous !== undefined && last !== undefined && last !== previous + 1)
        gap ??= [previous, last];
      if (last !== undefined) before ??= last - 1;
      add(last, this.#integer(entryTerm, entry), this.#checksum(entryValue, entry));
    }
    return { entries: found, prevIndex: before, prevTerm: termBefore, lastIndex: last, gap };
  }

  /** A misspelt field with `?` must not state an empty log, so it counts once a message had it. */
  #stated(fields: readonly Field[] | undefined, message: unknown): number | undefined {
    const value = this.#integer(fields, message);
    return fields?.every(({ wasFound }) => wasFound) ? value : undefined;
  }

  #position(message: unknown): Pick<Content, 'entries' | 'prevIndex' | 'lastIndex' | 'lastTerm'> {
    const fields = this.#fields;
    const prevIndex = this.#stated(fields.prevIndex, message);
    const lastIndex = this.#stated(fields.index ?? fields.lastIndex, message);
    const lastTerm = this.#stated(fields.lastTerm, message);
    const isEntry = this.mapped.kind === 'installSnapshot' && lastIndex && lastTerm;
    const entries = isEntry ? [{ index: lastIndex, term: lastTerm, value: undefined }] : [];
    return { entries, prevIndex, lastIndex, lastTerm };
  }

  /** `acceptedBallot` has the empty key, since a response may inherit its slot. */
  #reports(message: unknown): Content['reports'] {
    const { acceptedBallot, entries, entryIndex, entryBallot } = this.#fields;
    const reports = new Map<string, string>();
    if (acceptedBallot) reports.set('', this.#identifier(acceptedBallot, message) ?? '');
    const itemsOf = (value: unknown): readonly unknown[] | undefined =>
      keyedEntries(value) ?? listOf(value);
    for (const entry of this.#read(entries?.[0], message, itemsOf) ?? []) {
      const slot = this.#identifier(entryIndex, entry);
      const ballot = this.#identifier(entryBallot, entry);
      if (slot && ballot) reports.set(slot, ballot);
    }
    const needed = acceptedBallot
      ? [acceptedBallot]
      : reports.size > 0
        ? [entryIndex, entryBallot]
        : [entries];
    return needed.every((one) => one?.some(({ wasFound }) => wasFound)) ? reports : undefined;
  }

  #integer(fields: readonly Field[] | undefined, root: unknown): number | undefined {
    if (fields === undefined) return undefined;
    let sum = 0;
    for (const field of fields)
      sum += (this.#read(field, root, integerOf) ?? Number.NaN) + field.offset;
    return Number.isNaN(sum) ? undefined : sum;
  }

  /** Undefined if it is not mapped, and null if the message lacks it. */
  #identifier(fields: readonly Field[] | undefined, root: unknown): string | undefined | null {
    if (fields === undefined) return undefined;
    const textOf = (field: Field): string | undefined =>
      this.#read(field, root, field.isDescending ? reversedOf : identifierOf);
    const text =
      fields.length === 1 ? textOf(fields[0] as Field) : identifierOf(fields.map(textOf));
    return text === undefined ? null : abridged(text);
  }

  #checksum(fields: readonly Field[] | undefined, root: unknown): string | undefined {
    const parts = fields?.map((field) => this.#read(field, root, checksumOf));
    if (parts === undefined || parts.every((part) => part === undefined)) return undefined;
    if (parts.every((part) => !part)) return emptyValue;
    // The checksum of a natural number is that number, which readers should recognize.
    if (parts.length === 1 && Number(parts[0]) < plainValuesMax) return String(parts[0]);
    return checksumText(checksumOf(parts));
  }

  #read<T>(field: Field | undefined, root: unknown, convert: (value: unknown) => T): T | undefined {
    if (field === undefined) return undefined;
    const found = valueAt(root, field.steps, this.#open);
    field.wasFound ||= found !== undefined;
    const value = field.mayBeOmitted ? (found ?? field.omittedValue) : found;
    const converted = value === undefined ? undefined : convert(value);
    if (converted !== undefined && (found !== undefined || field.mayStayZero)) field.wasRead = true;
    else if (!field.wasRead) field.failure ??= failureOf(field, root, found);
    return converted;
  }

  readonly #open = (value: unknown): unknown => {
    if (typeof value !== 'string' && !(value instanceof Uint8Array)) return value;
    if (this.#embedded?.[0] !== value) this.#embedded = [value, opened(value)];
    return this.#embedded[1];
  };
}
