/** Distinguishes current from deposed leaders. */

import type { Leadership } from '#packages/core/metrics/types';

/** A leadership, and when another node began to lead in a later term. */
export interface LeaderTerm extends Leadership {
  readonly overtakenMs: number;
}

/** Leaderships in order of time, each with the moment at which a later term began elsewhere. */
export function leaderTermsOf(leaderships: readonly Leadership[]): LeaderTerm[] {
  return leaderships.map((one) => {
    const later = leaderships
      .filter((other) => other.shard === one.shard)
      .filter((other) => other.term > one.term && other.node !== one.node && !other.isCounted)
      .map((other) => other.startMs);
    const overtaken = later.reduce((a, b) => Math.min(a, b), one.endMs);
    return { ...one, overtakenMs: Math.max(one.startMs, overtaken) };
  });
}
