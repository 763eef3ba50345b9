/**
 * What both kinds of network need: a plan with free ports, the Toxiproxy server of this machine,
 * and the proxies that the plan names.
 */

import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Node } from '#nemesis/world/world';
import { limits } from '../limits.ts';
import type { Machine } from '../machine.ts';
import { type Placement, planCluster, portsNeeded } from '../plan.ts';
import { reservePorts } from '../ports.ts';
import { startToxiproxy } from '../toxiproxy/discover.ts';
import { connectProxies, isEmbedded, type Proxies } from '../toxiproxy/proxies.ts';
import { type ToxiproxyOptions, toxiproxyText } from '../toxiproxy/server.ts';
import { trackProxy } from '../usage/harness.ts';
import { type LineProxy, proxiedLines, reconcile } from './lines.ts';
import { clientsOver } from './links.ts';
import { bypassedText, type Network, type NetworkRequest } from './network.ts';
import { createProxies, type ProxyFleet } from './proxy-fleet.ts';
import { clientMeter } from './traffic-meters.ts';

export interface Layout {
  readonly machines: ReadonlyMap<Node, Machine>;
  /** As in `Placement`. */
  readonly isRouted?: true;
  /** The Toxiproxy servers of remote hosts. */
  readonly servers?: ReadonlyMap<Machine, Proxies>;
}

export interface ProxyLayer
  extends Pick<Network, 'plan' | 'description' | 'clients' | 'setClientLine' | 'meters'> {
  /** Distinguishes this cluster's names from others on the same server. */
  readonly prefix: string;
  /** Whether this machine's server is Dissent's own, also if it was started separately. */
  readonly isEmbedded: boolean;
  /** This machine's server. */
  readonly local: Proxies;
  /** The Toxiproxy server of each machine that has one. */
  readonly servers: ReadonlyMap<Machine, Proxies>;
  /** The proxies with these names, under the same keys. */
  lines(names: ReadonlyMap<string, string>): ReadonlyMap<string, LineProxy>;
}

export function toxiproxyOptions(
  { toxiproxy, folder, seed }: Pick<NetworkRequest, 'toxiproxy' | 'folder' | 'seed'>,
  port: number | undefined,
): ToxiproxyOptions {
  const common = { port, logFile: join(folder, 'toxiproxy.log'), seed };
  return toxiproxy === 'auto' || toxiproxy === 'embedded' || toxiproxy === 'real'
    ? { ...common, prefer: toxiproxy }
    : { ...common, prefer: 'auto', url: toxiproxy };
}

/** Also finds a port for the API of Toxiproxy. */
async function planWithFreePorts(
  request: NetworkRequest,
  { machines, isRouted, servers }: Layout,
  owner: AsyncDisposableStack,
) {
  const { here, listeners, fixed = [], folder, ports: range } = request;
  const places: Placement = {
    here,
    nodes: machines,
    listeners,
    fixed,
    ...(isRouted && { isRouted }),
  };
  const remotes = [...(servers?.keys() ?? [])];
  // Namespaces publish their ports on this host, so they share its pool of free ports.
  const local = [...new Set([here, ...machines.values()])].filter((one) => !remotes.includes(one));
  const counts = local.map((machine) => portsNeeded(places, machine));
  const total = counts.reduce((sum, count) => sum + count, 1);
  const taken = new Set(fixed.map(({ port }) => port));
  const reserved = owner.use(await reservePorts(total + taken.size, range));
  const [apiPort, ...ports] = reserved.ports.filter((port) => !taken.has(port));
  const free = new Map<Machine, readonly number[]>(
    local.map((machine, i) => [machine, ports.splice(0, counts[i])]),
  );
  for (const one of remotes) free.set(one, await one.freePorts(portsNeeded(places, one), range));
  const prefix = `dissent-${randomBytes(4).toString('hex')}`;
  return { plan: planCluster(places, free, folder, prefix), apiPort, prefix };
}

export async function startProxyLayer(
  request: NetworkRequest,
  layout: Layout,
  owner: AsyncDisposableStack,
): Promise<ProxyLayer> {
  const { here, guardian, signal, seed } = request;
  const { plan, apiPort, prefix } = await planWithFreePorts(request, layout, owner);
  await mkdir(request.folder, { recursive: true });
  const toxiproxy = owner.use(await startToxiproxy(toxiproxyOptions(request, apiPort)));
  if (toxiproxy.pid !== undefined) await guardian.guard(toxiproxy.pid);
  if (!request.bypassProxies)
    owner.use(trackProxy(layout.servers?.size ? undefined : toxiproxy.pid));
  void toxiproxy.died.then(request.onHarnessFailure);
  signal.throwIfAborted();
  const local = connectProxies(toxiproxy.url, { timeoutMs: limits.proxyRequest });
  const isUpstream = !isEmbedded(toxiproxy.version);
  const servers = new Map<Machine, Proxies>([[here, local], ...(layout.servers ?? [])]);
  const fleetOf = new Map<string, ProxyFleet>();
  for (const [machine, server] of servers) {
    const own = plan.proxies.filter((proxy) => proxy.machine === machine);
    const fleet = owner.use(await createProxies(server, own, isUpstream));
    for (const { name } of own) fleetOf.set(name, fleet);
  }
  const line = (name: string): LineProxy => {
    const fleet = fleetOf.get(name);
    if (fleet === undefined) throw new RangeError(`no such proxy: ${name}`);
    return fleet.line(name);
  };
  const lines: ProxyLayer['lines'] = (names) =>
    new Map([...names].map(([key, name]) => [key, line(name)]));
  const clients = proxiedLines(lines(plan.clientProxies), ['upstream', 'downstream'], seed);
  owner.defer(() => clients.stop());
  return {
    plan,
    prefix,
    isEmbedded: !isUpstream,
    local,
    meters: isUpstream
      ? {}
      : { clients: clientMeter(local, (node) => plan.clientProxies.get(node)) },
    servers,
    lines,
    description: request.bypassProxies ? bypassedText : toxiproxyText(toxiproxy),
    clients: clientsOver(clients),
    setClientLine: (node, state) =>
      reconcile(line(plan.clientProxies.get(node) ?? ''), node, state),
  };
}
