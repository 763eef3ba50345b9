/**
 * Labels and counts of operation outcomes. Failed preconditions are counted separately from
 * failures.
 */

import type { Results } from '../run/results.ts';
import { grouped } from './text.ts';

export interface OutcomeCount {
  readonly count: number;
  /** As a label below or beside the number. */
  readonly name: string;
  readonly meaning: string;
}

/** In display order. Failed preconditions appear only if there are any. */
export function outcomeCounts({
  counts,
  refused = 0,
}: Pick<Results, 'counts' | 'refused'>): readonly OutcomeCount[] {
  const refusals = {
    count: refused,
    name: 'precondition failed',
    meaning: 'operations rejected by their precondition, such as a cas that found another value',
  };
  return [
    { count: counts.ok, name: 'succeeded', meaning: 'operations that completed with ok' },
    ...(refused === 0 ? [] : [refusals]),
    {
      count: counts.fail - refused,
      name: 'failed',
      meaning: 'operations that definitely had no effect',
    },
    {
      count: counts.info,
      name: 'indeterminate',
      meaning: 'operations that may or may not have taken effect',
    },
  ];
}

/** `1 499 succeeded, 60 precondition failed, 4 failed, 1 indeterminate`. */
export const outcomesInWords = (results: Pick<Results, 'counts' | 'refused'>): string =>
  outcomeCounts(results)
    .map(({ count, name }) => `${grouped(count)} ${name}`)
    .join(', ');
