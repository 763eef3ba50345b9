/**
 * Integers that a double would round, such as 64-bit IDs. As in imported histories, such a value is
 * the string of its digits, so distinct integers stay distinct.
 */

export interface RawNumber {
  readonly rawJSON: string;
}

/** Node has source text access; TypeScript's library does not declare it yet. */
export const sourceJson = JSON as unknown as {
  parse(
    text: string,
    revive: (key: string, value: unknown, context: { readonly source?: string }) => unknown,
  ): unknown;
  rawJSON(text: string): RawNumber;
  isRawJSON(value: unknown): value is RawNumber;
};

export const isLargeInteger = (value: unknown): boolean =>
  typeof value === 'string' && /^-?[1-9]\d{15,}$/.test(value) && String(Number(value)) !== value;

export const isNumeric = (value: unknown): boolean =>
  Number.isFinite(value) || isLargeInteger(value);

export const exactInteger = (digits: string): number | string =>
  isLargeInteger(digits) ? digits : Number(digits);

/** As `JSON.parse`, but without rounding an integer. */
export function parseExactJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return sourceJson.parse(text, (_key, value, { source }) =>
    isLargeInteger(source) ? source : value,
  );
}

/** As `JSON.stringify`, but a bigint becomes a JSON number. */
export const stringifyExact = (value: unknown): string =>
  JSON.stringify(value, (_key, one: unknown) =>
    typeof one === 'bigint' ? sourceJson.rawJSON(String(one)) : one,
  );

const isPlain = (value: object): boolean =>
  Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;

/** Deeper than the result of any operation. A driver's own objects may be cyclic. */
const depthMax = 6;

function hasBigInt(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  return (
    depth > 0 && isPlain(value) && Object.values(value).some((one) => hasBigInt(one, depth - 1))
  );
}

/** Converts the bigints that a JavaScript client has returned. */
export function withoutBigInts(value: unknown, depth = depthMax): unknown {
  if (typeof value === 'bigint') return exactInteger(String(value));
  if (!hasBigInt(value, depth)) return value;
  if (Array.isArray(value)) return value.map((one) => withoutBigInts(one, depth - 1));
  return Object.fromEntries(
    Object.entries(value as object).map(([name, one]) => [name, withoutBigInts(one, depth - 1)]),
  );
}

/** For a message that quotes a refused value: says why, if the value has a large integer. */
export function largeIntegerNote(quoted: string): string {
  const large = quoted.match(/-?\d{16,}/g)?.find(isLargeInteger);
  return large === undefined ? '' : `. ${large} is beyond the limit of 2^53 - 1 for this number`;
}
