/** The usual names of Paxos's messages and fields, and the parts of a ballot. */

import type { MessageMapping } from '../../../../system-kind/messages/mapping.ts';
import { fieldsIn, scalarText } from '../../../../system-kind/messages/values.ts';
import { isFixedBy, textAt, valuesAt } from '../columns.ts';
import {
  type Fields,
  fieldNamed,
  isBoolean,
  isNumeric,
  isScalar,
  isStructure,
  type MessageType,
  marked,
  normalized,
  preferred,
  type Sample,
} from '../samples.ts';

/** The field of a ballot, or the fields of its parts. */
export type Paths = MessageMapping['ballot'];

/** Patterns for the usual `normalized` names of each Paxos field, the most likely first. */
export const names = {
  ballot: [
    /^(ballot|bal|b)(number|num|no|id)?$/,
    /^(proposal|propose|prop|p)(number|num|no|id|n)$/,
    /^(n|round|c?rnd|view|epoch|term|proposal)(number|num|no|id)?$/,
    /^promised?(ballot|id|n)?$/,
    /^(number|num)$/,
  ],
  acceptedBallot: [
    /^(last|highest|max|prev|previous|prior)?(accept(ed)?|acc|voted?)(ballot|bal|b|n|proposal|prop|round|rnd|seq|number|num|id)(number|num|no|id)?$/,
    /^(na|naccept(ed)?|[av](bal|ballot|rnd|round)|maxvbal)$/,
  ],
  reports: [/accepted|^(pvalues|entries|log|votes|slots|instances)$/],
  slot: [
    /^(log)?(slot|instance|inst|index|idx|position|pos)(number|num|no|id|index|idx)?$/,
    /^(log|entry)(id|number|num|no)$/,
    /^(seq|sequence|ver|version|round|depth|decree)(number|num|no|id)?$/,
  ],
  round:
    /^(n|num|number|round|rnd|seq|sequence|counter|count|ballot|proposal|epoch|term|time|timestamp)(number|num|no|id)?$/,
  owner: /^(p|node|proposer|server|leader|replica|process|peer|u)?(id)?$/,
  prepare: /prepare|(p|phase)1a?$|^1a$/,
  promise: /promise|prepared|(^|p|phase)1b/,
  accept: /accept(?!or)|(p|phase)2a?$|^2a$/,
  accepted: /accepted|(^|p|phase)2b/,
  decide: /deci(de|sion)|commit|chosen|learn(?!er)|success/,
};

/** Returns the field that has the name of a ballot. It may be a structure. */
export function namedBallot(
  fields: readonly Fields[],
  patterns = names.ballot,
): string | undefined {
  const fits = (value: unknown): boolean =>
    isStructure(value) || [value].flat().some((one) => /\d/.test(scalarText(one) ?? ''));
  return fieldNamed(fields, patterns, fits);
}

/** Whether a field is the number in its sender's name, give or take a constant. */
const isNodeNumber = (samples: readonly Sample[], path: string): boolean =>
  new Set(samples.map((one) => Number(textAt(one, path)) - Number(/\d+/.exec(one.message.from))))
    .size === 1;

/**
 * Returns the paths within the ballot of these prepares: its counters, and then its tie-breaker.
 * Empty if the field can be compared as it is, and undefined if it has no round.
 */
export function partsOfBallot(samples: readonly Sample[], field: string): string[] | undefined {
  const path = field.replace(/\?$/, '');
  const values = samples.map(({ fields }) => fields.get(path) ?? 0);
  if (values.every(isScalar)) return [];
  const scalars = new Map(
    values
      .flatMap((one) => [...fieldsIn(one)])
      .filter(([, one]) => isScalar(one) && !isBoolean(one)),
  );
  const all = [...scalars.keys()];
  const isCounter = (part: string): boolean => !isFixedBy('from', samples, `${path}.${part}`);
  const hasName = (name: RegExp) => (part: string) =>
    name.test(normalized(part.split('.')[0] ?? ''));
  const numbers = all.filter((part) => isNumeric(scalars.get(part)));
  const round =
    numbers.find(hasName(names.round)) ??
    preferred(
      numbers,
      isCounter,
      (part) => !hasName(names.owner)(part),
      (part) => !isNodeNumber(samples, `${path}.${part}`),
      (part) => part === '0',
    );
  if (round === undefined) return undefined;
  // A structure such as `proposal` may also hold a slot or a value, which vary like a counter.
  const counters = values.some(Array.isArray)
    ? numbers.filter((part) => part === round || isCounter(part))
    : [round];
  const fixed = all.filter((part) => part !== round && !isCounter(part));
  const distinct = fixed.filter((part) => valuesAt(samples, `${path}.${part}`).size > 1);
  const isOwner = hasName(names.owner);
  const owner = [
    distinct.filter(isOwner),
    distinct,
    fixed.filter(isOwner),
    all.length === 2 || round === '0' ? fixed : [],
  ].find(({ length }) => length > 0);
  return [...counters, ...(owner ?? [])];
}

/** Returns the paths of a ballot's parts within a field, with `?` where some messages omit one. */
export function ballotAt(
  fields: readonly Fields[],
  field: string | undefined,
  parts: readonly string[],
): Paths {
  if (field === undefined || parts.length === 0) return field;
  const path = field.replace(/\?$/, '');
  // A part such as `pid` may itself have the name of a ballot.
  const own = parts.find((part) => /\D/.test(part) && path.endsWith(`.${part}`));
  const isPart = own !== undefined && fields.every((one) => !isStructure(one.get(path)));
  const whole = isPart ? path.slice(0, -own.length - 1) : path;
  return parts.map((part) => marked(fields, `${whole}.${part}`) as string);
}

/** The field that holds a type's ballot, which may be a structure. */
export const ballotFieldOf = ({ layout, fields }: MessageType): string | undefined =>
  layout ? (layout.ballot as string | undefined) : namedBallot(fields);

/** Whether a field is one of these, contains one, or lies within one. */
export const overlaps = (path: string, taken: Paths): boolean =>
  [taken ?? []]
    .flat()
    .map((one) => `${one.replace(/\?$/, '')}.`)
    .some((one) => one.startsWith(`${path}.`) || path.startsWith(one));
