/**
 * Links of programs that may bypass them. Partitioning an unused link does nothing, and such a run
 * would pass without testing anything. So a link fault fails if its nodes have had no traffic,
 * if that cannot be established, or if nodes are seen to bypass the proxies.
 */

import { Bypassed } from '#nemesis/world/meters';
import { regionsOwner } from '#nemesis/world/regions';
import { type Link, type Node, Unavailable, type World } from '#nemesis/world/world';
import type { DirectConnection } from './direct-connections.ts';
import { linkName } from './links.ts';

export interface Evidence {
  /**
   * By link, a number that is positive once it has carried traffic; undefined: there is no way to
   * tell.
   */
  carried(): Promise<ReadonlyMap<string, number> | undefined>;
  /** Whether those numbers are bytes. */
  readonly countsBytes?: boolean;
  /** Connections between nodes that bypass the proxies. */
  direct(): Promise<readonly DirectConnection[]>;
  /** Advice about unused links, if it differs from the default. */
  readonly hint?: string;
}

/** The bytes that each link has carried; undefined if they are not counted. */
export async function bytesCarried(evidence: Evidence) {
  const sent = evidence.countsBytes ? await evidence.carried() : undefined;
  return sent && ({ unit: 'byte', sent } as const);
}

/** How often the nodes' sockets are inspected during a link fault. */
const pollMs = 500;

const unusedHint =
  'Give each node the addresses in `peers`, and no others, and let it listen at `listen.peer`; name other peer ports in `peerPorts`.';

const unproven =
  'there is no evidence that the nodes use their links: upstream Toxiproxy has no live byte counts, and this system has no /proc/net/tcp. Use `--toxiproxy embedded`.';

const directText = ({ from, to, port }: DirectConnection): string =>
  `${from} is connected directly to port ${port} of ${to}, which bypasses the proxies. ` +
  'If the nodes learn addresses from each other, use `--network namespaces` (Linux). Otherwise give each node only the addresses in `peers`.';

const isBetween = (links: readonly Link[], { from, to }: Link): boolean =>
  links.some(
    (link) => (link.from === from && link.to === to) || (link.from === to && link.to === from),
  );

/** Watches for connections that bypass the links of one fault. */
class BypassWatch {
  readonly #links: readonly Link[];
  readonly #evidence: Evidence;
  readonly #timer: NodeJS.Timeout;
  #found: DirectConnection | undefined;

  constructor(links: readonly Link[], evidence: Evidence) {
    this.#links = links;
    this.#evidence = evidence;
    // If the inspection fails, the next explicit `inspect` reports the error.
    this.#timer = setInterval(() => void this.inspect().catch(() => undefined), pollMs);
    this.#timer.unref();
  }

  async inspect(): Promise<DirectConnection | undefined> {
    if (this.#found === undefined) {
      const direct = await this.#evidence.direct();
      this.#found ??= direct.find((one) => isBetween(this.#links, one));
    }
    if (this.#found !== undefined) this.stop();
    return this.#found;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

const areUnused = (links: readonly Link[], carried: ReadonlyMap<string, number>): boolean =>
  links.every((link) => (carried.get(linkName(link)) ?? 0) === 0);

const noTraffic = (links: readonly Link[]): string =>
  `no traffic has passed ${links.slice(0, 4).map(linkName).join(', ')}${links.length > 4 ? ', ...' : ''}`;

/**
 * Whether the links are unused although the set-up is right, as between two followers: their nodes
 * use other links, and none bypasses them. A fault on them is skipped, and is no evidence.
 */
async function areIdle(
  links: readonly Link[],
  carried: ReadonlyMap<string, number>,
  evidence: Evidence,
): Promise<boolean> {
  const nodes = links.flatMap(({ from, to }) => [from, to]);
  return (
    areUnused(links, carried) &&
    silentAmong(nodes, carried, []).length === 0 &&
    (await evidence.direct()).length === 0
  );
}

/** Wraps links so that each fault proves that it took effect. */
export function provenLinks(links: World['links'], evidence: Evidence): World['links'] {
  const watches = new Map<string, BypassWatch>();
  const proven = async <T>(
    owner: string,
    on: readonly Link[],
    act: () => Promise<T>,
  ): Promise<T> => {
    const carried = await evidence.carried();
    if (carried !== undefined && (await areIdle(on, carried, evidence))) {
      throw new Unavailable(`${noTraffic(on)}: the nodes do not use these links, only others`);
    }
    const result = await act();
    if (carried === undefined) throw new Error(unproven);
    if (areUnused(on, carried)) {
      throw new Error(
        `${noTraffic(on)}: the nodes do not use these links. ${evidence.hint ?? unusedHint}`,
      );
    }
    watches.get(owner)?.stop();
    const watch = new BypassWatch(on, evidence);
    watches.set(owner, watch);
    const bypass = await watch.inspect();
    if (bypass !== undefined) throw new Bypassed(directText(bypass));
    return result;
  };
  return {
    cut: (owner, on, style) => proven(owner, on, () => links.cut(owner, on, style)),
    degrade: (owner, on, quality) =>
      owner === regionsOwner
        ? links.degrade(owner, on, quality)
        : proven(owner, on, () => links.degrade(owner, on, quality)),
    reset: (on) => links.reset(on),
    async heal(owner) {
      const watch = watches.get(owner);
      watches.delete(owner);
      const inspection = watch?.inspect();
      watch?.stop();
      await Promise.all([inspection, links.heal(owner)]);
      const bypass = await inspection;
      if (bypass !== undefined) throw new Error(`during the fault, ${directText(bypass)}`);
    },
  };
}

function silentAmong(
  nodes: readonly Node[],
  carried: ReadonlyMap<string, number>,
  direct: readonly Link[],
): readonly Node[] {
  const used = [
    ...[...carried].filter(([, bytes]) => bytes > 0).flatMap(([name]) => name.split('->')),
    ...direct.flatMap(({ from, to }) => [from, to]),
  ];
  return nodes.filter((node) => !used.includes(node));
}

/**
 * Each call checks again, and returns the nodes that have never been seen in contact with another.
 * Empty if that cannot be known.
 */
export function silenceWatch(
  nodes: readonly Node[],
  evidence: Evidence,
): () => Promise<readonly Node[]> {
  let silent = nodes.length < 2 ? [] : nodes;
  return async () => {
    if (silent.length === 0) return silent;
    const carried = await evidence.carried();
    silent = carried === undefined ? [] : silentAmong(silent, carried, await evidence.direct());
    return silent;
  };
}

/**
 * Why a fault on the links of these nodes would have no effect; undefined if all use their links
 * and none bypasses them. `affectsDirect`: faults also affect connections that bypass the proxies.
 */
export async function unusedLinks(
  nodes: readonly Node[],
  evidence: Evidence,
  affectsDirect = false,
): Promise<string | undefined> {
  const direct = await evidence.direct();
  const [bypass] = direct;
  if (bypass !== undefined && !affectsDirect) return directText(bypass);
  const carried = await evidence.carried();
  if (nodes.length < 2) return undefined;
  if (carried === undefined) return unproven;
  const silent = silentAmong(nodes, carried, direct);
  if (silent.length === 0) return undefined;
  return `no traffic has passed the links of ${silent.join(', ')}, in or out, so faults on them would have no effect. ${evidence.hint ?? unusedHint}`;
}
