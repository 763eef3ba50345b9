/**
 * Plays scenarios one after another, paced by what the cluster does:
 *
 *     normal service | assign roles | lag | faults, until calm or `holdMs` | heal | until settled
 *                                         ^ faultNs                        ^ healNs       endNs ^
 *
 * Each scenario thus meets a cluster that has recovered from the previous one, however long that
 * takes.
 */

import { writeLatenciesIn } from '#packages/core/metrics/service';
import type { NodeStatus } from '#packages/core/node-status';
import { independentStream, shuffle } from '#packages/core/random/random';
import { uniformRoles } from '#packages/core/roles';
import type { FaultRecord, PlayOptions } from '../schedule/player.ts';
import { type PlannedFault, validateSchedule } from '../schedule/validate.ts';
import type { Node } from '../world/world.ts';
import {
  attemptsSince,
  type CalmPeriod,
  untilCalm,
  usualThresholdMs,
  type Watched,
  watchLeaders,
} from './cluster-watch.ts';
import { untilHealedMs, withStrings } from './file.ts';
import { GrowingSchedule } from './growing-schedule.ts';
import { hubOf, type Sent } from './hub.ts';
import {
  type LeaderSighting,
  type PlannedScenario,
  type PlayedScenario,
  type ScenarioRecord,
  successorsIn,
} from './record.ts';

export interface ScenarioOptions extends PlayOptions, Pick<Watched, 'history'> {
  readonly scenarios: readonly PlannedScenario[];
  /** The offered requests per second. */
  readonly rate: number;
  readonly outageThresholdMs?: number | undefined;
  /** Whether any node may have any role. */
  readonly isLeaderless: boolean;
  /**
   * Whether a period is calm only at the baseline throughput. Leaders are then not polled, which
   * would disturb the short times that are measured.
   */
  readonly isFailover?: boolean;
  readonly statuses: () => Promise<readonly NodeStatus[]>;
  /** Resolves to undefined if the network does not count its traffic. */
  readonly sent: () => Promise<Sent | undefined>;
  /** Multiplies the rate of the workload by this factor from now on. */
  readonly setSpeedup: (factor: number) => void;
  readonly record: (record: ScenarioRecord) => void;
}

/** A cluster that does not serve normally within this time, or `holdMs`, gets no more faults. */
const recoveryMs = 30_000;

/** A lag that takes longer at the usual rate is built up faster, by at most `speedupMax`. */
const lagSeconds = 2;
const speedupMax = 20;
const lagMsMax = 120_000;

/** The leaders are polled this often in one calm period. */
const pollsPerCalm = 12;

/** The traffic is read over a third of a calm period, at most this often. */
const hubLooks = 3;

const leaderAdvice =
  'add `events.leader` to the adapter, or `leads` for a server, or `leaderless: true` if the system has no leader';

/** A precondition of a scenario does not hold. */
class Unmet extends Error {}

/** Replaces `n1` by the node of the first role, and so on. */
function withNodes(entries: readonly PlannedFault[], nodes: readonly Node[]) {
  if (nodes.length === 0) return entries;
  const rename = (text: string): string =>
    /^n\d+(,n\d+)*$/.test(text) ? text.replace(/n(\d+)/g, (_, n) => nodes[n - 1] ?? '') : text;
  const plain = entries.map(({ entry }) => entry);
  return validateSchedule(withStrings(plain, rename), {});
}

class ScenarioPlayer {
  readonly schedule: GrowingSchedule;
  readonly #options: ScenarioOptions;
  #usualThresholdMs = 0;
  /** The number of nodes that serve no clients without faults, as where only a leader does. */
  #usuallyUnserved = 0;
  /** The start of the latest period of normal service; undefined if the cluster has none now. */
  #readyNs: number | undefined;

  constructor(options: ScenarioOptions) {
    this.#options = options;
    this.schedule = new GrowingSchedule(options);
  }

