/**
 * Partitions for nodes that discover each other and bypass the proxies: the receiving host filters
 * their packets. Each node needs its own host.
 */

import { Claims } from '#nemesis/world/claims';
import { all, serial } from '#nemesis/world/serial';
import { type CutStyle, type Link, type Node, Unavailable, type World } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { linkName } from './links.ts';

/**
 * A blocked source host. With `isRefused`, its connection attempts get a RST instead of timing out.
 */
export interface Blocked {
  readonly addresses: readonly string[];
  readonly isRefused: boolean;
}

/** The result of a TCP connection attempt; `silent` is a timeout. */
export type ConnectResult = 'open' | 'refused' | 'silent';

export interface FilteringHost {
  readonly host: string;
  /**
   * Call this first. Rejects if the host cannot filter packets. `harness` is the harness's address
   * as the host sees it.
   */
  openFilter(): Promise<{ readonly addresses: readonly string[]; readonly harness: string }>;
  /** Replaces the set of blocked sources. */
  block(sources: readonly Blocked[]): Promise<void>;
  echoes(from: readonly Address[], withinMs: number): Promise<readonly ConnectResult[]>;
}

/** A node's host and listening addresses. */
export interface FilteredNode {
  readonly host: FilteringHost;
  readonly listeners: readonly Address[];
}

/** A handshake takes one round trip, so a link that is silent for this long counts as blocked. */
const blockedTimeoutMs = 400;
/** The initial connectivity check allows a busy host more time. */
const reachableTimeoutMs = 3_000;

const unsupported = async (): Promise<never> => {
  throw new Unavailable(
    'the nodes bypass the proxies, so their links can be partitioned but not degraded or reset',
  );
};

/** Drops the addresses that several hosts have, such as those of container bridges. */
function uniqueAddresses(
  opened: ReadonlyMap<Node, readonly string[]>,
): ReadonlyMap<Node, string[]> {
  const every = [...opened.values()].flat();
  const isUnique = (address: string): boolean =>
    every.filter((one) => one === address).length === 1;
  return new Map([...opened].map(([node, addresses]) => [node, addresses.filter(isUnique)]));
}

/**
 * Opens every host's filter and returns each node's addresses. Throws Unavailable if peer traffic
 * cannot be filtered, or cannot be distinguished from other traffic.
 */
async function openAll(
  nodes: ReadonlyMap<Node, FilteredNode>,
): Promise<ReadonlyMap<Node, readonly string[]>> {
  const opened = new Map<Node, readonly string[]>();
  const harnesses = new Map<string, string>();
  const refusals: string[] = [];
  const opening = [...nodes].map(async ([node, { host }]) => {
    try {
      const { addresses, harness } = await host.openFilter();
      opened.set(node, addresses);
      harnesses.set(harness, host.host);
    } catch (error) {
      refusals.push(error instanceof Error ? error.message : String(error));
    }
  });
  await Promise.all(opening);
  if (refusals.length > 0) throw new Unavailable(refusals.join('; '));
  const own = uniqueAddresses(opened);
  for (const [node, addresses] of own) {
    const { host } = nodes.get(node)?.host ?? {};
    if (addresses.length === 0) throw new Unavailable(`${host} has more than one node`);
    if (addresses.some((one) => harnesses.has(one))) {
      throw new Unavailable(`${host} runs the harness, which has to reach all other hosts`);
    }
  }
  return own;
}

class PacketLinks implements Pick<World['links'], 'cut' | 'heal'> {
  readonly #nodes: ReadonlyMap<Node, FilteredNode>;
  readonly #addresses: ReadonlyMap<Node, readonly string[]>;
  readonly #claims = new Claims<CutStyle>();
  readonly #links = new Map<string, Link>();
  /** Verified partitions, by owner and link, so that probes do not slow down a flapping fault. */
  readonly #verified = new Set<string>();
  readonly #serialize = serial();

