/** The moments of the request that the evidence follows, if a program has its own client. */

import type { EvidenceStep } from '../run/results.ts';
import type { Moment } from './blame.ts';

/** Its attempts, their replies and its entries. The last is where it was applied last, if known. */
export function requestMoments(steps: readonly EvidenceStep[]): Moment[] {
  const own = steps.filter(({ kind }) => kind === 'request');
  const moments = own.flatMap(({ node = '', timeMs, to, index }): Moment[] => {
    if (to === undefined && index === undefined) return [];
    return [{ node, timeMs, to, index, effects: [to ? 'send' : 'apply'], isShown: true }];
  });
  const last = moments.findLast(({ index }) => index !== undefined);
  return last ? [...moments.filter((one) => one !== last), last] : moments;
}
