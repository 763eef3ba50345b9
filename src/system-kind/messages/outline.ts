/** Tells messages of one type apart by the fields that they fill, whatever the values are. */

import { mix, mixName } from '../../sim/mix.ts';

/** An envelope, a variant, a list and its item. */
const depthMax = 4;

/** The keys of a map, such as slots or nodes, whose number must not count. */
const dataName = /\d/;

function filledIn(value: unknown, depth: number): number {
  if (!value || value === '0') return 0;
  if (typeof value !== 'object' || depth === 0 || ArrayBuffer.isView(value)) return 1;
  if (Array.isArray(value) && typeof value[0] === 'object')
    return mix(2, filledIn(value[0], depth - 1));
  let [named, keyed] = [0, 0];
  for (const [name, field] of Object.entries(value)) {
    const inner = filledIn(field, depth - 1);
    if (dataName.test(name)) keyed = Math.max(keyed, inner);
    else if (inner !== 0) named ^= mixName(inner, name);
  }
  return (named ^ keyed) >>> 0;
}

/** A hash of a message's type, and of which of its fields are not zero, false or empty. */
export const outlineOf = (label: string, fields: unknown): number =>
  mixName(filledIn(fields, depthMax), label);
