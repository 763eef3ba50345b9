/** The nodes that each fault affected, and whether they were leader at the time. */

import { type FaultWindow, hitBy } from './faults.ts';
import type { Kill } from './leaderships.ts';
import type { FaultStrike, Leadership } from './types.ts';

/** Nodes that were killed by a fault, and when. */
export const killsIn = (faults: readonly FaultWindow[]): Kill[] =>
  faults
    .filter((fault) => fault.outcome.kind === 'installed')
    .flatMap((fault) => {
      if (fault.strikes !== undefined) {
        return fault.strikes
          .filter(({ kind }) => kind === 'killed')
          .map(({ node, startNs }) => ({ node, timeNs: startNs }));
      }
      // A run that was recorded without strikes.
      return fault.kind === 'kill'
        ? hitBy(fault).map((node) => ({ node, timeNs: fault.startNs }))
        : [];
    });

/**
 * Whether the node was leader of a shard's latest term at that time; undefined if no such term
 * still had a leader.
 */
function led(leaderships: readonly Leadership[], node: string, atMs: number): boolean | undefined {
  const begun = leaderships.filter(({ startMs }) => startMs <= atMs);
  const leaders = [...Map.groupBy(begun, ({ shard }) => shard).values()].flatMap((own) => {
    const newest = own.reduce((most, { term }) => Math.max(most, term), -Infinity);
    return own.find(({ term, endMs }) => term === newest && endMs >= atMs)?.node ?? [];
  });
  return leaders.length === 0 ? undefined : leaders.includes(node);
}

/**
 * `leaderships` is empty if the nodes left no traces. Then only the leader at the time of injection
 * is known.
 */
export const strikesOf = (
  { strikes = [], leader, startNs: firedNs }: FaultWindow,
  leaderships: readonly Leadership[],
): readonly FaultStrike[] =>
  strikes.map(({ kind, node, startNs, endNs, outcome }, i) => {
    const startMs = startNs / 1e6;
    // A leader may transfer its leadership while it shuts down.
    const previous =
      kind === 'killed' ? strikes.findLast((one, at) => at < i && one.node === node) : undefined;
    const hitNs = previous?.kind === 'stopping' ? previous.startNs : startNs;
    const isFirst = hitNs <= (strikes[0]?.kind === 'stopping' ? strikes[0].endNs : firedNs);
    // A partition takes effect link by link, so on a slow machine it can depose the leader before
    // it is confirmed.
    const wasDeposed = kind === 'cut' && isFirst && leader === node;
    const wasLeader =
      leaderships.length > 0
        ? wasDeposed || led(leaderships, node, hitNs / 1e6)
        : isFirst && leader !== undefined
          ? leader === node
          : undefined;
    return {
      kind,
      node,
      startMs,
      endMs: endNs / 1e6,
      ...(outcome === undefined ? {} : { outcome }),
      ...(wasLeader === undefined ? {} : { wasLeader }),
    };
  });

/** The largest number of nodes affected at the same time. */
export function maxConcurrentTargets(strikes: readonly FaultStrike[]): number {
  const together = ({ startMs: atMs }: FaultStrike): number =>
    new Set(
      strikes
        .filter(({ startMs, endMs }) => startMs <= atMs && endMs > atMs)
        .map(({ node }) => node),
    ).size;
  return Math.max(0, ...strikes.map(together));
}