  constructor(
    nodes: ReadonlyMap<Node, FilteredNode>,
    addresses: ReadonlyMap<Node, readonly string[]>,
  ) {
    this.#nodes = nodes;
    this.#addresses = addresses;
    for (const from of nodes.keys())
      for (const to of nodes.keys())
        if (from !== to) this.#links.set(linkName({ from, to }), { from, to });
  }

  /**
   * Throws Unavailable unless the nodes are fully connected: otherwise a failed probe would prove
   * nothing.
   */
  async verifyConnectivity(): Promise<void> {
    await all(
      [...this.#links.values()].map(async (link) => {
        if ((await this.#probe(link, reachableTimeoutMs)) !== 'silent') return;
        throw new Unavailable(`${link.from} does not reach the host of ${link.to}`);
      }),
    );
  }

  async cut(owner: string, links: readonly Link[], style: CutStyle): Promise<unknown> {
    for (const link of links) this.#claims.add(owner, linkName(link), style);
    await this.#updateFilters(links);
    await all(links.map((link) => this.#verify(owner, link)));
    const how = (link: Link): string => (this.#isRefused(link) ? 'refused' : 'dropped');
    return Object.fromEntries(
      links.map((link) => [linkName(link), `all packets are ${how(link)}`]),
    );
  }

  async #verify(owner: string, link: Link): Promise<void> {
    const name = `${owner} ${linkName(link)}`;
    if (this.#verified.has(name)) return;
    const result = await this.#probe(link, blockedTimeoutMs);
    // The RST may be dropped on its way back.
    const isCut = result === 'silent' || (result === 'refused' && this.#isRefused(link));
    if (!isCut) throw new Error(`${link.from} still reaches the host of ${link.to}`);
    this.#verified.add(name);
  }

  async heal(owner: string): Promise<void> {
    const names = this.#claims.withdraw(owner);
    await this.#updateFilters(names.flatMap((name) => this.#links.get(name) ?? []));
    for (const name of names) this.#claims.finish(owner, name);
  }

  /** Sends each affected host its complete block list. */
  async #updateFilters(links: readonly Link[]): Promise<void> {
    await all(
      [...new Set(links.map(({ to }) => to))].map((to) =>
        this.#serialize(to, async () => {
          const cut = [...this.#links.values()].filter(
            (link) => link.to === to && this.#claims.on(linkName(link)).length > 0,
          );
          const sources = cut.map((link) => ({
            addresses: this.#addresses.get(link.from) ?? [],
            isRefused: this.#isRefused(link),
          }));
          await this.#nodes.get(to)?.host.block(sources);
        }),
      ),
    );
  }

  #isRefused(link: Link): boolean {
    return this.#claims.on(linkName(link)).every((style) => style === 'refuse');
  }

  /**
   * The best result over all the target's ports. A reachable host refuses connections to a closed
   * port.
   */
  async #probe({ from, to }: Link, withinMs: number): Promise<ConnectResult> {
    const listeners = this.#nodes.get(to)?.listeners ?? [];
    const results = (await this.#nodes.get(from)?.host.echoes(listeners, withinMs)) ?? [];
    return (
      results.find((one) => one === 'open') ?? results.find((one) => one === 'refused') ?? 'silent'
    );
  }
}

/** Links that delegate to an implementation which can be replaced before the first fault. */
export function replaceable(
  first: World['links'],
): readonly [links: World['links'], replace: (next: World['links']) => void] {
  let links = first;
  return [
    {
      cut: (owner, on, style) => links.cut(owner, on, style),
      degrade: (owner, on, quality) => links.degrade(owner, on, quality),
      reset: (on) => links.reset(on),
      heal: (owner) => links.heal(owner),
    },
    (next) => {
      links = next;
    },
  ];
}

/** Throws Unavailable if packet filters cannot partition these nodes. */
export async function packetLinks(nodes: ReadonlyMap<Node, FilteredNode>): Promise<World['links']> {
  const links = new PacketLinks(nodes, await openAll(nodes));
  await links.verifyConnectivity();
  return {
    cut: (owner, on, style) => links.cut(owner, on, style),
    heal: (owner) => links.heal(owner),
    degrade: unsupported,
    reset: unsupported,
  };
}
