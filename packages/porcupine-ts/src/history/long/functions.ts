/** Counts invocations by function, without parsing every value of a long history. */

import type { History } from '../operation.ts';
import { sourceOf } from './list.ts';
import { LongHistory } from './long-history.ts';

/** The number of invocations of each function that occurs in a client's operation. */
export function invocationCounts(history: History): ReadonlyMap<string, number> {
  const source = sourceOf(history);
  if (source instanceof LongHistory) return source.invocationCounts();
  const counts = new Map<string, number>();
  for (const { process, type, f } of history) {
    if (process !== 'nemesis') counts.set(f, (counts.get(f) ?? 0) + (type === 'invoke' ? 1 : 0));
  }
  return counts;
}
