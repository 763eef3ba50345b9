/**
 * Paired comparison of runs with the same schedules: which system had less downtime under each
 * fault, and whether that is significant.
 */

import { countedRoles } from '#nemesis/schedule/schedule';
import { exitCodes } from '#packages/core/errors';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import type { Episode } from '#packages/core/metrics/episodes';
import { comparePairs, minPairs, significanceLevel } from '#packages/core/metrics/paired';
import type { ContestRow } from '#reports/campaign/types';
import type { Campaign, CampaignFault, CampaignRun } from '../../formats/campaign.ts';
import { stormName } from '../fault-groups.ts';
import { downtimeOf } from './downtime.ts';

/** One fault injection, and the downtime of each system under it. */
interface Firing {
  readonly kind: string;
  /** The roles of the affected nodes, in any of the systems. */
  readonly hits: ReadonlySet<string>;
  readonly lostMs: ReadonlyMap<string, number>;
}

/** Runs with the same key had the same schedule. */
const scheduleKey = ({ group, seed, seconds, workload }: CampaignRun): string =>
  JSON.stringify([group, seed, seconds, workload]);

/** Only injections that took effect in every system, on the same roles, are comparable. */
function commonFirings({ runs, systems }: Pick<Campaign, 'runs' | 'systems'>): Firing[] {
  const firings = new Map<string, Firing & { hits: Set<string>; lostMs: Map<string, number> }>();
  for (const run of runs) {
    for (const fault of run.faults) {
      const { kind, firing, outcome, hit, lostMs } = fault;
      if (outcome !== 'installed' || lostMs === null) continue;
      const key = JSON.stringify([scheduleKey(run), firing]);
      const one = firings.get(key) ?? { kind, hits: new Set(), lostMs: new Map() };
      one.hits.add(hit.join());
      one.lostMs.set(run.system, downtimeOf(fault));
      firings.set(key, one);
    }
  }
  return [...firings.values()].filter(
    ({ hits, lostMs }) => hits.size === 1 && systems.every((system) => lostMs.has(system)),
  );
}

/** The systems with a failed run, which are not ranked. */
export function invalidSystems(runs: readonly CampaignRun[]): string[] {
  const failed = runs.filter(
    ({ exitCode }) => exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered,
  );
  return [...new Set(failed.map(({ system }) => system))];
}

/** With more than two systems, compares the best with the worst. */
function rowOf(
  kind: string | null,
  firings: readonly Firing[],
  systems: readonly string[],
  invalid: readonly string[],
): ContestRow | undefined {
  const lost = (system: string): number =>
    firings.reduce((sum, { lostMs }) => sum + (lostMs.get(system) ?? 0), 0);
  const valid = systems.filter((system) => !invalid.includes(system));
  const isRanked = valid.length > 1;
  const order = (isRanked ? valid : systems).toSorted((a, b) => lost(a) - lost(b));
  const [less, more] = [order[0], order.at(-1)];
  if (less === undefined || more === undefined || less === more || firings.length === 0) {
    return undefined;
  }
  const pairs = firings.map(
    ({ lostMs }) => [lostMs.get(less) ?? 0, lostMs.get(more) ?? 0] as const,
  );
  const counted = comparePairs(pairs);
  const { first, second, ties } = counted;
  // The best and the worst were selected after the fact, so the test corrects for the number of
  // pairs.
  const chance = Math.min(1, (counted.chance * systems.length * (systems.length - 1)) / 2);
  const isClear = chance <= significanceLevel && first > second;
  const unclear = first + second < minPairs ? 'too-few' : 'within-noise';
  const tested = isClear ? 'more-than-noise' : unclear;
  return {
    kind,
    lostMs: Object.fromEntries(systems.map((system) => [system, lost(system)])),
    less,
    more,
    lessOften: first,
    moreOften: second,
    ties,
    chance,
    verdict: isRanked ? tested : 'not-ranked',
  };
}

/** All kinds together, then kind by kind, the greatest losses first. */
export function contestOf(campaign: Pick<Campaign, 'runs' | 'systems'>): ContestRow[] {
  const { systems } = campaign;
  if (systems.length < 2) return [];
  const invalid = invalidSystems(campaign.runs);
  const firings = commonFirings(campaign);
  // In a storm the downtime may be due to another fault, so it counts only towards the total.
  const alone = commonFirings({
    runs: campaign.runs.filter(({ group }) => group !== stormName),
    systems,
  });
  const kinds = [...new Set(alone.map(({ kind }) => kind))];
  const total = ({ lostMs }: ContestRow): number =>
    Object.values(lostMs).reduce((sum, one) => sum + one, 0);
  const rows = kinds
    .flatMap(
      (kind) =>
        rowOf(
          kind,
          alone.filter((one) => one.kind === kind),
          systems,
          invalid,
        ) ?? [],
    )
    .toSorted((a, b) => total(b) - total(a));
  const all = rowOf(null, firings, systems, invalid);
  return all === undefined ? [] : [all, ...rows];
}

const awaitedFigures = (fault: CampaignFault) => ({
  timeToFirstOkMs: fault.timeToFirstOkMs,
  recoveryMs: fault.recoveryMs,
  degradedMs: fault.degradedMs,
  catchUpMs: fault.catchUpMs,
});

/**
 * In the form that a comparison takes. The wait for an unobserved event is no longer known, so its
 * interval is unbounded.
 */
function episodeOf(fault: CampaignFault): Episode {
  const { target, hit } = fault;
  const waited = Object.entries(awaitedFigures(fault));
  return {
    fault: fault.kind,
    role: countedRoles.includes(target)
      ? `${target} ${hit.includes('leader') ? 'with' : 'without'} the leader`
      : target,
    target,
    firing: fault.firing,
    figures: {
      lostMs: fault.lostMs,
      readDowntimeMs: fault.readDowntimeMs ?? null,
      writeDowntimeMs: fault.writeDowntimeMs ?? null,
      longestOutageMs: fault.unavailableMs,
      detectionMs: fault.detectionMs,
      ...Object.fromEntries(waited.filter(([, value]) => value !== undefined)),
    },
    atLeast: Object.fromEntries(
      waited.flatMap(([name, value]) => (value === null ? [[name, 0]] : [])),
    ),
  };
}

/** The metrics of all injections by fault and role, tested as in a comparison. */
export function comparedFigures(
  { runs }: Pick<Campaign, 'runs'>,
  invalid = invalidSystems(runs),
): ComparedMetric[] {
  const episodes = ({ faults }: CampaignRun): Episode[] =>
    faults.filter(({ outcome }) => outcome === 'installed').map(episodeOf);
  const rounds = Map.groupBy(runs, scheduleKey);
  return compareEpisodes(
    [...rounds.values()].map((round) =>
      Object.fromEntries(round.map((run) => [run.system, episodes(run)])),
    ),
    { invalid },
  );
}
