/**
 * `--network namespaces`: every node has a network namespace and an address of its own, and faults
 * act on the packets between them.
 *
 *     client -> [Toxiproxy] -> gateway -> n1 <--veth--> router: nftables, [Toxiproxy] <--veth--> n2
 *     adapter ---------------> gateway -> n1
 */

import type { Node, World } from '#nemesis/world/world';
import { withCode } from '#packages/core/error-code';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { exists } from '../../launch.ts';
import { limits } from '../../limits.ts';
import type { Machine } from '../../machine.ts';
import { orderedPairs } from '../../plan.ts';
import { connectProxies } from '../../toxiproxy/proxies.ts';
import { startPoller } from '../../usage/poller.ts';
import { linesBothWays } from '../both-ways.ts';
import { socketsOf } from '../direct-connections.ts';
import { linkName, linksOver } from '../links.ts';
import type { Network, NetworkRequest } from '../network.ts';
import { type Evidence, provenLinks } from '../proven-links.ts';
import { createProxies } from '../proxy-fleet.ts';
import { startProxyLayer } from '../proxy-layer.ts';
import { linkMeter } from '../traffic-meters.ts';
import { maxNodes, reserveSubnet, type Subnet } from './addresses.ts';
import { FixedRoutes } from './fixed-routes.ts';
import { type Gateway, startGateway } from './gateway.ts';
import { prepareHostNames } from './host-names.ts';
import { PacketFaults } from './packet-faults.ts';
import { NamespacePower, type PlacedNode } from './power.ts';
import { openProbes } from './probes.ts';
import { PublishedPorts } from './published-ports.ts';
import {
  baseRules,
  faultRules,
  liberalTracking,
  listPayload,
  listTraffic,
  payloadIn,
  portMap,
  type Route,
  redirectRules,
  trafficIn,
} from './rules.ts';
import { createNamespaces, missingPrerequisite, type Namespace } from './spaces.ts';

/** This machine, as a node in a namespace sees it. */
const machineIn = (
  here: Machine,
  { host: address, space }: PlacedNode,
  ports: PublishedPorts,
  power: NamespacePower,
  prefix: readonly string[] | undefined,
): Machine => ({
  ...here,
  address,
  sockets: async (groups) => socketsOf(groups, space.pid),
  async launch(node, command, logFile) {
    // `nsenter` would report it only in the node's log.
    if (!exists(command)) {
      throw withCode(
        'missing-program',
        new HarnessFailure(`cannot start node ${node}: no such program: ${command.file}`),
      );
    }
    await power.on(node);
    await ports.expectStart();
    // A shell drops variables with names such as `node.id`, so they are set after the prefix.
    const dotted = Object.entries((prefix && command.env) ?? {}).flatMap(([name, value]) =>
      /\W/.test(name) && value !== undefined ? [`${name}=${value}`] : [],
    );
    const words = [
      ...(dotted.length > 0 ? ['/usr/bin/env', ...dotted] : []),
      command.file,
      ...command.args,
    ];
    const [file, ...args] = space.wrap(words, prefix);
    // The user's HTTP proxy is out of reach, and would get the requests for host names.
    const env = { ...(prefix && { no_proxy: '*', NO_PROXY: '*' }), ...command.env };
    const running = await here.launch(node, { ...command, file, args, env }, logFile);
    void running.ended.then(() => ports.refresh());
    return running;
  },
});

async function machinesOf(
  { here, guardian, fixed = [], onHarnessFailure: onFailure }: NetworkRequest,
  placed: readonly PlacedNode[],
  { subnet, gateway, power }: { subnet: Subnet; gateway: Gateway; power: NamespacePower },
  owner: AsyncDisposableStack,
): Promise<ReadonlyMap<Node, Machine>> {
  const prefixOf =
    fixed.length > 0 ? await prepareHostNames(placed, fixed, owner, guardian) : undefined;
  const machines = new Map<Node, Machine>();
  for (const one of placed) {
    const routes = fixed.length > 0 ? new FixedRoutes(one, fixed) : undefined;
    await routes?.install(placed, subnet.router);
    const ports = owner.use(new PublishedPorts({ ...one, gateway, routes, onFailure }));
    machines.set(one.node, machineIn(here, one, ports, power, prefixOf?.(one.node)));
  }
  return machines;
}

const routesOf = (nodes: readonly Node[], subnet: Subnet): readonly Route[] =>
  orderedPairs(nodes).map((link) => {
    const fromIndex = nodes.indexOf(link.from);
    const to = subnet.node(nodes.indexOf(link.to));
    return { name: linkName(link), from: subnet.node(fromIndex), to, fromIndex };
  });

/** Toxiproxy inside the router, with a proxy for every link. */
async function proxyLinks(
  { nodes, seed, shapedLinks }: NetworkRequest,
  routes: readonly Route[],
  gateway: Gateway,
  owner: AsyncDisposableStack,
): Promise<{ readonly links: World['links']; readonly redirects: readonly number[] } | undefined> {
  if (shapedLinks === false) return undefined;
  const { api, links } = await gateway.proxy(routes, seed);
  const { host, port } = await gateway.forward({ host: '127.0.0.1', port: 0 }, api);
  const server = connectProxies(`http://${host}:${port}`, { timeoutMs: limits.proxyRequest });
  const plans = links.map(({ listen, upstream }, i) => ({ name: `link-${i}`, listen, upstream }));
  // The proxies end with the gateway.
  const fleet = await createProxies(server, plans);
  const byLink = new Map(routes.map(({ name }, i) => [name, fleet.line(`link-${i}`)]));
  const lines = linesBothWays(orderedPairs(nodes), byLink, seed, 'link');
  owner.defer(() => lines.stop());
  return { links: linksOver(lines), redirects: links.map(({ redirectPort }) => redirectPort) };
}

