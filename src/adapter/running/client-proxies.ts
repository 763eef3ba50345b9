/** A Toxiproxy between the clients and each node of a running cluster. */

import { randomBytes } from 'node:crypto';
import type { World } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { limits } from '../../cluster/limits.ts';
import { proxiedLines, reconcile } from '../../cluster/network/lines.ts';
import { clientsOver } from '../../cluster/network/links.ts';
import { bypassedText, type Network } from '../../cluster/network/network.ts';
import { createProxies } from '../../cluster/network/proxy-fleet.ts';
import { toxiproxyOptions } from '../../cluster/network/proxy-layer.ts';
import { clientMeter } from '../../cluster/network/traffic-meters.ts';
import { reservePorts } from '../../cluster/ports.ts';
import { startToxiproxy } from '../../cluster/toxiproxy/discover.ts';
import { connectProxies, isEmbedded } from '../../cluster/toxiproxy/proxies.ts';
import { toxiproxyText } from '../../cluster/toxiproxy/server.ts';
import { trackProxy } from '../../cluster/usage/harness.ts';
import type { StartContext } from '../../system-kind/system.ts';

export interface ClientProxies {
  readonly description: string;
  readonly clients: World['clients'];
  readonly meters: World['meters'];
  readonly address: (node: string) => Address;
  readonly setClientLine: Network['setClientLine'];
}

/** Everything is stopped with `owner`. */
export async function startClientProxies(
  upstreams: readonly Address[],
  {
    nodes,
    ports: range,
    folder,
    seed,
    toxiproxy,
    bypassProxies,
    onHarnessFailure,
  }: StartContext<unknown>,
  owner: AsyncDisposableStack,
): Promise<ClientProxies> {
  const [apiPort, ...ports] = owner.use(await reservePorts(1 + nodes.length, range)).ports;
  const options = { toxiproxy, folder, seed };
  const server = owner.use(await startToxiproxy(toxiproxyOptions(options, apiPort)));
  if (!bypassProxies) owner.use(trackProxy(server.pid));
  void server.died.then(onHarnessFailure);
  const prefix = `dissent-${randomBytes(4).toString('hex')}`;
  const address = (node: string): Address => ({
    host: '127.0.0.1',
    port: ports[nodes.indexOf(node)] as number,
  });
  const plans = nodes.map((node, i) => ({
    name: `${prefix}-${node}`,
    listen: address(node),
    upstream: upstreams[i] as Address,
  }));
  const api = connectProxies(server.url, { timeoutMs: limits.proxyRequest });
  const isUpstream = !isEmbedded(server.version);
  const fleet = owner.use(await createProxies(api, plans, isUpstream));
  const proxyOf = (node: string) => fleet.line(`${prefix}-${node}`);
  const setClientLine: Network['setClientLine'] = (node, state) =>
    reconcile(proxyOf(node), node, state);
  const proxies = new Map(nodes.map((node) => [node, proxyOf(node)]));
  const lines = proxiedLines(proxies, ['upstream', 'downstream'], seed);
  owner.defer(() => lines.stop());
  const description = bypassProxies ? bypassedText : toxiproxyText(server);
  const meters = isUpstream ? {} : { clients: clientMeter(api, (node) => `${prefix}-${node}`) };
  return { description, clients: clientsOver(lines), meters, address, setClientLine };
}
