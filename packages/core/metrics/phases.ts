/**
 * Divides downtime into the phases of a failover.
 *
 *     outage   |-- detection --|--- election ---|-- first commit --|-- clients' return --|
 *                      first campaign       new leader       commit index advances     response
 */

import { partitionPoint } from '../search.ts';
import type { Leadership } from './types.ts';
import type { Outages, Span } from './waits.ts';

/**
 * `other` is the outages in which no leader was elected, and `quorum` the downtime without a
 * quorum. That is separate because some systems campaign during it and others wait, and neither
 * shortens it. `healed` is the outages that began after a healing, as when a restarted node takes
 * the leadership back: they are no part of the failover.
 */
export const phases = [
  'detection',
  'election',
  'commit',
  'return',
  'other',
  'quorum',
  'healed',
] as const;
export type Phase = (typeof phases)[number];

/** The shares of a figure by name, in its unit. They add up to it. */
export type Parts = Readonly<Record<string, number>>;

export interface Campaigned {
  readonly timeNs: number;
  readonly node: string;
}

/** Each list is in chronological order. */
export interface Milestones {
  readonly leaderships: readonly Leadership[];
  /** The starts of elections and pre-votes. */
  readonly campaigns: readonly Campaigned[];
  /** When a node first committed or applied an index that no node had before. */
  readonly commitsNs: readonly number[];
  /** The index at each of those times. */
  readonly commitIndices?: readonly number[];
  readonly quorumLosses: readonly Span[];
  /** From the start of a healing until the next injection, if no other fault is in effect. */
  readonly healed?: readonly Span[];
}

/**
 * Without campaigns, detection and election are one; with shards, an outage has several leaders.
 */
const showsPhases = ({ leaderships, campaigns }: Milestones): boolean =>
  campaigns.length > 0 &&
  leaderships.length > 0 &&
  leaderships.every(({ shard }) => shard === undefined);

const startNsOf = (leadership: Leadership | undefined): number =>
  leadership === undefined ? -Infinity : Math.round(leadership.startMs * 1e6);

/** The end of each phase of an outage. The last leader that it elects is the one that counts. */
function endsOf(outage: Span, milestones: Milestones): readonly (readonly [Phase, number])[] {
  const { leaderships, campaigns, commitsNs, healed = [] } = milestones;
  const { fromNs, toNs } = outage;
  if (healed.some((span) => span.fromNs <= fromNs && toNs <= span.toNs)) return [['healed', toNs]];
  const last = leaderships.findLastIndex((one) => startNsOf(one) <= toNs);
  const electedNs = startNsOf(leaderships[last]);
  if (electedNs < fromNs) return [['other', toNs]];
  // Sparse requests may notice an outage only after the winner has begun its campaign.
  const isInElection = ({ timeNs, node }: Campaigned): boolean =>
    timeNs >= fromNs ||
    (node === leaderships[last]?.node && timeNs > startNsOf(leaderships[last - 1]));
  const before = campaigns.filter((one) => one.timeNs <= electedNs && isInElection(one));
  const campaignNs = before.find(({ timeNs }) => timeNs >= fromNs)?.timeNs ?? before[0]?.timeNs;
  const next = partitionPoint(commitsNs.length, (i) => (commitsNs[i] as number) < electedNs);
  const committedNs = commitsNs[next] ?? Infinity;
  return [
    ['detection', campaignNs ?? electedNs],
    ['election', electedNs],
    // A leader may serve a read without committing anything.
    ['commit', committedNs <= toNs ? committedNs : electedNs],
    ['return', toNs],
  ];
}

const overlapNs = (spans: readonly Span[], { fromNs, toNs }: Span): number =>
  spans.reduce(
    (sum, one) => sum + Math.max(0, Math.min(toNs, one.toNs) - Math.max(fromNs, one.fromNs)),
    0,
  );

const always: Span = { fromNs: -Infinity, toNs: Infinity };

/**
 * The downtime within a span by phase, in ms. Undefined if the system's events do not show its
 * elections. Without commit events there is no `commit`, and `return` includes it.
 */
export function downtimeByPhase(
  outages: Outages,
  span: Span,
  milestones: Milestones,
): Parts | undefined {
  if (!showsPhases(milestones)) return undefined;
  const ms = { detection: 0, election: 0, commit: 0, return: 0, other: 0, quorum: 0, healed: 0 };
  // Whole outages, because the next fault may begin in the middle of a failover.
  for (const outage of outages.within(always)) {
    let fromNs = Math.max(outage.fromNs, span.fromNs);
    if (fromNs >= Math.min(outage.toNs, span.toNs)) continue;
    for (const [phase, endNs] of endsOf(outage, milestones)) {
      const toNs = Math.max(fromNs, Math.min(endNs, span.toNs));
      const lostNs = overlapNs(milestones.quorumLosses, { fromNs, toNs });
      ms.quorum += lostNs / 1e6;
      ms[phase] += (toNs - fromNs - lostNs) / 1e6;
      fromNs = toNs;
    }
  }
  const { commit: _, ...withoutCommit } = ms;
  return milestones.commitsNs.length > 0 ? ms : withoutCommit;
}

/** The mean of each part. One that is missing somewhere counts as 0 there. */
export function meanParts(all: readonly Parts[]): Parts {
  const sums = new Map<string, number>();
  for (const [name, value] of all.flatMap((parts) => Object.entries(parts)))
    sums.set(name, (sums.get(name) ?? 0) + value / all.length);
  return Object.fromEntries(sums);
}
