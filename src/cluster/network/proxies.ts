/**
 * `--network proxies`, the default: every link is a TCP proxy in Toxiproxy. It needs no privileges
 * and also works with remote hosts.
 *
 *     client -> [proxy] -> n1 --[proxy n1->n2]--> n2        harness -> n1, past every proxy, for its status
 *                          n1 <--[proxy n2->n1]-- n2
 */

import { connectHosts, type RemoteMachine } from '../hosts/remote-machine.ts';
import { orderedPairs } from '../plan.ts';
import { linesBothWays } from './both-ways.ts';
import { bypassWatcher } from './bypass-signs.ts';
import { bypassedLinks } from './bypassed.ts';
import { proxiedLines } from './lines.ts';
import { linksOver } from './links.ts';
import type { Network, NetworkRequest } from './network.ts';
import { packetLinks, replaceable } from './packet-links.ts';
import { bytesCarried, type Evidence, provenLinks } from './proven-links.ts';
import { proxyEvidence } from './proxy-evidence.ts';
import { startProxyLayer } from './proxy-layer.ts';
import { linkMeter } from './traffic-meters.ts';

/** Losing a host is a failure of the harness. */
async function connectAll(
  { hosts = [], folder, onHarnessFailure }: NetworkRequest,
  owner: AsyncDisposableStack,
): Promise<readonly RemoteMachine[]> {
  if (hosts.length === 0) return [];
  const machines = await connectHosts(hosts, folder);
  for (const machine of machines) {
    owner.use(machine);
    void machine.broken.then(onHarnessFailure);
  }
  return machines;
}

/**
 * Inspecting the sockets is costly, so it happens once, when the workload has made the nodes
 * connect.
 */
const inspectedSample = 3;

/** The proxies' counts, unless nodes also have connections past them. */
function proxiedBytes(evidence: Evidence, mayBypass: boolean): Network['peerBytes'] {
  let samples = 0;
  let isComplete = true;
  return async () => {
    samples += 1;
    if (mayBypass && samples === inspectedSample)
      isComplete = (await evidence.direct()).length === 0;
    return isComplete ? bytesCarried(evidence) : undefined;
  };
}

export async function proxyNetwork(
  request: NetworkRequest,
  owner: AsyncDisposableStack,
): Promise<Network> {
  const { nodes, here, seed, hosts = [] } = request;
  const remotes = await connectAll(request, owner);
  request.signal.throwIfAborted();
  const layout = {
    machines: new Map(nodes.map((node, i) => [node, remotes[i] ?? here])),
    servers: new Map(remotes.map((remote) => [remote, remote.proxies])),
    ...(request.bypassProxies === true && { isRouted: true as const }),
  };
  const layer = await startProxyLayer(request, layout, owner);
  const { plan, servers, clients, setClientLine } = layer;
  const description = [layer.description, ...hosts].join(', ');
  if (request.bypassProxies === true) {
    return { plan, description, clients, setClientLine, ...bypassedLinks(request, plan, owner) };
  }
  const proxies = layer.lines(plan.linkProxies);
  const lines = request.answersPeers
    ? linesBothWays(orderedPairs(nodes), proxies, seed, layer.prefix)
    : proxiedLines(proxies, ['upstream'], seed, layer.prefix);
  owner.defer(() => lines.stop());
  const evidence = await proxyEvidence(plan, servers, request.pidOf);
  const [links, replace] = replaceable(
    request.mayBypassProxies ? provenLinks(linksOver(lines), evidence) : linksOver(lines),
  );
  const filtered = [...plan.nodes.values()].flatMap(({ node, peerListen, clientListen }, i) => {
    const host = remotes[i];
    return host === undefined
      ? []
      : [[node, { host, listeners: [peerListen, clientListen] }] as const];
  });
  let isFiltered = false;
  const cutPackets = async (): Promise<void> => {
    replace(await packetLinks(new Map(filtered)));
    isFiltered = true;
  };
  return {
    plan,
    description,
    peerBytes: proxiedBytes(evidence, request.mayBypassProxies),
    links,
    limitsEachConnection: !layer.isEmbedded && remotes.length === 0,
    clients,
    setClientLine,
    meters: {
      ...layer.meters,
      // Packet filters act on traffic that the proxies do not count.
      links: async (on) => (isFiltered ? undefined : linkMeter(evidence)(on)),
      watchBypass: bypassWatcher(request, plan, layer.local, owner),
    },
    evidence,
    cutPackets: filtered.length > 0 ? cutPackets : undefined,
  };
}
