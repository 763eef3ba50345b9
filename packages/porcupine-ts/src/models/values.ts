/** Equality and formatting of values for the built-in models. */

import { canonical } from '../canonical.ts';

/** Primitives by `===`, plain data by contents. */
export const same = (a: unknown, b: unknown): boolean =>
  a === b ||
  (typeof a === 'object' && typeof b === 'object' && canonical(a) === canonical(b)) ||
  (Number.isNaN(a) && Number.isNaN(b));

/** Formats a value as JSON where possible. */
export const show = (value: unknown): string => JSON.stringify(value) ?? String(value);

/** Omits the quotes of string keys. */
export const showKey = (key: unknown): string => show(key).replace(/^"(.*)"$/, '$1');