  /** Waits for the first normal service. Nodes that are still starting get some more time. */
  async start(first: PlannedScenario): Promise<void> {
    const { clock, history } = this.#options;
    let patienceNs: number | undefined;
    this.#readyNs = await untilCalm(this.#options, {
      sinceNs: clock.nowNs(),
      calmMs: first.settleMs / 2,
      limitMs: Math.max(recoveryMs, first.holdMs),
      limits: () => {
        this.#usualThresholdMs = usualThresholdMs(history);
        return this.#limits({ ...first, slowdownMs: 0 });
      },
      accepts: ({ unserved }) => {
        patienceNs ??= clock.nowNs() + first.settleMs * 1e6;
        this.#usuallyUnserved = unserved.length;
        return unserved.length === 0 || clock.nowNs() >= patienceNs;
      },
    });
  }

  /** Rejects with Unmet, after which faults may still be in effect. */
  async play(scenario: PlannedScenario): Promise<PlayedScenario> {
    const { clock, world, isLeaderless, isFailover } = this.#options;
    const readyNs = this.#readyNs;
    if (readyNs === undefined) throw new Unmet('the cluster did not serve steadily without faults');
    const nodes = await this.#assignRoles(scenario);
    const roles = Object.fromEntries(scenario.roles.map((role, i) => [role, nodes[i] ?? '']));
    const own = this.#options.schedule.filter(({ entry }) => entry.sequence === scenario.name);
    const entries = withNodes(own, nodes);
    const first = this.schedule.length;
    const lagging = entries.slice(0, scenario.lag?.entries ?? 0);
    const missedWrites = await this.#buildLag(scenario, lagging, roles);
    const terms = [await this.#highestTerm()];
    const everyMs = scenario.calmMs / pollsPerCalm;
    const watch =
      isLeaderless || isFailover ? undefined : watchLeaders(world, this.#options, everyMs);
    const sightings = watch?.sightings ?? [];
    try {
      const faultNs = clock.nowNs();
      const isCalm = await this.#hold(scenario, entries.slice(lagging.length), first, sightings);
      const healNs = clock.nowNs();
      // A paused node delays its status until the heal has resumed it.
      const termAtHeal = this.#highestTerm();
      this.schedule.heal(first);
      terms.push(await termAtHeal);
      await this.schedule.records;
      if (entries.length > 0) await this.#settle(scenario);
      const endNs = clock.nowNs();
      terms.push(await this.#highestTerm());
      const { thresholdMs } = this.#limits(scenario);
      const times = { readyNs, faultNs, healNs, endNs };
      const lag = missedWrites === undefined ? {} : { missedWrites };
      const { name } = scenario;
      const isSettled = this.#readyNs !== undefined;
      return { name, roles, thresholdMs, ...times, isCalm, isSettled, ...lag, sightings, terms };
    } finally {
      await watch?.stop();
    }
  }

  /** Heals what an unmet scenario has left. Resolves to false if no other can follow it. */
  async recover(scenario: PlannedScenario): Promise<boolean> {
    // The entries of a run must be played without gaps, since their indices identify them.
    const played = this.#options.schedule.findLastIndex(
      ({ entry }) => entry.sequence === scenario.name,
    );
    if (this.#readyNs === undefined || this.schedule.length !== played + 1) return false;
    this.schedule.heal(0);
    await this.schedule.records;
    await this.#settle(scenario);
    return true;
  }

  #limits({ thresholdMs, slowdownMs }: PlannedScenario) {
    const { rate, outageThresholdMs, isFailover = false } = this.#options;
    const usualMs = Math.max(this.#usualThresholdMs, thresholdMs);
    // A failover measurement applies the user's threshold afterwards, to whole outages.
    const given = isFailover ? undefined : outageThresholdMs;
    return { rate, thresholdMs: given ?? usualMs + slowdownMs, needsBaseline: isFailover };
  }

  async #highestTerm(): Promise<number> {
    const statuses = await this.#options.statuses().catch(() => []);
    return Math.max(0, ...statuses.map(({ term }) => term));
  }

  /** A node that reports none has the index 0. */
  async #commitIndices(): Promise<ReadonlyMap<Node, number>> {
    const statuses = await this.#options.statuses().catch(() => []);
    return new Map(statuses.map(({ node, commitIndex = 0 }) => [node, commitIndex]));
  }

  /** Returns a node for each role. Voters that serve clients are preferred as followers. */
  async #assignRoles(scenario: PlannedScenario): Promise<readonly Node[]> {
    const { name, roles, rolesFromTraffic } = scenario;
    if (roles.length === 0) return [];
    const { world, seed, isLeaderless, rolesOf = uniformRoles } = this.#options;
    const { servers, voters } = rolesOf(world.nodes);
    const rank = (node: Node): number => 2 * +servers.includes(node) + +voters.includes(node);
    const random = independentStream(seed, `scenario/${name}`);
    const order = shuffle(random, world.nodes).toSorted((a, b) => rank(b) - rank(a));
    if (isLeaderless && !rolesFromTraffic) return order;
    const leader = await (rolesFromTraffic ? this.#hub(scenario) : this.#reportedLeader(scenario));
    return [leader, ...order.filter((node) => node !== leader)];
  }

  async #reportedLeader({ calmMs }: PlannedScenario): Promise<Node> {
    const { world, clock, signal } = this.#options;
    for (let poll = 0; poll < pollsPerCalm && !signal.aborted; poll += 1) {
      const [leader] = await world.leaders().catch(() => []);
      if (leader !== undefined) return leader;
      await clock.sleepUntil(clock.nowNs() + Math.ceil((1e6 * calmMs) / pollsPerCalm), signal);
    }
    throw new Unmet('no node reported that it was the leader');
  }

  async #hub({ calmMs }: PlannedScenario): Promise<Node> {
    const { world, clock, signal, sent, rolesOf = uniformRoles } = this.#options;
    for (let look = 0; look < hubLooks && !signal.aborted; look += 1) {
      const before = await sent();
      if (before === undefined)
        throw new Unmet(
          `the leader is unknown, and this network does not count the traffic that would show it: use \`--toxiproxy embedded\`, or ${leaderAdvice}`,
        );
      await clock.sleepUntil(clock.nowNs() + Math.ceil((1e6 * calmMs) / 3), signal);
      const hub = hubOf(rolesOf(world.nodes).voters, before, (await sent()) ?? before);
      if (hub !== undefined) return hub;
    }
    throw new Unmet(
      `the leader is unknown, and no node is the hub of the traffic: ${leaderAdvice}`,
    );
  }

  /** Resolves to the number of acknowledged writes that the follower has missed. */
  async #buildLag(
    { lag, calmMs }: PlannedScenario,
    entries: readonly PlannedFault[],
    roles: Readonly<Record<string, Node>>,
  ): Promise<number | undefined> {
    if (lag === undefined) return undefined;
    const { clock, signal, history, rate, setSpeedup } = this.#options;
    await this.#inject(entries);
    const before = await this.#commitIndices();
    const fromNs = clock.nowNs();
    const speedup = Math.min(speedupMax, Math.max(1, (2 * lag.writes) / (rate * lagSeconds)));
    const pollNs = Math.ceil(Math.min(0.25e9, (1e9 * lag.writes) / (rate * speedup)));
    const missed = (): number =>
      writeLatenciesIn(attemptsSince(history, fromNs), { fromNs, toNs: Infinity }).length;
    const deadlineNs = fromNs + 1e6 * Math.max(lagMsMax, 2 * calmMs);
    setSpeedup(speedup);
    while (missed() < lag.writes && clock.nowNs() < deadlineNs && !signal.aborted)
      await clock.sleepUntil(clock.nowNs() + pollNs, signal);
    setSpeedup(1);
    // The requests of the faster load end before the measurement begins.
    if (speedup > 1) await clock.sleepUntil(clock.nowNs() + Math.ceil((1e6 * calmMs) / 6), signal);
    const [writes, node] = [missed(), roles[lag.role]];
    if (writes < lag.writes)
      throw new Unmet(`only ${writes} of ${lag.writes} writes succeeded without ${node}`);
    const after = await this.#commitIndices();
    const [from = 0, to = 0] = [before, after].map((all) => Math.max(0, ...all.values()));
    const own = after.get(node ?? '') ?? 0;
    if (own > (from + to) / 2)
      throw new Unmet(`${node} did not lag: its commit index was ${own}, and the highest ${to}`);
    return writes;
  }

  async #inject(entries: readonly PlannedFault[]): Promise<void> {
    const why = await this.schedule.add(entries);
    if (why !== undefined) throw new Unmet(`a fault could not be injected: ${why}`);
  }

  /** Injects the faults, ends the lag, and resolves to whether the cluster became calm in time. */
  async #hold(
    scenario: PlannedScenario,
    entries: readonly PlannedFault[],
    first: number,
    sightings: readonly LeaderSighting[],
  ) {
    const { clock } = this.#options;
    const beforeFaults = this.schedule.length;
    await this.#inject(entries);
    this.schedule.heal(first, beforeFaults);
    // The cluster must also be seen after the entries that end by themselves.
    const lastAt = Math.max(0, ...entries.map(({ entry }) => entry.at));
    const ends = entries.map(({ entry }) => (entry.for < untilHealedMs ? entry.at + entry.for : 0));
    const sinceNs = clock.nowNs() + 1e6 * (Math.max(lastAt, ...ends) - lastAt);
    const { calmMs, holdMs: limitMs } = scenario;
    const limits = () => this.#limits(scenario);
    // A new leader is sighted a little after the outage that it ends.
    const accepts = ({ fromNs }: CalmPeriod): boolean =>
      successorsIn(sightings).every(({ timeNs }) => timeNs < fromNs + (1e6 * calmMs) / 6);
    const wait = { sinceNs, calmMs, limitMs, limits, accepts };
    return (await untilCalm(this.#options, wait)) !== undefined;
  }

  async #settle(scenario: PlannedScenario): Promise<void> {
    const { clock, world } = this.#options;
    this.#readyNs = await untilCalm(this.#options, {
      sinceNs: clock.nowNs(),
      calmMs: scenario.settleMs,
      limitMs: Math.max(recoveryMs, scenario.holdMs),
      limits: () => this.#limits({ ...scenario, slowdownMs: 0 }),
      accepts: async ({ unserved }) =>
        unserved.length <= this.#usuallyUnserved && !(await world.notJoined?.())?.length,
    });
  }
}

/** Plays the scenarios, records each, and returns the records of the faults that were due. */
export async function playScenarios(options: ScenarioOptions): Promise<readonly FaultRecord[]> {
  const { scenarios, signal, record } = options;
  const over = new AbortController();
  const player = new ScenarioPlayer({ ...options, signal: AbortSignal.any([signal, over.signal]) });
  try {
    if (scenarios[0] !== undefined) await player.start(scenarios[0]);
    for (const scenario of scenarios) {
      const played = await player.play(scenario).catch((error: unknown): ScenarioRecord => {
        if (error instanceof Unmet) return { name: scenario.name, unmet: error.message };
        throw error;
      });
      if (signal.aborted) break;
      record(played);
      if ('unmet' in played && !(await player.recover(scenario))) break;
    }
  } finally {
    over.abort('the scenarios are over');
  }
  return player.schedule.records;
}
