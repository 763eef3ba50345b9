/**
 * Divides a campaign's time budget between hunts and real runs.
 *
 *     |-- hunts: each group, then all faults --|-- real runs: round by round, group by group --|
 *     0                                   simSeconds                                      minutes
 */

import { plural } from '#reports/kit/text';
import type { Shard } from '../run-batch.ts';
import type { CampaignWorld, FaultGroup } from './fault-groups.ts';

/**
 * The fraction of the time for simulation, if both worlds run. Real runs cannot be sped up, so they
 * get more.
 */
const simShare = 0.3;

/** The initial estimate of the time that a real run needs to start, heal, read and check. */
export const firstOverheadSeconds = 7;

/** A shorter hunt would barely get started. */
const leastHuntSeconds = 4;

/** A budget in which every group gets a hunt. */
const ampleSeconds = 86_400;

export interface HuntCell {
  readonly system: string;
  /** undefined: all faults. */
  readonly group: FaultGroup | undefined;
  readonly seconds: number;
}

/** The group name of hunts with all faults. */
export const everything = 'everything';

/**
 * Half of the time goes to hunts with all faults, and half to one hunt per group, unless those
 * would be too short. With `only`, the groups get all of it. The storm needs no hunt of its own,
 * because it has all faults. The long hunts come last, where they absorb the others' overruns.
 */
export function planHunts(
  systems: readonly string[],
  groups: readonly FaultGroup[],
  seconds: number,
  { only = false }: { readonly only?: boolean } = {},
): HuntCell[] {
  const own = groups.filter(({ intensity }) => intensity !== 'hell');
  const hunts = systems.length * Math.max(1, own.length);
  const isOnly = only && own.length > 0;
  const each = (isOnly ? seconds : seconds / 2) / hunts;
  const byGroup = own.flatMap((group) =>
    systems.map((system) => ({ system, group, seconds: each })),
  );
  if (isOnly) return byGroup;
  const withGroups = own.length > 0 && each >= leastHuntSeconds;
  const whole = (withGroups ? seconds / 2 : seconds) / systems.length;
  const all = systems.map((system) => ({ system, group: undefined, seconds: whole }));
  return withGroups ? [...byGroup, ...all] : all;
}

/**
 * Yields every hunt. If one overruns, the later ones share the loss in proportion to their time.
 */
export function* huntTurns(
  cells: readonly HuntCell[],
  elapsedSeconds: () => number,
): Generator<HuntCell, undefined> {
  const total = cells.reduce((sum, { seconds }) => sum + seconds, 0);
  let planned = total;
  for (const cell of cells) {
    const share = Math.min(1, (total - elapsedSeconds()) / planned);
    planned -= cell.seconds;
    yield { ...cell, seconds: Math.max(1, share * cell.seconds) };
  }
}

/** One group under one seed, on every system in turn: the same schedule for all of them. */
export interface RealCell {
  readonly group: FaultGroup;
  readonly seed: number;
  /** In order of running; reversed in every second round, so that no system is always the first. */
  readonly systems: readonly string[];
  /** Whether its runs end with calm periods, in which the cluster must keep its leader. */
  readonly endsCalm?: true;
}

/** How long a cell takes, s. */
export const cellSeconds = (
  { group, systems }: Pick<RealCell, 'group' | 'systems'>,
  overheadSeconds: number,
): number => systems.length * (group.seconds + overheadSeconds);

/**
 * The real cell with this index: round by round, group by group. Shards start with different groups
 * and never share a seed.
 */
export function realCell(
  systems: readonly string[],
  groups: readonly FaultGroup[],
  { seed, shard }: { readonly seed: number; readonly shard: Shard },
  at: number,
): RealCell {
  const round = Math.floor(at / groups.length);
  const group = groups[(at + shard.index - 1) % groups.length];
  if (group === undefined) throw new RangeError('there are no groups of faults');
  return {
    group,
    seed: seed + shard.index - 1 + round * shard.of,
    systems: round % 2 === 0 ? systems : systems.toReversed(),
    ...(at === 0 && { endsCalm: true }),
  };
}

