/**
 * Names the roles of the nodes that a fault affected. A schedule says `minority`, but the effect
 * depends on whether that included the leader.
 */

import { type FaultWindow, hitBy } from './faults.ts';
import { maxConcurrentTargets, strikesOf } from './strikes.ts';
import type { Leadership } from './types.ts';

interface Hit {
  readonly count: number;
  /** Undefined if there was no leader, or none is known. */
  readonly hasLeader: boolean | undefined;
  /** A partition separated them from the majority. */
  readonly isCutOff: boolean;
  /** They were never all affected at once. */
  readonly isInTurn: boolean;
}

function hitOf(fault: FaultWindow, leaderships: readonly Leadership[]): Hit {
  const strikes = strikesOf(fault, leaderships);
  if (strikes.length === 0) {
    // Faults on links, disks and the like affect all targets from the start.
    const nodes = hitBy(fault);
    const hasLeader = fault.leader === undefined ? undefined : nodes.includes(fault.leader);
    return { count: nodes.length, hasLeader, isCutOff: false, isInTurn: false };
  }
  const known = strikes.filter(({ wasLeader }) => wasLeader !== undefined);
  const count = new Set(strikes.map(({ node }) => node)).size;
  return {
    count,
    hasLeader: known.length === 0 ? undefined : known.some(({ wasLeader }) => wasLeader === true),
    isCutOff: strikes.some(({ kind }) => kind === 'cut'),
    isInTurn: maxConcurrentTargets(strikes) < count,
  };
}

/**
 * `leader`, `follower`, `followers`, `all`, or a phrase such as `minority with the leader`. Ends in
 * `cut off` for a partition, and in `in turn` if the nodes were hit one after another. The
 * scheduled target if no leader is known.
 */
export function describeTargets(
  fault: FaultWindow,
  leaderships: readonly Leadership[],
  nodes: number,
): string {
  const hit = hitOf(fault, leaderships);
  const name = nameOf(hit, fault.target, nodes);
  return `${name}${hit.isInTurn ? ' in turn' : ''}${hit.isCutOff ? ' cut off' : ''}`;
}

export const nodesHitBy = (fault: FaultWindow): number => hitOf(fault, []).count;

function nameOf({ count, hasLeader }: Hit, target: string, nodes: number): string {
  if (count === nodes) return 'all';
  if (hasLeader === undefined) return target;
  if (count === 1) return hasLeader ? 'leader' : 'follower';
  if (count === nodes - 1 && !hasLeader) return 'followers';
  const size = count * 2 > nodes ? 'majority' : 'minority';
  return `${size} ${hasLeader ? 'with' : 'without'} the leader`;
}
