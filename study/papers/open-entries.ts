/**
 * The leader is lost while many of its entries are on most nodes, but not known to be committed:
 * what the next election costs.
 */

import type { Node } from '../../nemesis/world/world.ts';
import { SimCluster, simOptionsSchema } from '../../src/builtin/sim/index.ts';
import { simulatedProgram } from './program.ts';

/** T, ms. */
const electionTimeoutMs = 1000;
/** Of each entry, bytes. */
const entryBytes = 1000;
/** Of each link. */
const bytesPerSecond = 10_000_000;

const nodes: readonly Node[] = ['n1', 'n2', 'n3', 'n4', 'n5'];

export interface Cost {
  /** What nodes sent each other from the loss of the leader until the next one was elected. */
  readonly electionBytes: number;
  /** From the beginning of the campaign that was won until a new write succeeded. */
  readonly untilWriteMs: number;
}

const steady = (ms: number) => ({ min: ms, mean: ms });

class Trial {
  readonly #cluster: SimCluster;
  readonly #signal = new AbortController().signal;
  #campaignNs = 0;
  #onLeader: (leader: Node) => void = () => undefined;

  constructor(system: string, seed: number) {
    this.#cluster = new SimCluster({
      nodes,
      // No acknowledgement arrives, so every entry has a message in flight.
      program: simulatedProgram(system, {
        electionTimeoutMs,
        heartbeatMs: 100,
        maxInflight: 4096,
      }),
      seed,
      options: simOptionsSchema.parse({
        network: { latencyMs: steady(1), clientLatencyMs: steady(0) },
        disk: { fsyncMs: steady(1) },
        clients: { attemptTimeoutMs: 60_000 },
      }),
      measure: true,
      observe: ({ ev, node, timeNs }) => {
        if (ev === 'becomeCandidate') this.#campaignNs = timeNs;
        else if (ev === 'becomeLeader') this.#onLeader(node);
      },
    });
  }

  run(entries: number): Promise<Cost> {
    return this.#cluster.timeline.until(this.#play(entries));
  }

  async #play(entries: number): Promise<Cost> {
    const { links, processes } = this.#cluster.world;
    const all = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : [{ from, to }])));
    await links.degrade('bandwidth', all, { bytesPerSecond });
    await this.#sleep(5 * electionTimeoutMs);
    const leader = await this.#leader();
    const others = nodes.filter((node) => node !== leader);
    const sessions = new Map(others.map((node) => [node, this.#cluster.connect(node)]));
    for (const session of sessions.values()) {
      await session.call({ f: 'write', key: 'before', value: 1 }, 10_000);
    }
    const [late = '', ...followers] = others;
    await this.#leaveOpen(leader, { entries, late, followers });
    const before = this.#sentBy(others);
    const elected = new Promise<{ readonly next: Node; readonly bytes: number }>((resolve) => {
      this.#onLeader = (next) => {
        this.#cluster.timeline.touch();
        resolve({ next, bytes: this.#sentBy(others) });
      };
    });
    await processes.kill('trial', leader);
    await links.heal('open');
    const { next, bytes } = await elected;
    const outcome = await sessions.get(next)?.call({ f: 'write', key: 'after', value: 1 }, 60_000);
    if (outcome?.kind !== 'ok')
      throw new Error(`${next} leads and does not write: ${outcome?.kind}`);
    const untilWriteMs = (this.#cluster.timeline.nowNs() - this.#campaignNs) / 1e6;
    return { electionBytes: bytes - before, untilWriteMs };
  }

  /** All followers but one get the entries, and the leader hears from none of them. */
  async #leaveOpen(
    leader: Node,
    {
      entries,
      late,
      followers,
    }: { readonly entries: number; readonly late: Node; readonly followers: readonly Node[] },
  ): Promise<void> {
    const value = 'x'.repeat(entryBytes);
    const clients = Array.from({ length: entries }, () => this.#cluster.connect(leader));
    // A client's first request opens its session, which is an entry of its own.
    await Promise.all(clients.map((client) => client.call({ f: 'read', key: 'before' }, 10_000)));
    await Promise.all(
      clients.map((client, i) => client.call({ f: 'write', key: `k${i}`, value: 1 }, 10_000)),
    );
    const ackLinks = [...followers, late].map((from) => ({ from, to: leader }));
    await this.#cluster.world.links.cut('open', [...ackLinks, { from: leader, to: late }], 'drop');
    clients.forEach((client, i) => {
      void client.call({ f: 'write', key: `k${i}`, value }, 60_000);
    });
    // Long enough for the slowest link, and shorter than any election timeout.
    await this.#sleep(0.6 * electionTimeoutMs);
    for (const client of clients) client.close();
    const statuses = await this.#cluster.statuses();
    const lengths = followers.map((node) => statuses.find((one) => one.node === node)?.lastIndex);
    const length = statuses.find(({ node }) => node === leader)?.lastIndex;
    if (lengths.some((one) => one !== length)) {
      throw new Error(`logs end at ${lengths.join(', ')}, the leader's at ${length}`);
    }
  }

  async #leader(): Promise<Node> {
    const statuses = await this.#cluster.statuses();
    const leader = statuses.find(({ role }) => role === 'leader')?.node;
    if (leader === undefined) throw new Error('a cluster without faults has no leader');
    return leader;
  }

  /** Bytes, so far. */
  #sentBy(senders: readonly Node[]): number {
    return senders
      .map((node) => this.#cluster.node(node).status()?.counters.bytesSent ?? 0)
      .reduce((sum, bytes) => sum + bytes, 0);
  }

  #sleep(ms: number): Promise<void> {
    const { timeline } = this.#cluster;
    return timeline.sleepUntil(timeline.nowNs() + ms * 1e6, this.#signal);
  }
}

export const costOfElection = (system: string, entries: number, seed: number): Promise<Cost> =>
  new Trial(system, seed).run(entries);
