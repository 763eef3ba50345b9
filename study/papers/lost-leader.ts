/** Measures how long a cluster is leaderless, over repeated leader kills. */

import type { Node } from '../../nemesis/world/world.ts';
import { fraction, pick, type Random, shuffle, stream } from '../../packages/core/random/random.ts';
import type { SimCluster } from '../../src/builtin/sim/index.ts';
import { clusterOf, type ElectionSetup, fineness, placeNodes } from './election-world.ts';

/** An election that has not ended by then is given up, ms. */
export const givenUpMs = 10_000;

interface Led {
  readonly timeNs: number;
  readonly leader: Node;
}

class Trial {
  readonly #setup: ElectionSetup;
  readonly #cluster: SimCluster;
  readonly #random: Random;
  /** Called for the next heartbeat, and for the next follower that learns of a new leader. */
  #onHeartbeat: (ns: number) => void = () => undefined;
  #onFollowing: (led: Led) => void = () => undefined;

  constructor(setup: ElectionSetup, seed: number) {
    this.#setup = setup;
    this.#random = stream(seed, 'trials');
    this.#cluster = clusterOf(setup, seed, {
      observe: (event) => {
        if (event.ev !== 'becomeFollower' || event.leader === null) return;
        this.#onFollowing({ timeNs: event.timeNs, leader: event.leader });
      },
      witness: (event) => {
        if (event.kind === 'sent' && event.message === 'heartbeat') this.#onHeartbeat(event.timeNs);
      },
    });
  }

  /**
   * Times without a leader, ms; `givenUpMs` for those that did not end. `behind` followers lack the
   * newest entry: they cannot win.
   */
  run(behind: number, kills: number): Promise<number[]> {
    return this.#cluster.timeline.until(this.#play(behind, kills));
  }

  async #play(behind: number, kills: number): Promise<number[]> {
    const lost: number[] = [];
    await placeNodes(this.#cluster, this.#setup);
    while (lost.length < kills) lost.push(await this.#killOnce(behind));
    return lost;
  }

  async #killOnce(behind: number): Promise<number> {
    const { world } = this.#cluster;
    const leader = await this.#settled();
    const followers = shuffle(
      this.#random,
      world.nodes.filter((node) => node !== leader),
    );
    const links = followers.slice(0, behind).map((to) => ({ from: leader, to }));
    const arrivalMs = this.#setup.oneWayMs[1] + 0.05;
    await world.links.cut('behind', links, 'drop');
    const connection = this.#cluster.connect(leader);
    const written = connection.call({ f: 'write', key: 'newest', value: 1 }, 60_000);
    await this.#sleep(arrivalMs);
    await world.links.heal('behind');
    await written;
    connection.close();
    const sentNs = await this.#next<number>((notify) => {
      this.#onHeartbeat = notify;
    });
    // All nodes have received it at the same moment; the lagging ones get nothing more before the
    // kill.
    await this.#sleep(arrivalMs);
    await world.links.cut('behind', links, 'drop');
    const { heartbeatMs } = this.#setup;
    const atMs = arrivalMs + fraction(this.#random) * Math.max(0, heartbeatMs - 2 * arrivalMs);
    await this.#sleep(atMs - (world.nowNs() - sentNs) / 1e6 / fineness);
    await world.processes.kill('trial', leader);
    await world.links.heal('behind');
    const killedNs = world.nowNs();
    const led = await Promise.race([
      this.#next<Led>((notify) => {
        this.#onFollowing = (heard) => heard.leader !== leader && notify(heard);
      }),
      this.#sleep(givenUpMs),
    ]);
    await world.processes.release('trial');
    return led === undefined ? givenUpMs : (led.timeNs - killedNs) / 1e6 / fineness;
  }

  /** The leader, once all others follow it. */
  async #settled(): Promise<Node> {
    for (;;) {
      await this.#sleep(2 * this.#setup.electionTimeoutMs);
      const statuses = await this.#cluster.statuses();
      const [first] = statuses;
      const leader = first?.leader;
      const isSettled =
        statuses.length === this.#setup.nodes &&
        statuses.every((one) => one.leader === leader && one.lastIndex === first?.lastIndex);
      if (isSettled && leader !== undefined && leader !== null) return leader;
      if (statuses.every((one) => one.leader === undefined || one.leader === null)) {
        await this.#outOfStep();
      }
    }
  }

  /** Without randomized timeouts, nodes would split the vote forever, so one timer is shifted. */
  async #outOfStep(): Promise<void> {
    const { processes, nodes } = this.#cluster.world;
    await processes.kill('out of step', pick(this.#random, nodes));
    await this.#sleep(fraction(this.#random) * this.#setup.electionTimeoutMs);
    await processes.release('out of step');
  }

  #sleep(ms: number): Promise<undefined> {
    const { timeline } = this.#cluster;
    const untilNs = timeline.nowNs() + Math.max(0, ms) * fineness * 1e6;
    return timeline.sleepUntil(untilNs, new AbortController().signal).then(() => undefined);
  }

  #next<T>(subscribe: (notify: (value: T) => void) => void): Promise<T> {
    return new Promise((resolve) => {
      subscribe((value) => {
        this.#cluster.timeline.touch();
        resolve(value);
      });
    });
  }
}

export const lostLeaders = (
  setup: ElectionSetup,
  {
    behind,
    kills,
    seed,
  }: { readonly behind: number; readonly kills: number; readonly seed: number },
): Promise<number[]> => new Trial(setup, seed).run(behind, kills);
