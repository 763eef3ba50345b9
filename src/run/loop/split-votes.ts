/**
 * Recognizes a livelock of split votes. A liveness failure is usually run again with shorter steps
 * of the scheduler, and excused if that ends it. Short steps may end this livelock by chance,
 * because they separate two timers that are a few milliseconds apart. It is a real failure all the
 * same, since no short timeout has caused it.
 */

import type { ProgramRun } from '../programs/jobs.ts';

/** These limits are in election timeouts. */
const limits = {
  /**
   * Two candidacies that are at most this far apart, about two round trips, compete for the same
   * votes.
   */
  collisionWindow: 0.15,
  /**
   * A node that campaigns more often than this has a short timeout, which may expire only because
   * the steps are long.
   */
  shortTimeout: 0.5,
};

/**
 * The fewest collisions that make a livelock. Random timeouts practically never collide so many
 * times in a row.
 */
const fewestRounds = 10;

/** Whether two nodes campaigned together throughout this interval, each time after a long wait. */
export function splitsVotes(
  candidacies: ProgramRun['candidacies'],
  [fromNs, untilNs]: readonly [number, number],
  electionTimeoutMs: number,
): boolean {
  const timeoutNs = electionTimeoutMs * 1e6;
  const byNode = Map.groupBy(candidacies, ({ node }) => node);
  const times = [...byNode.values()].map((ofNode) => ofNode.map(({ timeNs }) => timeNs));
  // Only the second half of the stall counts, because it may begin with a few other candidacies.
  const middleNs = (fromNs + untilNs) / 2;
  return times.some((all) => {
    const candidacyTimes = all.filter((ns) => ns >= middleNs && ns <= untilNs);
    const hasLongTimeout = candidacyTimes.every(
      (ns, i) => ns - (candidacyTimes[i - 1] ?? -Infinity) >= limits.shortTimeout * timeoutNs,
    );
    const alwaysCollides = (other: readonly number[]): boolean =>
      other !== all &&
      candidacyTimes.every((ns) =>
        other.some((one) => Math.abs(one - ns) <= limits.collisionWindow * timeoutNs),
      );
    return candidacyTimes.length >= fewestRounds && hasLongTimeout && times.some(alwaysCollides);
  });
}
