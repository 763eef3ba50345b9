/** Withdraws the evidence of a leadership transfer that another fault explains. */

import { type FaultWindow, struckBy } from '#packages/core/metrics/faults';
import { missed } from '#packages/core/observation';

/** In election timeouts. No follower's timer can cause a faster change of the leader. */
const promptTransfer = 0.5;

const coincidence = missed({
  cause: 'the leader changed only after another fault had struck it',
  remedy: 'also test transfers without other faults',
  mayBeChance: true,
  isOptional: true,
});

/** Returns the same faults, but such a transfer has observed nothing. */
export const withoutCoincidences = (
  faults: readonly FaultWindow[],
  electionTimeoutMs: number,
): FaultWindow[] =>
  faults.map((fault) => {
    const { kind, leader, startNs, begunNs = startNs } = fault;
    const isSlow = startNs - begunNs >= promptTransfer * electionTimeoutMs * 1e6;
    if (kind !== 'transfer' || leader === undefined || !isSlow) return fault;
    const deposes = (other: FaultWindow): boolean =>
      other.kind !== kind &&
      other.outcome.kind === 'installed' &&
      other.startNs <= startNs &&
      other.endNs >= begunNs &&
      struckBy(other).includes(leader);
    return faults.some(deposes) ? { ...fault, observation: coincidence } : fault;
  });
