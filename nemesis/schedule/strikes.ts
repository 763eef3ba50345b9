/**
 * Records which nodes a fault affects, and when; one such interval is a strike. A rolling kill
 * affects one node after another, and a partition only those that lose their majority. Faults
 * receive a wrapper of the world that does the recording.
 */

import { canMakeProgress, type Roles, uniformRoles } from '#packages/core/roles';
import type { Link, Node, World } from '../world/world.ts';
import type { Clock } from './clock.ts';

export interface Strike {
  /**
   * `cut`: the node cannot exchange messages with a majority. `no-clients`: its clients cannot
   * reach it. `stopping`: from SIGTERM to its exit, after which it is `killed`.
   */
  readonly kind: 'killed' | 'stopping' | 'paused' | 'cut' | 'no-clients' | 'clock';
  readonly node: Node;
  /** When the effect was verified, in ns since the start of the run. */
  readonly startNs: number;
  /** When its heal was verified. */
  readonly endNs: number;
  /** For `stopping`: how it ended, such as `exited with code 0 after 12 ms`. */
  readonly outcome?: string;
}

const after = <T>(done: Promise<T>, record: () => void): Promise<T> =>
  done.then((seen) => {
    record();
    return seen;
  });

interface Open extends Strike {
  endNs: number;
  outcome?: string;
}

/**
 * The nodes that these cuts separate from every quorum. A node that serves no clients only needs to
 * reach one that does.
 */
export function cutOff(
  nodes: readonly Node[],
  links: readonly Link[],
  roles: Roles = uniformRoles(nodes),
): readonly Node[] {
  const lost = new Map(nodes.map((node) => [node, new Set<Node>()]));
  for (const { from, to } of links) {
    lost.get(from)?.add(to);
    lost.get(to)?.add(from);
  }
  return nodes.filter((node) => {
    const left = nodes.filter((other) => lost.get(node)?.has(other) !== true);
    if (roles.servers.includes(node)) return !canMakeProgress(left, roles);
    return !roles.servers.some((server) => left.includes(server));
  });
}

/** Records strikes by the owner of the change. */
export class StrikeLog {
  readonly #world: World;
  readonly #clock: Pick<Clock, 'nowNs'>;
  readonly #rolesOf: (nodes: readonly Node[]) => Roles;
  readonly #strikes = new Map<string, Open[]>();
  /** The links that are cut now, by owner. */
  readonly #cuts = new Map<string, readonly Link[]>();
  /** The recording wrapper of the world. */
  readonly world: World;

  /** `clock` must be the one that timestamps the faults. */
  constructor(
    world: World,
    clock: Pick<Clock, 'nowNs'>,
    rolesOf: (nodes: readonly Node[]) => Roles = uniformRoles,
  ) {
    this.#rolesOf = rolesOf;
    this.#world = world;
    this.#clock = clock;
    this.world = this.#recorded();
  }

