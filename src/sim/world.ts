/**
 * The simulated cluster as faults see it: every method of `World`, each change taking effect at
 * once.
 */

import { Claims } from '#nemesis/world/claims';
import { combinedRate } from '#nemesis/world/clock-rate';
import type { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { MessageFilters } from '#nemesis/world/message-filters';
import { all } from '#nemesis/world/serial';
import { describeShutdown } from '#nemesis/world/shutdown';
import {
  type CutStyle,
  type DiskTrouble,
  type HeldConnections,
  type Link,
  type LinkQuality,
  type Node,
  Unavailable,
  type World,
} from '#nemesis/world/world';
import type { SimEvent } from './events.ts';
import { KilledWhileStarting, type SimProcess } from './process.ts';
import type { SimTimeline } from './timeline.ts';

/** The links between nodes, as faults see them. */
export interface FaultyLinks {
  readonly filters?: MessageFilters;
  link(
    from: Node,
    to: Node,
  ): { readonly isStream: boolean; readonly carriesBytes?: boolean; break(): void };
  shape(from: Node, to: Node, cut: CutStyle | undefined, quality: LinkQuality): void;
  hold?(links: readonly Link[], choose?: (count: number) => number): Hold;
}

export interface Hold extends HeldConnections {
  release(): void;
}

export interface WorldParts {
  /** Throws RangeError for an unknown node. */
  readonly nodeOf: (name: Node) => SimProcess;
  readonly damaged: DamagedNodes;
  readonly network: FaultyLinks;
  /** Partitions a node from its clients; undefined heals the partition. */
  readonly cutClients: (node: Node, style: CutStyle | undefined) => void;
  readonly timeline: SimTimeline;
  readonly witness: ((event: SimEvent) => void) | undefined;
}

/** The part of a `World` that does not depend on what the nodes run. */
export type FaultSurface = Pick<
  World,
  'nowNs' | 'links' | 'clients' | 'processes' | 'clocks' | 'disks'
>;

type LinkWant =
  | { readonly kind: 'cut'; readonly style: CutStyle }
  | { readonly kind: 'degraded'; readonly quality: LinkQuality };

const strength: readonly CutStyle[] = ['hold', 'drop', 'refuse'];

/** Of several partitions on one route, the most restrictive wins. */
const strongest = (styles: readonly CutStyle[]): CutStyle | undefined =>
  strength.findLast((style) => styles.includes(style));

/**
 * Delays add up, probabilities combine independently, and the smallest bandwidth or slice size
 * wins.
 */
function combined(qualities: readonly LinkQuality[]): LinkQuality {
  const out: Record<string, number> = {};
  for (const { latencyMs, jitterMs, loss, duplicates, reordered, ...limits } of qualities) {
    for (const [name, value] of Object.entries({ latencyMs, jitterMs })) {
      if (value !== undefined) out[name] = (out[name] ?? 0) + value;
    }
    for (const [name, value] of Object.entries({ loss, duplicates, reordered })) {
      if (value !== undefined) out[name] = 1 - (1 - (out[name] ?? 0)) * (1 - value);
    }
    for (const [name, value] of Object.entries(limits)) {
      if (value !== undefined) out[name] = Math.min(out[name] ?? value, value);
    }
  }
  return out;
}

const nameOf = ({ from, to }: Link): string => `${from}->${to}`;

export function faultSurface(parts: WorldParts): FaultSurface {
  const { nodeOf, timeline } = parts;
  return {
    nowNs: () => timeline.nowNs(),
    links: links(parts),
    clients: clients(parts),
    processes: processes(nodeOf),
    clocks: clocks(parts, nodeOf),
    disks: diskFaults(parts, nodeOf),
  };
}

function links({ network }: WorldParts): World['links'] {
  const owned = new Claims<LinkWant>((name, wants) => {
    const [from = '', to = ''] = name.split('->');
    const cuts = wants.flatMap((want) => (want.kind === 'cut' ? [want.style] : []));
    const qualities = wants.flatMap((want) => (want.kind === 'degraded' ? [want.quality] : []));
    network.shape(from, to, strongest(cuts), combined(qualities));
  });
  const holds = new Map<string, readonly Hold[]>();
  const hold = network.hold?.bind(network);
  return {
    hold:
      hold &&
      ((owner, chosen, choose) => {
        const held = hold(chosen, choose);
        holds.set(owner, [...(holds.get(owner) ?? []), held]);
        return held;
      }),
    filter: network.filters?.add.bind(network.filters),
    async cut(owner, chosen, style) {
      for (const link of chosen) owned.add(owner, nameOf(link), { kind: 'cut', style });
    },
    async degrade(owner, chosen, quality) {
      for (const link of chosen) refuseWithoutEffect(network, link, quality);
      for (const link of chosen) {
        const isOld = (want: LinkWant): boolean => want.kind === 'degraded';
        owned.drop(owner, nameOf(link), isOld);
        owned.add(owner, nameOf(link), { kind: 'degraded', quality });
      }
    },
    async reset(chosen) {
      for (const { from, to } of chosen) {
        const link = network.link(from, to);
        if (!link.isStream) {
          throw new Unavailable('links carry datagrams here: there is no connection to reset');
        }
        link.break();
      }
    },
    async heal(owner) {
      for (const held of holds.get(owner) ?? []) held.release();
      holds.delete(owner);
      network.filters?.remove(owner);
      owned.release(owner);
    },
  };
}

/** A fault that is recorded as installed and does nothing would be false evidence. */
function refuseWithoutEffect(network: FaultyLinks, { from, to }: Link, quality: LinkQuality): void {
  if (quality.sliceBytes !== undefined && network.link(from, to).carriesBytes !== true) {
    throw new Unavailable('messages are never split into chunks in this simulation');
  }
  const { duplicates = 0, reordered = 0 } = quality;
  if (network.link(from, to).isStream && duplicates + reordered > 0) {
    throw new Unavailable(
      'links are streams here, which never duplicate or reorder messages; choose the transport "datagram" in the sim options',
    );
  }
}

function clients({ cutClients }: WorldParts): World['clients'] {
  const owned = new Claims<CutStyle>((node, styles) => cutClients(node, strongest(styles)));
  return {
    async cut(owner, chosen, style) {
      for (const node of chosen) owned.add(owner, node, style);
    },
    async heal(owner) {
      owned.release(owner);
    },
  };
}

function processes(nodeOf: (name: Node) => SimProcess): World['processes'] {
  const owned = new Claims<'kill' | 'terminate' | 'pause'>(() => undefined);
  /**
   * Brings the node into the state that the remaining claims require, and resolves when it is
   * there.
   */
  const settle = async (name: Node): Promise<void> => {
    const node = nodeOf(name);
    if (owned.on(name).includes('kill')) return;
    if (owned.on(name).includes('terminate')) {
      // A paused node handles its SIGTERM when it resumes.
      if (!owned.on(name).includes('pause')) node.resume();
      return;
    }
    if (owned.on(name).includes('pause')) {
      if (node.end !== undefined) return;
      await startUnlessBroken(node);
      // Another owner may have released its claim meanwhile.
      if (owned.on(name).includes('pause')) node.pause();
      return;
    }
    node.resume();
    await ensureUp(node);
  };
  return {
    async kill(owner, name, unsynced = 'kept') {
      const node = nodeOf(name);
      owned.add(owner, name, 'kill');
      return node.kill(unsynced);
    },
    async terminate(owner, name, graceMs) {
      const node = nodeOf(name);
      owned.add(owner, name, 'terminate');
      const outcome = node.isDown ? 'was not running' : await node.terminate?.(graceMs);
      owned.add(owner, name, 'kill');
      node.kill('kept');
      return outcome ?? describeShutdown({ code: null, signal: 'SIGTERM' }, 0);
    },
    async pause(owner, name) {
      const node = nodeOf(name);
      if (node.isDown) throw new Error(`cannot pause ${name}: it is not running`);
      owned.add(owner, name, 'pause');
      await node.start();
      if (owned.on(name).includes('pause')) node.pause();
    },
    release: (owner) => all(owned.release(owner).map(settle)),
  };
}

/**
 * A node that crashed is not restarted: the crash is the finding. One that exited because of a disk
 * fault waits until that fault is healed. It may already be, because a paused node exits only when
 * it resumes.
 */
async function ensureUp(node: SimProcess): Promise<void> {
  const { end } = node;
  if (end?.cause === 'system')
    throw new Error(`node ${node.id} is down, it ended by itself: ${end.error}`);
  if (end !== undefined && (end.isForGood || node.disk.isFailing)) return;
  await startUnlessBroken(node);
}

/** Starts the node. It has not failed to start if a disk fault or another fault's kill stops it. */
async function startUnlessBroken(node: SimProcess): Promise<void> {
  await node.start().catch((error: unknown) => {
    if (!(error instanceof KilledWhileStarting) && node.end?.cause !== 'injected') throw error;
  });
}

function clocks({ timeline }: WorldParts, nodeOf: (name: Node) => SimProcess): World['clocks'] {
  const owned = new Claims<number>((name, rates) => {
    nodeOf(name).setClock((clock, nowNs) => clock.setRate(nowNs, combinedRate(rates)));
  });
  return {
    async adjust(owner, name, { offsetMs = 0, rate = 1 }) {
      const node = nodeOf(name);
      if (offsetMs !== 0) node.setClock((clock, nowNs) => clock.jump(nowNs, offsetMs));
      if (rate !== 1) owned.add(owner, name, rate);
      return node.clock.read(timeline.nowNs());
    },
    async release(owner) {
      owned.release(owner);
    },
  };
}

function diskFaults(
  { damaged, timeline, witness }: WorldParts,
  nodeOf: (name: Node) => SimProcess,
): World['disks'] {
  const owned = new Claims<DiskTrouble>((name, troubles) =>
    nodeOf(name).disk.setTroubles(troubles),
  );
  return {
    refusal: (name, damage) =>
      damaged.refusal(name) ?? (damage && nodeOf(name).disk.refusal?.(damage)),
    async trouble(owner, name, trouble) {
      owned.add(owner, name, trouble);
    },
    async damage(name, damage) {
      const node = nodeOf(name);
      if (!node.isDown)
        throw new RangeError(`cannot damage the disk of ${name} while it runs: kill it first`);
      const reason = damaged.refusal(name);
      if (reason !== undefined) throw new Unavailable(reason);
      const done = node.disk.damage(damage);
      damaged.add(name);
      witness?.({ kind: 'damaged', timeNs: timeline.nowNs(), node: name, damage: done });
      return { node: name, done };
    },
    /** Restarts the nodes that exited because of the disk fault. */
    release: (owner) =>
      all(
        owned.release(owner).map(async (name) => {
          const node = nodeOf(name);
          if (node.end?.cause === 'injected' && !node.disk.isTroubled)
            await startUnlessBroken(node);
        }),
      ),
  };
}
