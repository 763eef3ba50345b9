/**
 * Signs of traffic past the proxies that a sample of established connections misses: UDP sockets,
 * and closed TCP connections. The kernel does not say who opened a closed connection, so those of
 * the proxies and of this process are ruled out. For local nodes on Linux.
 */

import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { inBackground } from '#nemesis/observe/reading';
import type { Meters } from '#nemesis/world/meters';
import type { Node } from '#nemesis/world/world';
import { descendantsOf } from '#packages/process-clock/tree';
import type { ClusterPlan } from '../plan.ts';
import type { Proxies } from '../toxiproxy/proxies.ts';
import { inodesOf } from './direct-connections.ts';
import type { NetworkRequest } from './network.ts';
import { closedConnectionsTo, listeningIn, udpSockets } from './socket-table.ts';

/** A single one may be our own, abandoned before its port was known. */
const leastConnections = 2;

const remedy =
  'use --network namespaces (Linux) or --world sim; if this is not traffic between nodes, set `network: proxies` in the adapter';

const keyOf = (source: number, destination: number): string => `${source}->${destination}`;

interface Sample {
  /** The nodes' TCP listeners, by port. */
  readonly listeners: ReadonlyMap<number, Node>;
  /** The UDP sockets on which a node can receive from another, by port. */
  readonly udp: ReadonlyMap<number, Node>;
  readonly atMs: number;
}

async function sample({ nodes, pidOf }: NetworkRequest): Promise<Sample> {
  const atMs = performance.now();
  const [tcp, udp] = [await listeningIn(process.pid), udpSockets()];
  const owners = new Map<string, Node>();
  for (const node of nodes) {
    const pid = pidOf(node);
    for (const inode of pid ? descendantsOf(pid).flatMap(inodesOf) : []) owners.set(inode, node);
  }
  const owned = (port: number, inode: string) => {
    const node = owners.get(inode);
    return node === undefined ? [] : [[port, node] as const];
  };
  const listeners = new Map(tcp.flatMap(({ port, inode }) => owned(port, inode)));
  const bound = new Map(udp.flatMap(({ local, inode }) => owned(local.port, inode)));
  const receivers = udp.filter(({ remote }) => remote.port === 0 || bound.has(remote.port));
  return {
    listeners,
    udp: new Map(receivers.flatMap(({ local, inode }) => owned(local.port, inode))),
    atMs,
  };
}

/** The connections that this process opens from now on. */
function ownConnections(owner: AsyncDisposableStack): ReadonlySet<string> {
  const keys = new Set<string>();
  const onSocket = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    // First, because another listener may close the socket.
    socket.prependOnceListener('connect', () =>
      keys.add(keyOf(socket.localPort ?? 0, socket.remotePort ?? 0)),
    );
  };
  subscribe('net.client.socket', onSocket);
  owner.defer(() => void unsubscribe('net.client.socket', onSocket));
  return keys;
}

/**
 * Returns the numbers in the arguments of the commands that have run since a time. An adapter's
 * status command, for one, dials the port that it is given.
 */
function watchCommands(
  { nodes, pidOf }: NetworkRequest,
  owner: AsyncDisposableStack,
): (sinceMs: number) => ReadonlySet<number> {
  const running = new Set<ChildProcess>();
  const endedMs = new Map<number, number>();
  const numbersIn = ({ spawnargs }: ChildProcess): number[] =>
    spawnargs
      .join(' ')
      .match(/\b\d{2,5}\b/g)
      ?.map(Number) ?? [];
  const onChild = (message: unknown): void => {
    const { process: child } = message as { readonly process: ChildProcess };
    child.once('spawn', () => running.add(child));
    child.once('exit', (_, signal) => {
      running.delete(child);
      // A killed node is no client.
      if (signal === 'SIGKILL') return;
      for (const number of numbersIn(child)) endedMs.set(number, performance.now());
    });
  };
  subscribe('child_process', onChild);
  owner.defer(() => void unsubscribe('child_process', onChild));
  return (sinceMs) => {
    const commands = [...running].filter(({ pid }) => !nodes.some((node) => pidOf(node) === pid));
    const ended = [...endedMs].flatMap(([number, ms]) => (ms >= sinceMs ? [number] : []));
    return new Set([...commands.flatMap(numbersIn), ...ended]);
  };
}

/** The dialled port of each connection since the sample that no proxy can have opened. */
async function closedConnections(
  { listeners, atMs }: Sample,
  own: ReadonlySet<string>,
  { proxies }: ClusterPlan,
  server: Proxies,
): Promise<readonly number[]> {
  const closed = closedConnectionsTo([...listeners.keys()], performance.now() - atMs);
  const byKey = new Map(closed.map(({ source, port }) => [keyOf(source, port), port]));
  const fresh = [...byKey].filter(([key]) => !own.has(key));
  if (fresh.length === 0) return [];
  const sources = await server.sourcePorts();
  const proxied = new Set(
    proxies.flatMap(
      ({ name, upstream }) => sources?.[name]?.map((port) => keyOf(port, upstream.port)) ?? [],
    ),
  );
  const opaque = new Set(sources ? [] : proxies.map(({ upstream }) => upstream.port));
  return fresh.flatMap(([key, port]) => (proxied.has(key) || opaque.has(port) ? [] : [port]));
}

/** A sign concerns the set-up, so it also counts against later faults on the node's links. */
export function bypassWatcher(
  request: NetworkRequest,
  plan: ClusterPlan,
  server: Proxies,
  owner: AsyncDisposableStack,
): Meters['watchBypass'] {
  const { udp, shortConnections } = request.doubts ?? {};
  if (process.platform !== 'linux' || !(udp || shortConnections)) return undefined;
  const own = ownConnections(owner);
  const commandPortsSince = watchCommands(request, owner);
  const signs = new Map<Node, string>();
  async function inspectSince(before: Sample): Promise<void> {
    // A resolver's socket does not last.
    const stillBound = new Set(udpSockets().map(({ local }) => local.port));
    for (const [port, node] of udp ? before.udp : []) {
      if (stillBound.has(port))
        signs.set(node, `${node} listens on UDP port ${port}, and the proxies carry only TCP`);
    }
    if (shortConnections === undefined) return;
    const dialled = await closedConnections(before, own, plan, server);
    const named = commandPortsSince(before.atMs);
    for (const [port, node] of before.listeners) {
      if (named.has(port)) continue;
      if (shortConnections === 'peer-port' && port !== plan.nodes.get(node)?.peerListen.port)
        continue;
      const count = dialled.filter((one) => one === port).length;
      if (count < leastConnections) continue;
      signs.set(node, `${count} short connections to port ${port} of ${node} bypassed the proxies`);
    }
  }
  return (links) => {
    const first = inBackground(sample(request));
    return async () => {
      await inspectSince(await first);
      const cause = links.map(({ from, to }) => signs.get(to) ?? signs.get(from)).find(Boolean);
      return cause === undefined ? undefined : { cause, remedy, isBypassed: true };
    };
  };
}
