/**
 * The keys of assertions among a hunt's coverage points. Results store them, and shards are merged
 * by them, so their form is fixed.
 */

export type AssertionClaim = 'always' | 'sometimes' | 'reachable' | 'unreachable';

export const assertionPoint = (claim: AssertionClaim, message: string): string =>
  `${claim}: ${message}`;

const goals: readonly AssertionClaim[] = ['sometimes', 'reachable'];

/** Whether it is the point of an assertion whose only purpose is to be reached. */
export const isGoal = (point: string): boolean =>
  goals.some((claim) => point.startsWith(assertionPoint(claim, '')));