export interface RealProgress {
  leftSeconds(): number;
  /** The mean time of a real run besides its workload. */
  overheadSeconds(): number;
  /** Whether a run of the group missed a claim that no other run has tested. */
  lacksEvidence(group: FaultGroup): boolean;
}

/**
 * Yields the real cells, round by round. Those that a pass needs come first in their round, and
 * start while any time is left: a group's first turn, and another if it lacks evidence. The others
 * start only if they fit. The very first cell always runs.
 */
export function* realTurns(
  systems: readonly string[],
  groups: readonly FaultGroup[],
  seeds: { readonly seed: number; readonly shard: Shard },
  progress: RealProgress,
): Generator<RealCell, undefined> {
  for (let round = 0, hasRun = true; hasRun; round += 1) {
    const isNeeded = ({ group }: RealCell): boolean => round === 0 || progress.lacksEvidence(group);
    const cells = groups
      .map((_, i) => realCell(systems, groups, seeds, round * groups.length + i))
      .sort((a, b) => Number(isNeeded(b)) - Number(isNeeded(a)));
    hasRun = false;
    for (const cell of cells) {
      const seconds = isNeeded(cell) ? 0 : cellSeconds(cell, progress.overheadSeconds());
      const isFirst = round === 0 && cell === cells[0];
      if (!isFirst && seconds >= progress.leftSeconds()) continue;
      hasRun = true;
      yield cell;
    }
  }
}

interface WorldRequest {
  readonly systems: readonly string[];
  readonly groups: readonly FaultGroup[];
}

export interface Plan {
  readonly hunts: readonly HuntCell[];
  readonly simSeconds: number;
  readonly realGroups: readonly FaultGroup[];
  /** The estimated time of one real run of every group on every system. */
  readonly roundSeconds: number;
  /** The estimated budget in which every group gets its turn in both worlds. */
  readonly neededMinutes: number;
  /** What the user should know at the start, if the budget is too short. */
  readonly warning: string | undefined;
}

/**
 * Simulation gets less than its share if the first round of real runs needs the time. `only`: the
 * user has named the groups.
 */
export function planCampaign(
  minutes: number,
  { sim, real }: Readonly<Record<CampaignWorld, WorldRequest>>,
  only = false,
): Plan {
  const total = 60 * minutes;
  const roundSeconds = real.groups.reduce(
    (sum, group) => sum + cellSeconds({ group, systems: real.systems }, firstOverheadSeconds),
    0,
  );
  const share = roundSeconds > 0 ? simShare : 1;
  const leastSeconds = leastHuntSeconds * sim.systems.length;
  const simSeconds = Math.min(share * total, Math.max(leastSeconds, total - roundSeconds));
  const hunts = planHunts(sim.systems, sim.groups, simSeconds, { only });
  // Scales an ample plan down until its shortest hunt has the least time.
  const ample = planHunts(sim.systems, sim.groups, ampleSeconds, { only });
  const shortest = Math.min(...ample.map(({ seconds }) => seconds));
  const neededSim = Math.round((ampleSeconds * leastHuntSeconds) / shortest);
  const neededSeconds = Math.max(neededSim / share, neededSim + roundSeconds);
  const neededMinutes = Math.ceil(neededSeconds / 60);
  const consequence =
    total < roundSeconds + leastSeconds && real.groups.length > 1
      ? 'a group without a real run makes the campaign inconclusive'
      : hunts.length < ample.length
        ? 'the hunts mix all faults instead'
        : 'the campaign may overrun';
  const warning =
    total < neededSeconds
      ? `--minutes ${minutes} is too short for a turn of every group (about ${plural(neededMinutes, 'minute')}): ${consequence}`
      : undefined;
  return { hunts, simSeconds, realGroups: real.groups, roundSeconds, neededMinutes, warning };
}
