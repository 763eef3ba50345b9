/**
 * The request floor: how replicas reject replayed requests of evicted clients without remembering
 * those clients.
 *
 * The floor is the highest request number of any evicted client. A request of an unknown client is
 * executed only if its number is above the floor. A client whose number is too low is told the
 * floor, and signs its request again with a higher number.
 *
 * A stored log must replay to the same checkpoints, even if it was executed without a floor. The
 * numbers of such a log are all below `firstFloor`, since only this rule sends a client
 * above it. The floor therefore takes effect once such a number has been executed.
 */

import type { ClientResponse } from '#packages/core/kv/command';

export const firstFloor = 2 ** 32;

const detail = 'the request number must be above ';

/** Indeterminate, because the request may have been executed before its client was evicted. */
export const belowFloor = (floor: number): ClientResponse => ({
  kind: 'error',
  code: 'answer-forgotten',
  detail: `${detail}${floor}`,
});

/** The floor that `belowFloor` reported, or undefined for any other response. */
export function reportedFloor(response: ClientResponse): number | undefined {
  if (response.kind !== 'error' || !String(response.detail).startsWith(detail)) return undefined;
  const floor = Number(String(response.detail).slice(detail.length));
  return Number.isSafeInteger(floor) ? floor : undefined;
}
