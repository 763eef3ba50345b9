/** Reads a YAML adapter without rounding its integers. */

import { exactInteger } from '#packages/core/large-integers';
import { readUserText } from '#packages/core/user-files/text';
import { parseUserYaml } from '#packages/core/user-files/yaml';

/** A structured body keeps its bigints, to send them as numbers. Elsewhere they end up in text. */
function withDigits(value: unknown, name?: string): unknown {
  if (typeof value === 'bigint') return exactInteger(String(value));
  if (typeof value !== 'object' || value === null || name === 'body') return value;
  if (Array.isArray(value)) return value.map((one) => withDigits(one));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withDigits(one, key)]));
}

/** A simulation worker reads the adapter before each test, which may cost less than its parsing. */
let latest: { readonly text: string; readonly value: unknown } | undefined;

/** Throws BadInput. */
export function readAdapterYaml(path: string): unknown {
  const text = readUserText(path, 'the system');
  if (latest?.text !== text)
    latest = { text, value: withDigits(parseUserYaml(text, path, BigInt).value) };
  return structuredClone(latest.value);
}
