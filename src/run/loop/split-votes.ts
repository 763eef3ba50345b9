/**
 * Recognizes a livelock of split votes. Short steps may end it, because they separate two timers
 * that are a few ms apart, but no short timeout has caused it.
 */

import type { ProgramRun } from '../programs/jobs.ts';

/** In election timeouts. */
const limits = {
  /** Candidacies this close compete for the same votes: it is about two round trips. */
  rivalry: 0.15,
  /** A node that campaigns more often does have a short timeout. */
  shortTimeout: 0.5,
};

/** Random timeouts practically never collide so many times in a row. */
const fewestRounds = 10;

/** Whether two nodes campaigned together throughout this interval, each time after a long wait. */
export function splitsVotes(
  candidacies: ProgramRun['candidacies'],
  [fromNs, untilNs]: readonly [number, number],
  electionTimeoutMs: number,
): boolean {
  const timeoutNs = electionTimeoutMs * 1e6;
  const byNode = Map.groupBy(candidacies, ({ node }) => node);
  const times = [...byNode.values()].map((own) => own.map(({ timeNs }) => timeNs));
  // A stall may begin with a few other candidacies.
  const middleNs = (fromNs + untilNs) / 2;
  return times.some((all) => {
    const own = all.filter((ns) => ns >= middleNs && ns <= untilNs);
    const isPatient = own.every(
      (ns, i) => ns - (own[i - 1] ?? -Infinity) >= limits.shortTimeout * timeoutNs,
    );
    const isRival = (other: readonly number[]): boolean =>
      other !== all &&
      own.every((ns) => other.some((one) => Math.abs(one - ns) <= limits.rivalry * timeoutNs));
    return own.length >= fewestRounds && isPatient && times.some(isRival);
  });
}
