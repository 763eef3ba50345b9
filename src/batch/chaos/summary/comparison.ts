/** The figures of a campaign's real runs, which are grouped and tested as in a comparison. */

import { countedRoles } from '#nemesis/schedule/schedule';
import { exitCodes } from '#packages/core/errors';
import { classOf, type FaultClass, keyOf } from '#packages/core/metrics/alike';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import type { Episode } from '#packages/core/metrics/episodes';
import type { DowntimeRow } from '#reports/campaign/types';
import type { TitledMetric } from '#reports/compare/types';
import { titled } from '#reports/kit/fault-sentence';
import type { CampaignFault, CampaignRun } from '../../formats/campaign.ts';
import { isOverlapping } from '../fault-groups.ts';
import { downtimeOf } from './downtime.ts';
import { scheduleKey, unsaturated } from './rounds.ts';

/** The systems with a failed run, which are not ranked. */
function invalidSystems(runs: readonly CampaignRun[]): string[] {
  const failed = runs.filter(
    ({ exitCode }) => exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered,
  );
  return [...new Set(failed.map(({ system }) => system))];
}

/** Injections share a row only if they have the same class. */
export function classOfFault(fault: CampaignFault): FaultClass {
  const { kind, target, hit, parameters } = fault;
  const isCounted = countedRoles.includes(target) && hit.length > 0;
  const aimed = `${target} ${hit.includes('leader') ? 'with' : 'without'} the leader`;
  const role = fault.role ?? (isCounted ? aimed : target);
  return { fault: kind, role, ...(parameters && { parameters }) };
}

/** The wait for an event that was not observed is no longer known, so it has no lower bound. */
function episodeOf(fault: CampaignFault): Episode {
  const { target, firing, timeToFirstOkMs, recoveryMs, degradedMs, catchUpMs } = fault;
  const waited = Object.entries({ timeToFirstOkMs, recoveryMs, degradedMs, catchUpMs });
  return {
    ...classOfFault(fault),
    target,
    firing,
    figures: {
      lostMs: fault.lostMs === null ? null : downtimeOf(fault),
      longestOutageMs: fault.unavailableMs,
      detectionMs: fault.detectionMs,
      ...Object.fromEntries(waited.filter(([, value]) => value !== undefined)),
    },
    parts: { lostMs: fault.phases },
    atLeast: Object.fromEntries(
      waited.flatMap(([name, value]) => (value === null ? [[name, 0]] : [])),
    ),
  };
}

function tableOf(runs: readonly CampaignRun[], invalid: readonly string[], levelShare: number) {
  const episodes = ({ faults }: CampaignRun): Episode[] =>
    faults.filter(({ outcome }) => outcome === 'installed').map(episodeOf);
  const rounds = [...Map.groupBy(runs, scheduleKey).values()].map((round) =>
    Object.fromEntries(round.map((run) => [run.system, episodes(run)])),
  );
  return compareEpisodes(rounds, { invalid }, levelShare);
}

const hostVerdict = {
  kind: 'not-ranked',
  sentence: 'Not ranked: the host was saturated.',
} as const;

function downtimeRow(row: TitledMetric): DowntimeRow {
  const { fault, ...others } = classOf(row);
  const means = Object.entries(row.values).flatMap(([system, spread]) => {
    const { n = 0, mean = 0, parts } = spread ?? {};
    return n === 0 ? [] : [[system, { injections: n, mean, ...(parts && { parts }) }] as const];
  });
  return {
    kind: fault,
    ...others,
    title: row.title,
    systems: Object.fromEntries(means),
    verdict: row.verdict,
    ...(row.verdict === hostVerdict && { isSaturated: true }),
  };
}

/** A long campaign has many faults with random parameters, and its summary has a bounded size. */
export const classesMax = 100;

/**
 * Returns the downtime of each class of faults, the longest first, and the significant differences
 * in any metric. Saturated rounds count only for a class that no other round has measured.
 */
export function comparedRuns(all: readonly CampaignRun[]) {
  const runs = all.filter(({ group }) => !isOverlapping(group));
  const sound = new Set(unsaturated(runs));
  const invalid = invalidSystems(all);
  const table = tableOf([...sound], invalid, 1);
  const measured = new Set(table.filter(({ isMain }) => isMain).map(keyOf));
  const saturated = runs.filter((run) => !sound.has(run));
  const untested = tableOf(saturated, invalid, 0)
    .filter((row) => row.isMain && !measured.has(keyOf(row)))
    .map((row): ComparedMetric => ({ ...row, verdict: hostVerdict }));
  const rows = titled([...table, ...untested]);
  const most = (row: DowntimeRow): number =>
    Math.max(...Object.values(row.systems).map(({ mean }) => mean));
  return {
    downtime: rows
      .filter(({ isMain }) => isMain)
      .map(downtimeRow)
      .sort((a, b) => most(b) - most(a))
      .slice(0, classesMax),
    differences: rows.filter(({ verdict }) => verdict.kind === 'larger-than-noise'),
  };
}
