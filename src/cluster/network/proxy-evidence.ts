/** Evidence that nodes use the proxies of their links, and that they use no other route. */

import type { Link, Node } from '#nemesis/world/world';
import type { Machine } from '../machine.ts';
import { type ClusterPlan, orderedPairs } from '../plan.ts';
import { type ByteCounts, isEmbedded, type Proxies } from '../toxiproxy/proxies.ts';
import { directConnections, type NodeSockets } from './direct-connections.ts';
import { linkName } from './links.ts';
import type { Evidence } from './proven-links.ts';
import { socketTable, type TcpSocket } from './socket-table.ts';

type Servers = ReadonlyMap<Machine, Proxies>;
type Counts = () => Promise<ReadonlyMap<string, ByteCounts> | undefined>;

const identityOf = ({ local, remote }: TcpSocket): string =>
  [local, remote]
    .map(({ host, port }) => `${host}:${port}`)
    .sort()
    .join(' ');

/**
 * For upstream Toxiproxy, which counts bytes only when a connection ends, if at all: 1 in both
 * directions for a proxy that has been dialled while its upstream was listening. Closed connections
 * stay in the kernel's table for a minute, so those of earlier runs are excluded.
 */
function connectionCounts(proxies: ClusterPlan['proxies']): Counts {
  const table = () => socketTable('self', { withClosed: true });
  const earlier = new Set(table()?.map(identityOf));
  const used = new Map<string, ByteCounts>();
  return async () => {
    const sockets = table();
    if (sockets === undefined) return undefined;
    const listening = new Set(sockets.flatMap((one) => (one.isListening ? [one.local.port] : [])));
    const dialled = new Set(
      sockets
        .filter((one) => !one.isListening && !earlier.has(identityOf(one)))
        .flatMap(({ local, remote }) => [local, remote])
        .map(({ host, port }) => `${host}:${port}`),
    );
    for (const { name, listen, upstream } of proxies) {
      if (dialled.has(`${listen.host}:${listen.port}`) && listening.has(upstream.port)) {
        used.set(name, { upstream: 1, downstream: 1 });
      }
    }
    return used;
  };
}

/** One for each server that carries links. */
function countersOf(plan: ClusterPlan, servers: Servers): Promise<readonly Counts[]> {
  const names = new Set(plan.linkProxies.values());
  const counters = [...servers].flatMap(([machine, server]) => {
    const own = plan.proxies.filter((one) => one.machine === machine && names.has(one.name));
    const choose = async (): Promise<Counts> =>
      isEmbedded(await server.version()) ? () => server.carried() : connectionCounts(own);
    return own.length === 0 ? [] : [choose()];
  });
  return Promise.all(counters);
}

/** The sockets of the nodes that run on `machine`. */
async function socketsOn(
  machine: Machine,
  plan: ClusterPlan,
  pidOf: (node: Node) => number | undefined,
): Promise<readonly (readonly [Node, NodeSockets])[]> {
  const running = [...plan.nodes.values()].flatMap(({ node, machine: its }) => {
    const pid = pidOf(node);
    return pid === undefined || its !== machine ? [] : [{ node, pid }];
  });
  if (running.length === 0) return [];
  const { address } = machine;
  const sockets = await machine.sockets(running.map(({ pid }) => pid));
  return running.flatMap(({ node }, i) => {
    const found = sockets[i];
    return found === undefined ? [] : [[node, { ...found, address }] as const];
  });
}

/** To be called before the first node starts. */
export async function proxyEvidence(
  plan: ClusterPlan,
  servers: Servers,
  pidOf: (node: Node) => number | undefined,
): Promise<Evidence> {
  const counters = await countersOf(plan, servers);
  return {
    countsBytes:
      counters.length > 0 &&
      (await Promise.all([...servers.values()].map((one) => one.version()))).every(isEmbedded),
    async carried() {
      const counts = await Promise.all(counters.map((count) => count()));
      if (counts.includes(undefined)) return undefined;
      const byProxy = new Map(counts.flatMap((one) => [...(one ?? [])]));
      const on = (link: Link) => byProxy.get(plan.linkProxies.get(linkName(link)) ?? '');
      // A node sends on the connections that it dialled and on those that it accepted.
      const sent = ({ from, to }: Link): number =>
        (on({ from, to })?.upstream ?? 0) + (on({ from: to, to: from })?.downstream ?? 0);
      return new Map(
        orderedPairs([...plan.nodes.keys()]).map((link) => [linkName(link), sent(link)]),
      );
    },
    async direct() {
      const scans = [...servers.keys()].map((machine) => socketsOn(machine, plan, pidOf));
      return directConnections(new Map((await Promise.all(scans)).flat()));
    },
  };
}
