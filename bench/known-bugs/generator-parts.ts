/** Which parts of the hunt generator made a test. */

import type { TestSpec } from '#src/run/spec/spec';

/** Its focus and its fault sequences. */
export function generatorParts({ focus, schedule }: TestSpec): string {
  const parts = [focus, ...schedule.map(({ sequence }) => sequence)];
  return [...new Set(parts.filter(Boolean))].join(', ');
}
