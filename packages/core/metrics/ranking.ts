/**
 * When the downtime of a comparison misleads: a system that serves reads locally hides its write
 * outages in it, and blocked clients lengthen it.
 */

import type { EpisodeGroup } from './alike.ts';
import type { ComparedMetric } from './compare.ts';
import type { EpisodeMetric } from './episodes.ts';
import { inWords } from './metric-words.ts';
import { meanOf } from './student.ts';
import { downtimesDiffer } from './waits.ts';

export const accessMetrics: readonly EpisodeMetric[] = ['writeDowntimeMs', 'readDowntimeMs'];

const pooledMetrics: readonly EpisodeMetric[] = ['availability', 'lostMs', 'longestOutageMs'];

/**
 * Read or write downtime, whichever is longer, if they differ in over half as many episodes as one
 * system has. The choice ignores which system an episode belongs to, so it does not bias the
 * significance test.
 */
export function worseAccess({ episodes }: EpisodeGroup): EpisodeMetric | undefined {
  const excess = episodes.flatMap(({ episode: { figures } }) => {
    const { readDowntimeMs: reads = null, writeDowntimeMs: writes = null } = figures;
    return reads !== null && writes !== null && downtimesDiffer(reads, writes)
      ? writes - reads
      : [];
  });
  const perSystem = episodes.length / new Set(episodes.map(({ system }) => system)).size;
  const isUsual = (sign: number): boolean =>
    excess.filter((ms) => Math.sign(ms) === sign).length > perSystem / 2;
  if (isUsual(1)) return 'writeDowntimeMs';
  return isUsual(-1) ? 'readDowntimeMs' : undefined;
}

/**
 * `rows` are those of one group. A system does not win a pooled metric if its reads or its writes
 * had clearly more downtime.
 */
export function withoutPooledWinners(rows: readonly ComparedMetric[]): ComparedMetric[] {
  const separate = rows.filter(({ isSeparate }) => isSeparate);
  return rows.map((row) => {
    const { metric, verdict } = row;
    if (verdict.kind !== 'larger-than-noise' || !pooledMetrics.includes(metric)) return row;
    const isContradicted = separate.some(({ values }) => {
      const [won = 0, lost = 0] = [verdict.better, verdict.worse].map((name) => values[name]?.mean);
      return won > lost && downtimesDiffer(won, lost);
    });
    const sentence = 'Not ranked: reads and writes differ.';
    return isContradicted ? { ...row, verdict: { kind: 'not-ranked', sentence } } : row;
  });
}

const downtimeMetrics: readonly EpisodeMetric[] = [
  ...pooledMetrics,
  ...accessMetrics,
  'timeToFirstOkMs',
];

/**
 * `rows` are those of `group`. A system does not lose on downtime if, for over half of the
 * difference, no client was free to notice its recovery.
 */
export function withoutBlockedWinners(
  rows: readonly ComparedMetric[],
  group: EpisodeGroup,
): ComparedMetric[] {
  const pooled = rows.find(({ isMain }) => isMain);
  return rows.map((row) => {
    const { metric, verdict } = row;
    if (verdict.kind !== 'larger-than-noise' || !downtimeMetrics.includes(metric)) return row;
    const { better, worse } = verdict;
    const own = group.episodes.filter(({ system }) => system === worse);
    const blockedMs = meanOf(own.map(({ episode }) => episode.blockedMs ?? 0));
    const { values } = metric === 'availability' ? (pooled ?? row) : row;
    const differenceMs = Math.abs((values[worse]?.mean ?? 0) - (values[better]?.mean ?? 0));
    if (blockedMs <= differenceMs / 2) return row;
    const sentence = `Not ranked: no client was free for ${inWords('lostMs', blockedMs)} of the downtime of ${worse}; raise --clients.`;
    return { ...row, verdict: { kind: 'not-ranked', isBlocked: true, sentence } };
  });
}
