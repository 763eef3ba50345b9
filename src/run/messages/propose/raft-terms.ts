/** Finds the term of Raft's messages, by its name or by its values. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import {
  dataPathsIn,
  hasOneSenderPerValue,
  isEchoed,
  repetitionOf,
  type Source,
  valuesAt,
  variesOnLinks,
} from './columns.ts';
import { listIn, termOfEntries } from './raft-log.ts';
import { fieldNamed, isNumeric, type MessageType, preferred } from './samples.ts';

const termNames = [
  /^(current|curr?|candidates?|leaders?|sender|voter|follower|my|c)?(term|epoch)(id|number|num|no)?$/,
  /^(?!.*(last|prev?|log|snap|commit|conflict|entry|after|base)).{2,}term$/,
  /^(t|tm|trm|gen|generation)$/,
];

/** Under an abbreviated name, a larger number is probably a time. */
const termMax = 10_000;

/** Guesses the field with the sender's term; for openraft, also that with the leader's ID. */
export function termIn({ fields, selector, layout }: MessageType): MessageMapping['term'] {
  if (layout) return layout.term;
  const isOwn = (value: unknown, path: string): boolean =>
    isNumeric(value) &&
    (Number(value) < termMax || /term|epoch/i.test(path)) &&
    selector.when?.[path] === undefined &&
    !/(last|prev|after)[^.]*\./i.test(path);
  const term = fieldNamed(fields, termNames, isOwn)?.replace(/\?$/, '');
  if (!term?.endsWith('leader_id.term')) return term;
  // In openraft, a term may have several leaders, in the order of their IDs.
  const owner = term.replace(/term$/, 'node_id');
  return fields.some((one) => one.has(owner)) ? [term, owner] : term;
}

/** Most terms of a cut-off candidate have no leader. */
const minLedFraction = 0.15;

/** Returns the fields of a type that have one sender per value, and bound the terms of entries. */
function leaderTermsIn(type: MessageType): Source[] {
  const { samples, fields } = type;
  return dataPathsIn(type, isNumeric).flatMap((path) => {
    const entries =
      hasOneSenderPerValue(samples, path) &&
      valuesAt(samples, path).size > 1 &&
      listIn(fields, path);
    return entries && termOfEntries(fields, entries, path) ? { type, path } : [];
  });
}

/**
 * Adds the terms to the layouts if the appends have no field with such a name, as tuples do not.
 */
export function withTerms(types: readonly MessageType[]): readonly MessageType[] {
  if (types.filter(termIn).length > 1) return types;
  const source = preferred(
    types.flatMap(leaderTermsIn),
    (one) => isEchoed(one, types),
    ({ type, path }) => variesOnLinks(type.samples, path),
  );
  if (source === undefined || termIn(source.type)) return types;
  return types.map((type) => ({
    ...type,
    layout: {
      term: type === source.type ? source.path : repetitionOf(source, type, minLedFraction),
    },
  }));
}
