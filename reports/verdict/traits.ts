/** The traits that a verdict assumes. */

import type { Results } from '../run/results.ts';

/** One line, or none if no trait is known. */
export function traitLines({ traits = [] }: Pick<Results, 'traits'>, label = 'traits'): string[] {
  const texts = traits.map(
    ({ name, value, isDeclared }) => `${name} ${value}${isDeclared ? ' (declared)' : ''}`,
  );
  return texts.length === 0 ? [] : [`${label}: ${texts.join(' · ')}`];
}
