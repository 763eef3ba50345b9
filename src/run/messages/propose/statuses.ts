/** Finds the number or the variant of an enum with which a response says that it succeeded. */

import type { MessageMapping } from '../../../system-kind/messages/mapping.ts';
import { meets, scalarText } from '../../../system-kind/messages/values.ts';
import { fractionOf, isData, isPositional } from './columns.ts';
import { overlaps, type Paths } from './paxos/fields.ts';
import {
  isNumeric,
  isStructure,
  type MessageType,
  marked,
  normalized,
  pathsIn,
  preferred,
  type Sample,
  valueIn,
} from './samples.ts';

type Condition = NonNullable<MessageMapping['when']>;

const statusesMax = 6;
const statusName =
  /(status|code|result|outcome|verdict)$|^(type|state|reply|response|vote|err(or|no)?)$/;
const positionName = /term|epoch|ballot|round|index|idx|len|slot|val|accepted|^[nv]a$|id$/;

const nameOf = (path: string): string => normalized(path.split('.').at(-1) ?? '');

export const isNamedLikeStatus = (path: string): boolean => statusName.test(nameOf(path));

/** Returns one condition for each value of a field. None if it has too many to be an enum. */
export function statusesAt(samples: readonly Sample[], path: string): Condition[] {
  const field = marked(
    samples.map(({ fields }) => fields),
    path,
  ) as string;
  const found = new Map<string, Condition>();
  for (const { fields } of samples) {
    const value = valueIn(fields, path) ?? 0;
    // serde writes a variant with data as an object with one key.
    const variant = isStructure(value) ? Object.keys(value).join() : '';
    const text = /^[A-Z]\w*$/.test(variant) ? variant : scalarText(value);
    if (text === undefined) return [];
    found.set(
      text,
      variant
        ? { [`${path}.${variant}`]: '*' }
        : { [field]: isNumeric(text) ? Number(text) : text },
    );
    if (found.size > statusesMax) return [];
  }
  return [...found.values()];
}

/**
 * Whether nearly all of `granted` meet the condition, and some sender returns to it after another
 * value. A counter or the name of a node does not.
 */
function alternates(
  samples: readonly Sample[],
  granted: readonly Sample[],
  usual: Condition,
): boolean {
  const isUsual = ({ message }: Sample): boolean => meets(message.fields, usual);
  const returns = (own: readonly Sample[]): boolean =>
    !own.slice(own.findIndex(isUsual), own.findLastIndex(isUsual)).every(isUsual);
  const byReceiver = Map.groupBy(granted, ({ message }) => message.to);
  return (
    fractionOf(granted, isUsual) > 0.9 &&
    byReceiver.values().every((own) => own.some(isUsual)) &&
    Map.groupBy(samples, ({ message }) => message.from)
      .values()
      .some(returns)
  );
}

/**
 * Returns the condition on a status that most of `granted` meet. These are the responses that the
 * protocol expects to succeed. `taken` are the fields that have another role.
 */
export function usualStatusIn(
  { fields, samples, selector }: MessageType,
  granted: readonly Sample[],
  taken: Paths,
): Condition | undefined {
  const paths = pathsIn(fields, isData).filter(
    (path) =>
      !overlaps(path, taken) &&
      selector.when?.[path] === undefined &&
      fields[0]?.get(path) !== samples[0]?.message.label,
  );
  const candidates = paths.flatMap((path) => {
    const statuses = statusesAt(samples, path);
    const usual = statuses.find(
      (when) => fractionOf(granted, ({ message }) => meets(message.fields, when)) > 0.5,
    );
    if (usual === undefined) return [];
    if (isNamedLikeStatus(path)) return { usual, isNamed: true };
    if (positionName.test(nameOf(path)) || fields.some((one) => !isData(one.get(path) ?? null)))
      return [];
    // A constant with a name may be a version, but tuples have no room for one.
    const isStatus =
      new Set(granted.map(({ message }) => message.to)).size > 1 &&
      (statuses.length > 1 ? alternates(samples, granted, usual) : isPositional(path));
    return isStatus ? { usual, isNamed: false } : [];
  });
  return preferred(candidates, ({ isNamed }) => isNamed)?.usual;
}
