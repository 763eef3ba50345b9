/** Types and helpers for formats with one record per operation. */

export type Fields = Readonly<Record<string, unknown>>;

/**
 * An operation's argument, outcome and result. `result` is undefined if the completion repeats the
 * argument.
 */
export interface Effect {
  readonly f: string;
  readonly key?: unknown;
  readonly argument: unknown;
  readonly end: 'ok' | 'fail' | 'info';
  readonly result: unknown;
  /** The function was a number. */
  readonly isNumbered?: boolean;
}

/** Normalizes a field name: `ClientId`, `clientId` and `client_id` all become `clientid`. */
export const plainName = (name: string): string =>
  name.toLowerCase().replaceAll(/[^\p{L}\p{N}]/gu, '');

export const plainNames = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [plainName(name), value]));

/** `compareAndSet` and `compare_and_swap` are `cas`. */
export const abbreviateCas = (f: string): string =>
  /^compare[-_ ]?and[-_ ]?(?:set|swap)$/i.test(f) ? 'cas' : f;

/** Absent, or the zero value that Go and spreadsheets write for a field that was never set. */
export const isZero = (value: unknown): boolean =>
  value === undefined || value === null || value === '' || value === 0 || value === false;