  /** The owner's strikes in order of their start. Active ones are reported as ending now. */
  of(owner: string): readonly Strike[] {
    const nowNs = this.#clock.nowNs();
    return (this.#strikes.get(owner) ?? []).map((strike) => ({
      ...strike,
      endNs: Math.min(strike.endNs, nowNs),
    }));
  }

  /** The nodes that the owner has sent SIGTERM, and that still run. */
  stopping(owner: string): readonly Node[] {
    return (this.#strikes.get(owner) ?? [])
      .filter(({ kind, endNs }) => kind === 'stopping' && endNs === Infinity)
      .map(({ node }) => node);
  }

  /**
   * Whether the node can now exchange messages with a quorum of nodes that run, under the faults of
   * all owners together.
   */
  reachesQuorum(node: Node): boolean {
    const { nodes } = this.#world;
    const unreached = [...this.#strikes.values()]
      .flat()
      .filter(({ kind, endNs }) => (kind === 'killed' || kind === 'paused') && endNs === Infinity)
      .map((strike) => ({ from: node, to: strike.node }));
    if (unreached.some(({ to }) => to === node)) return false;
    const links = [...unreached, ...[...this.#cuts.values()].flat()];
    return !cutOff(nodes, links, this.#rolesOf(nodes)).includes(node);
  }

  #cut(owner: string, links: readonly Link[]): void {
    const { nodes } = this.#world;
    this.#cuts.set(owner, [...(this.#cuts.get(owner) ?? []), ...links]);
    this.#begin(owner, 'cut', cutOff(nodes, links, this.#rolesOf(nodes)));
  }

  #heal(owner: string): void {
    this.#cuts.delete(owner);
    this.#end(owner, 'cut');
  }

  async #shutDown(owner: string, node: Node, terminate: () => Promise<string>): Promise<string> {
    const strike: Open = { kind: 'stopping', node, startNs: this.#clock.nowNs(), endNs: Infinity };
    this.#strikes.set(owner, [...(this.#strikes.get(owner) ?? []), strike]);
    try {
      strike.outcome = await terminate();
    } finally {
      strike.endNs = this.#clock.nowNs();
    }
    this.#begin(owner, 'killed', [node]);
    return strike.outcome;
  }

  #begin(owner: string, kind: Strike['kind'], nodes: readonly Node[]): void {
    const own = this.#strikes.get(owner) ?? [];
    this.#strikes.set(owner, own);
    const startNs = this.#clock.nowNs();
    for (const node of nodes) {
      const isKnown = own.some(
        (one) => one.kind === kind && one.node === node && one.endNs === Infinity,
      );
      if (!isKnown) own.push({ kind, node, startNs, endNs: Infinity });
    }
  }

  #end(owner: string, ...kinds: readonly Strike['kind'][]): void {
    const endNs = this.#clock.nowNs();
    for (const strike of this.#strikes.get(owner) ?? []) {
      if (strike.endNs === Infinity && kinds.includes(strike.kind)) strike.endNs = endNs;
    }
  }

  #recorded(): World {
    const world = this.#world;
    const { links, clients, processes, clocks } = world;
    const shutDown = this.#shutDown.bind(this);
    return {
      get nodes() {
        return world.nodes;
      },
      operator: world.operator,
      lies: world.lies,
      meters: world.meters,
      limitsEachConnection: world.limitsEachConnection,
      leaders: () => world.leaders(),
      ...(world.lastLeaders && { lastLeaders: world.lastLeaders.bind(world) }),
      shardOf: (node) => world.shardOf?.(node),
      ...(world.notJoined && { notJoined: world.notJoined.bind(world) }),
      needsRestart: world.needsRestart,
      unresponsive: () => world.unresponsive?.() ?? [],
      nowNs: () => world.nowNs(),
      disks: world.disks,
      links: {
        cut: (owner, cut, style) =>
          after(links.cut(owner, cut, style), () => this.#cut(owner, cut)),
        degrade: (owner, those, quality) => links.degrade(owner, those, quality),
        hold: links.hold,
        filter: links.filter,
        reset: (those) => links.reset(those),
        heal: (owner) => after(links.heal(owner), () => this.#heal(owner)),
      },
      clients: {
        cut: (owner, nodes, style) =>
          after(clients.cut(owner, nodes, style), () => this.#begin(owner, 'no-clients', nodes)),
        heal: (owner) => after(clients.heal(owner), () => this.#end(owner, 'no-clients')),
      },
      processes: {
        kill: (owner, node, unsynced) =>
          after(processes.kill(owner, node, unsynced), () => this.#begin(owner, 'killed', [node])),
        get terminate(): World['processes']['terminate'] {
          const { terminate } = processes;
          return (
            terminate &&
            ((owner, node, graceMs) => shutDown(owner, node, () => terminate(owner, node, graceMs)))
          );
        },
        pause: (owner, node) =>
          after(processes.pause(owner, node), () => this.#begin(owner, 'paused', [node])),
        release: (owner) =>
          after(processes.release(owner), () => this.#end(owner, 'killed', 'paused')),
      },
      clocks: {
        adjust: (owner, node, change) =>
          after(clocks.adjust(owner, node, change), () => this.#begin(owner, 'clock', [node])),
        release: (owner) => after(clocks.release(owner), () => this.#end(owner, 'clock')),
      },
    };
  }
}
