/**
 * Warns about the options that a public function ignores, since Node runs a suite without its
 * types.
 */

import { warnOnce } from '../warn-once.ts';

/**
 * The names of all options of a type. It is a record, so that the compiler notices a missing name.
 */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/**
 * Warns once of each given option that is not `known`. It does not throw, because programs that
 * pass such an option must keep working.
 */
export function warnOfUnknownOptions(
  caller: string,
  given: object,
  known: Readonly<Record<string, true>>,
  advice: Readonly<Record<string, string>> = {},
): void {
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || Object.hasOwn(known, name)) continue;
    const next = advice[name] ?? `allowed: ${Object.keys(known).sort().join(', ')}`;
    warnOnce(`${caller}() ignores the option ${name}; ${next}`);
  }
}
