/** The usual names of Paxos's messages and fields, and the parts of a ballot. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { scalarText } from '../../../system-kind/messages/values.ts';
import {
  fieldNamed,
  isNumeric,
  isScalar,
  isStructure,
  type MessageType,
  normalized,
  valueIn,
} from './samples.ts';

export type Paths = MessageMapping['ballot'];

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
  prepare: /prepare|(p|phase)1a?$/,
  promise: /promise|prepared|(p|phase)1b/,
  accept: /accept(?!or)|(p|phase)2a?$/,
  accepted: /accepted|(p|phase)2b/,
  decide: /deci(de|sion)|commit|chosen|learn(?!er)|success/,
};

/** A structure gives its round, and then its owner. */
export function ballotIn({ fields }: Pick<MessageType, 'fields'>, patterns = names.ballot): Paths {
  const fits = (value: unknown): boolean =>
    isStructure(value) || [value].flat().some((one) => /\d/.test(scalarText(one) ?? ''));
  const path = fieldNamed(fields, patterns, fits);
  const value = fields.map((one) => valueIn(one, path)).find(isStructure);
  if (path === undefined || value === undefined) return path;
  const parts = Object.entries(value as object).filter(([, one]) => isScalar(one));
  const round = parts.find(([name, one]) => isNumeric(one) && names.round.test(normalized(name)));
  const owner = parts.find(
    (part) => part !== round && (parts.length === 2 || names.owner.test(normalized(part[0]))),
  );
  return (
    round &&
    [round, ...(owner ? [owner] : [])].map(([name]) => `${path.replace(/\?$/, '')}.${name}`)
  );
}

export const overlaps = (path: string, taken: Paths): boolean =>
  [taken ?? []].flat().some((one) => `${one.replace(/\?$/, '')}.`.startsWith(`${path}.`));
