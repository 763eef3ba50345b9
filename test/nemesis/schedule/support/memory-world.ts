/** An in-memory `World` that tracks process states and the faults that own each link. */

import type { Clock } from '#nemesis/schedule/clock';
import {
  type CutStyle,
  type Link,
  type LinkQuality,
  type Node,
  Unavailable,
  type World,
} from '#nemesis/world/world';

export interface MemoryWorld extends World {
  /** Set by the test: the current leaders. */
  leading: readonly Node[];
  /** Set by the test: nodes for which kill, pause and restart fail. */
  stubborn: readonly Node[];
  /** Set by the test: the error of those failures. Default: a node error. */
  refusal: Error | undefined;
  /** Set by the test: nodes with nothing on disk yet. */
  blank: readonly Node[];
  state(node: Node): 'up' | 'paused' | 'down';
  /** The blocked links, as `a->b`, sorted. */
  cutLinks(): readonly string[];
  /** Whether every fault is healed. */
  isWhole(): boolean;
  /** The calls so far: `kill n1`, `reset n1->n2`, `release`. */
  readonly log: readonly string[];
}

type Hold = { readonly kind: 'kill' | 'pause'; readonly node: Node };

export function memoryWorld(
  nodes: readonly Node[],
  clock: Pick<Clock, 'nowNs'> = { nowNs: () => 0 },
): MemoryWorld {
  const log: string[] = [];
  const qualities = new Map<string, LinkQuality>();
  const clientCuts = new Set<string>();
  const troubles = new Set<string>();
  const damaged = new Set<Node>();
  const cuts = new Map<string, { links: readonly Link[]; style: CutStyle }>();
  const holds = new Map<string, Hold[]>();
  const held = (node: Node, kind: Hold['kind']) =>
    [...holds.values()].flat().some((hold) => hold.node === node && hold.kind === kind);
  const refuseIfStubborn = (node: Node) => {
    if (world.stubborn.includes(node)) throw world.refusal ?? new Error(`${node} does not obey`);
  };
  const hold = async (owner: string, kind: Hold['kind'], node: Node) => {
    holds.set(owner, [...(holds.get(owner) ?? []), { kind, node }]);
    log.push(`${kind} ${node}`);
    refuseIfStubborn(node);
  };
  let members = nodes;
  let spares = 0;
  const world: MemoryWorld = {
    get nodes() {
      return members;
    },
    leading: nodes.slice(0, 1),
    stubborn: [],
    refusal: undefined,
    blank: [],
    leaders: async () => world.leading.filter((node) => world.state(node) === 'up'),
    nowNs: clock.nowNs,
    links: {
      cut: async (owner, links, style) => {
        log.push(`cut ${links.length}`);
        cuts.set(owner, { links: [...(cuts.get(owner)?.links ?? []), ...links], style });
      },
      degrade: async (owner, _, quality) => {
        qualities.set(owner, quality);
      },
      reset: async (links) => {
        log.push(`reset ${links.length}`);
      },
      heal: async (owner) => {
        log.push('heal');
        cuts.delete(owner);
        qualities.delete(owner);
      },
    },
    clients: {
      cut: async (owner) => {
        clientCuts.add(owner);
      },
      heal: async (owner) => {
        clientCuts.delete(owner);
      },
    },
    clocks: {
      adjust: async (owner, node, { offsetMs = 0, rate = 1 }) => {
        log.push(`clock ${node}`);
        troubles.add(`clock ${owner}`);
        return { offsetMs, rate };
      },
      release: async (owner) => {
        troubles.delete(`clock ${owner}`);
      },
    },
    disks: {
      trouble: async (owner, node) => {
        log.push(`disk ${node}`);
        troubles.add(`disk ${owner}`);
      },
      refusal: (node) =>
        damaged.has(node) || 2 * (damaged.size + 1) < nodes.length
          ? undefined
          : `${node} is one of the last that are sound`,
      damage: async (node) => {
        if (world.state(node) !== 'down') throw new Error(`${node} runs`);
        if (world.blank.includes(node)) throw new Unavailable(`${node} has nothing to damage`);
        log.push(`damage ${node}`);
        damaged.add(node);
      },
      release: async (owner) => {
        troubles.delete(`disk ${owner}`);
      },
    },
    processes: {
      kill: (owner, node, unsynced = 'kept') =>
        hold(owner, 'kill', node).finally(() => unsynced !== 'kept' && log.push(unsynced)),
      pause: (owner, node) => hold(owner, 'pause', node),
      release: async (owner) => {
        const released = holds.get(owner) ?? [];
        for (const { node } of released) refuseIfStubborn(node);
        log.push('release');
        holds.delete(owner);
      },
    },
    operator: {
      startSpare: async () => {
        spares += 1;
        return `n${nodes.length + spares}`;
      },
      changeMembers: async (change) => {
        const wanted = change(members);
        if (wanted === undefined) return { kind: 'unconfirmed', why: 'it is so already' };
        log.push(`members ${wanted.join(',')}`);
        if (world.refusal !== undefined) return { kind: 'unconfirmed', why: world.refusal.message };
        members = wanted;
        return { kind: 'confirmed' };
      },
      handOver: async (to = members.find((node) => node !== world.leading[0])) => {
        log.push(`lead ${to}`);
        if (world.refusal !== undefined) return { kind: 'unconfirmed', why: world.refusal.message };
        world.leading = to === undefined ? [] : [to];
        return { kind: 'confirmed' };
      },
      reconfigure: async (node) => log.push(`options ${node}`),
      changing: async () => world.leading[0],
      settled: async () => undefined,
    },
    state: (node) => (held(node, 'kill') ? 'down' : held(node, 'pause') ? 'paused' : 'up'),
    cutLinks: () =>
      [
        ...new Set(
          [...cuts.values()].flatMap((cut) => cut.links.map(({ from, to }) => `${from}->${to}`)),
        ),
      ].sort(),
    isWhole: () =>
      cuts.size + qualities.size + clientCuts.size + troubles.size === 0 &&
      nodes.every((node) => world.state(node) === 'up'),
    log,
  };
  return world;
}
