/** Parses the values of a benchmark's options. */

/** The members of a comma-separated list. */
export function selected<T extends string>(list: string, choices: readonly T[]): T[] {
  return list.split(',').map((name) => {
    const found = choices.find((choice) => choice === name);
    if (found !== undefined) return found;
    throw new RangeError(`unknown: ${name}; allowed: ${choices.join(', ')}`);
  });
}

export function count(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new RangeError(`not a whole number: ${text}`);
}
