/** The terms or ballots that keep rising during a stall, which is how a livelock shows. */

import { precedes } from '#checkers/invariants/rank';
import { duration, plain, plural, shorten } from '../../kit/text.ts';
import type { EvidenceStep, LivenessEvidence } from '../../run/results.ts';

/** A campaign, an election or a promise. */
export interface BallotUse {
  readonly timeMs: number;
  readonly ballot: string;
  /** The protocol's word for it, such as `term`. */
  readonly era: string;
  /** The candidate or proposer. A logged promise names none. */
  readonly owner?: string | undefined;
  readonly isWon: boolean;
  /** Logs and messages may spell one ballot differently. */
  readonly isSent: boolean;
  /** Such as ` of slot 7`. Only the ballots of one instance compete. */
  readonly instance: string;
}

/** A correct election may take a few rounds. */
const fewestRises = 5;
const ballotsShown = 4;

/** The uses whose ballot exceeds all earlier ones. */
function recordsIn(uses: readonly BallotUse[]): BallotUse[] {
  const records: BallotUse[] = [];
  for (const use of uses) {
    const highest = records.at(-1);
    if (highest === undefined || precedes(highest.ballot, use.ballot)) records.push(use);
  }
  return records;
}

const useText = ({ ballot, owner }: BallotUse): string =>
  `${shorten(ballot, 30)}${owner === undefined ? '' : ` by ${owner}`}`;

/** `uses` are those of the stall, in order of time. */
export function risingBallotSteps(
  uses: readonly BallotUse[],
  { fromMs, toMs, isHealed }: Pick<LivenessEvidence, 'fromMs' | 'toMs' | 'isHealed'>,
): EvidenceStep[] {
  const [records = []] = [
    ...Map.groupBy(uses, ({ instance, isSent }) => `${isSent}${instance}`).values(),
  ]
    .map(recordsIn)
    .filter((own) => (own.at(-1)?.timeMs ?? 0) > (fromMs + toMs) / 2)
    .sort((a, b) => b.length - a.length);
  const [first, last] = [records[0], records.at(-1)];
  if (first === undefined || last === undefined || records.length <= fewestRises) return [];
  const { instance, timeMs } = last;
  const own = uses.filter((one) => one.instance === instance);
  const era = own.find((one) => one.era !== 'term')?.era ?? 'term';
  const won = new Set(own.flatMap(({ isWon, ballot }) => (isWon ? ballot : []))).size;
  const rise = `rose ${plural(records.length - 1, 'time')} in ${duration(timeMs - first.timeMs)}`;
  const elections = won > 0 ? `, with ${plural(won, 'election')} won` : '';
  const ballots = [useText(first), '…', ...records.slice(-ballotsShown).map(useText)].join(', ');
  const text = plain(`The ${era}${shorten(instance, 60)} ${rise}${elections}: ${ballots}.`);
  // A node that a fault has isolated rightly campaigns alone.
  const isDecisive = isHealed || records.some(({ owner }) => !owner || owner !== first.owner);
  return [{ kind: 'liveness', timeMs, text, ...(isDecisive && { isDecisive }) }];
}