async function loadRules(router: Namespace, rules: string): Promise<void> {
  await router.configure('exec nft -f -', rules).catch((error: unknown) => {
    const detail = String(error instanceof Error ? error.message : error)
      .split('\n', 2)
      .map((line) => line.slice(0, 200))
      .join('\n');
    throw new HarnessFailure(
      `nft rejected the rules of the network: ${detail}\nnext: check that nftables is 1.0.6 or newer, and that the kernel has nf_tables and its modules for NAT, reject and numgen`,
    );
  });
}

async function loadRedirects(
  router: Namespace,
  routes: readonly Route[],
  ports: readonly number[],
): Promise<void> {
  for (const rules of [redirectRules(routes, ports), ...portMap()]) await loadRules(router, rules);
  await router.configure(liberalTracking);
}

/**
 * Creates two namespaces and loads every kind of rule that a run can need. Throws HarnessFailure
 * with the remedy.
 */
export async function probeNamespaces(): Promise<void> {
  using subnet = await reserveSubnet();
  await using spaces = await createNamespaces(2, subnet);
  const routes = routesOf(['n1', 'n2'], subnet);
  await loadRules(spaces.router, baseRules(routes));
  await loadRedirects(spaces.router, routes, [1024, 1025]);
  const faults = faultRules(routes, (link) => [
    link === routes[0]?.name
      ? { kind: 'cut', style: 'refuse' }
      : { kind: 'quality', quality: { loss: 0.5 } },
  ]);
  await loadRules(spaces.router, faults);
}

function refuseUnsupported({ hosts, nodes, fixed = [] }: NetworkRequest): void {
  if (fixed.some(({ host }) => host === '::1')) {
    throw new BadInput(
      '`listen` has [::1], but network namespaces route only IPv4.\nnext: use --world sim',
    );
  }
  if (hosts !== undefined) {
    throw new BadInput('network namespaces are for nodes on this machine, not for --hosts');
  }
  if (nodes.length > maxNodes) {
    throw new BadInput(`network namespaces support ${maxNodes} nodes, spares included`);
  }
  const missing = missingPrerequisite();
  if (missing === undefined) return;
  const code = process.platform === 'linux' ? 'missing-program' : undefined;
  throw withCode(code, new HarnessFailure(`cannot create network namespaces: ${missing}`));
}

export async function namespaceNetwork(
  request: NetworkRequest,
  owner: AsyncDisposableStack,
): Promise<Network> {
  refuseUnsupported(request);
  const { nodes, fixed = [], onHarnessFailure: onFailure } = request;
  const subnet = owner.use(await reserveSubnet());
  const { router, nodes: spaces } = owner.use(await createNamespaces(nodes.length, subnet));
  const gateway = owner.use(startGateway(router, onFailure));
  const placed = spaces.map((space, i) => ({ node: nodes[i] ?? '', host: subnet.node(i), space }));
  const power = new NamespacePower(router, placed, fixed);
  const machines = await machinesOf(request, placed, { subnet, gateway, power }, owner);
  const routes = routesOf(nodes, subnet);
  const byAddress = new Map(placed.map(({ host, space }) => [host, space]));
  const starting = [
    startProxyLayer(request, { machines, isRouted: true }, owner),
    openProbes(byAddress.set(subnet.router, router), subnet.router, owner),
    proxyLinks(request, routes, gateway, owner),
  ] as const;
  // Nothing may still be starting when a failure disposes of `owner`.
  await Promise.allSettled(starting);
  const [layer, probes, proxied] = await Promise.all(starting);
  const load = (rules: string) => loadRules(router, rules);
  await load(baseRules(routes));
  if (proxied !== undefined) await loadRedirects(router, routes, proxied.redirects);
  const traffic = (protocols: 'all' | 'tcp') => async () =>
    trafficIn(await router.configure(listTraffic(protocols)), routes);
  const tcpTraffic = request.mayBypassProxies ? traffic('tcp') : undefined;
  const faults = new PacketFaults({ routes, load, probes, proxied: proxied?.links, tcpTraffic });
  await faults.verify(routes.map(({ name }) => name));
  const evidence: Evidence = {
    carried: traffic('all'),
    countsBytes: true,
    direct: async () => [],
    hint:
      fixed.length > 0
        ? 'Declare every address that the nodes dial in `listen`.'
        : 'Give each node the addresses in `peers`, and let it listen on the hosts in `listen`.',
  };
  const payload = owner.use(startPoller(listPayload, { prefix: router.enter }));
  return {
    plan: layer.plan,
    peerBytes: () => payload.poll().then((lines) => lines && { sent: payloadIn(lines) }),
    description: `${layer.description}, network namespaces`,
    links: request.mayBypassProxies ? provenLinks(faults, evidence) : faults,
    clients: layer.clients,
    setClientLine: layer.setClientLine,
    meters: { ...layer.meters, links: linkMeter(evidence) },
    evidence,
    power: request.halfOpen ? power : undefined,
    cutPackets: undefined,
  };
}
