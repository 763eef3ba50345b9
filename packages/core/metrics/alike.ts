/**
 * Groups the episodes of several systems into comparable sets. All systems in a round run the same
 * schedule, yet a fault may hit the leader in one and a follower in another. Such episodes are
 * grouped separately and are not tested for differences. Faults with different parameters, such as
 * a one-way and a two-way partition, never share a group.
 */

import { type Episode, type FaultParameters, faultFree, wholeRun } from './episodes.ts';
import { meanOf } from './student.ts';

/** By system: the episodes of one run, all with the same schedule. */
export type Round = Readonly<Record<string, readonly Episode[]>>;

/** What the episodes of a group have in common. */
export interface FaultClass {
  readonly fault: string;
  /** The affected role, or the scheduled target if the role differed between systems. */
  readonly role: string;
  /** Omitted for the time without faults, and for a whole run. */
  readonly parameters?: FaultParameters;
}

/** Equal for the same class. */
export const keyOf = ({ fault, role, parameters = {} }: FaultClass): string =>
  JSON.stringify([fault, role, Object.entries(parameters).sort(([a], [b]) => (a < b ? -1 : 1))]);

/** Copies the class from a record with other fields. */
export const classOf = ({ fault, role, parameters }: FaultClass): FaultClass => ({
  fault,
  role,
  ...(parameters && { parameters }),
});

export interface EpisodeGroup extends FaultClass {
  /** Whether each injection hit the same roles in all systems. */
  readonly isAlike: boolean;
  readonly episodes: readonly GroupedEpisode[];
}

export interface GroupedEpisode {
  readonly system: string;
  /** The index of its round. */
  readonly round: number;
  readonly episode: Episode;
}

/** What a role says besides the nodes: that they were cut off, or hit in turn. */
const mannerOf = (role: string): string => /( in turn)?( cut off)?$/.exec(role)?.[0] ?? '';

/**
 * In a leaderless system all nodes are equivalent. A fault that hit as many of them, in the same
 * manner, therefore takes the role that it had in the round's other systems.
 */
export function matched(round: Round, leaderless: ReadonlySet<string>): Round {
  const others = Object.entries(round).find(([system]) => !leaderless.has(system))?.[1] ?? [];
  const byFiring = new Map(others.map((episode) => [episode.firing, episode]));
  const inStep = (episode: Episode): Episode => {
    const other = episode.firing === undefined ? undefined : byFiring.get(episode.firing);
    const isEquivalent =
      other !== undefined &&
      other.nodesHit === episode.nodesHit &&
      mannerOf(other.role) === mannerOf(episode.role);
    return isEquivalent ? { ...episode, role: other.role } : episode;
  };
  return Object.fromEntries(
    Object.entries(round).map(([system, episodes]) => [
      system,
      leaderless.has(system) ? episodes.map(inStep) : episodes,
    ]),
  );
}

/**
 * If the leader of `system` is unknown, so are the roles that its faults hit. Faults that were
 * aimed alike everywhere are then compared by their target, such as any one node.
 */
export function byTarget(round: Round, system: string): Round {
  const blind = new Map(round[system]?.map((episode) => [episode.firing, episode]));
  const inStep = (episode: Episode): Episode => {
    const other = blind.get(episode.firing);
    return other !== undefined && other.target === episode.target
      ? { ...episode, role: other.role }
      : episode;
  };
  return Object.fromEntries(
    Object.entries(round).map(([name, episodes]) => [name, episodes.map(inStep)]),
  );
}

/** The fault and the affected role of each injection that took effect. */
const rolesByFiring = (episodes: readonly Episode[]): ReadonlyMap<string, string> =>
  new Map(
    episodes.flatMap(({ firing, fault, role }) =>
      firing === undefined ? [] : [[firing, `${fault} ${role}`]],
    ),
  );

/**
 * The injections that hit different roles in the round's systems, or did not take effect in one of
 * them.
 */
function unlikeFirings(round: Round): ReadonlySet<string> {
  const systems = Object.values(round).map(rolesByFiring);
  const firings = new Set(systems.flatMap((roles) => [...roles.keys()]));
  const isAlike = (firing: string): boolean =>
    new Set(systems.map((roles) => roles.get(firing))).size === 1;
  return new Set([...firings].filter((firing) => !isAlike(firing)));
}

/**
 * In order of appearance, except that the whole run and the time without faults come first, and
 * comparable groups precede the others.
 */
export function groupsOf(rounds: readonly Round[]): EpisodeGroup[] {
  const groups = new Map<string, EpisodeGroup & { readonly episodes: GroupedEpisode[] }>();
  for (const [round, systems] of rounds.entries()) {
    const unlike = unlikeFirings(systems);
    const all = Object.entries(systems).flatMap(([system, episodes]) =>
      episodes.map((episode) => ({ system, round, episode })),
    );
    for (const one of all) {
      const { fault, target, firing } = one.episode;
      // Whole runs are comparable if all their injections are.
      const isAlike =
        firing === undefined ? fault === faultFree || unlike.size === 0 : !unlike.has(firing);
      const role = isAlike || target === undefined ? one.episode.role : target;
      const own = classOf({ ...one.episode, role });
      const key = `${keyOf(own)} ${isAlike}`;
      const group = groups.get(key) ?? { ...own, isAlike, episodes: [] };
      groups.set(key, group);
      group.episodes.push(one);
    }
  }
  const place = ({ fault, isAlike }: EpisodeGroup): number =>
    [wholeRun, faultFree, fault].indexOf(fault) * 2 + (isAlike ? 0 : 1);
  return [...groups.values()].toSorted((a, b) => place(a) - place(b));
}

/** One schedule entry, over all runs. */
export interface Firing extends FaultClass {
  /** Mean times over the runs. */
  readonly startMs: number;
  readonly endMs: number;
}

/** In chronological order. */
export function firingsOf(rounds: readonly Round[]): Firing[] {
  const episodes = rounds.flatMap((round) => Object.values(round).flat());
  const byFiring = Map.groupBy(
    episodes.filter(({ span }) => span !== undefined),
    ({ firing }) => firing,
  );

  return [...byFiring.values()]
    .flatMap((own) => {
      const [first] = own;
      if (first === undefined) return [];
      const isAlike = own.every(({ role }) => role === first.role);
      return {
        ...classOf(first),
        role: isAlike ? first.role : (first.target ?? first.role),
        startMs: meanOf(own.map(({ span }) => span?.startMs ?? 0)),
        endMs: meanOf(own.map(({ span }) => span?.endMs ?? 0)),
      };
    })
    .toSorted((a, b) => a.startMs - b.startMs);
}
