/** The common display format of operations: `write k1 3`, `read k1 → 3`. */

/**
 * `request` is the name and the arguments; empty strings are skipped. Pass `result` only if it adds
 * information.
 */
export const callText = (request: readonly string[], result?: string): string =>
  [...request, ...(result === undefined ? [] : [`→ ${result}`])]
    .filter((text) => text !== '')
    .join(' ');
