/**
 * The gateway process, which runs in the router's namespace and ends when the harness does. It has
 * two jobs:
 *
 *     harness --> listener outside, on the node's address --> gateway --> node
 *     n1 --redirected--> departure --"port"--> [Toxiproxy n1->n2] --> arrival --as n1--> n2
 *
 * The harness creates the outside listeners and passes them over IPC; a socket stays in the
 * namespace where it was created.
 */

import { once } from 'node:events';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import type { Address } from '#packages/core/address';
import { arrival, departure, splice } from '../relay.ts';
import { redirected, standIn } from './addresses.ts';
import type { Route } from './rules.ts';

export type GatewayRequest =
  /** Comes with the listener. Its connections go to `to`, inside. */
  | { readonly kind: 'forward'; readonly key: string; readonly to: Address }
  /** Comes with a connection that the harness accepted before it had passed on the listener. */
  | { readonly kind: 'adopt'; readonly to: Address }
  | { readonly kind: 'close'; readonly key: string }
  | { readonly kind: 'proxy'; readonly routes: readonly Route[]; readonly seed: number };

/** The response to `proxy`. The proxies are for the harness to create. */
export interface Proxying {
  readonly api: Address;
  readonly links: readonly {
    readonly redirectPort: number;
    readonly listen: Address;
    readonly upstream: Address;
  }[];
}

const forwarded = new Map<string, Server>();

function forwardConnection(socket: Socket, to: Address): void {
  socket.allowHalfOpen = true;
  splice(socket, connect({ ...to, allowHalfOpen: true }));
}

async function listen(server: Server, host: string): Promise<number> {
  await once(server.listen({ host, port: 0 }), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Nothing else runs in this namespace, and these ports are below the ephemeral ones. */
const apiPort = 1024;
const host = '127.0.0.1';

async function proxy(routes: readonly Route[], seed: number): Promise<Proxying> {
  const { startEmbedded } = await import('#packages/toxiproxy-server/index');
  await startEmbedded({ host, port: apiPort, seed });
  const links = routes.map(async ({ to, fromIndex }, i) => {
    const link = { host, port: apiPort + 1 + i };
    const departing = departure(({ localAddress = '' }) => ({
      link,
      port: redirected.portIn(localAddress),
    }));
    const arriving = arrival((port) => ({ host: to, port, localAddress: standIn.of(fromIndex) }));
    return {
      redirectPort: await listen(departing, '0.0.0.0'),
      listen: link,
      upstream: { host, port: await listen(arriving, host) },
    };
  });
  return { api: { host, port: apiPort }, links: await Promise.all(links) };
}

async function serve(request: GatewayRequest, handle: unknown): Promise<Proxying | undefined> {
  switch (request.kind) {
    case 'proxy':
      return proxy(request.routes, request.seed);
    case 'forward':
      forwarded.set(
        request.key,
        (handle as Server).on('connection', (socket) => forwardConnection(socket, request.to)),
      );
      return undefined;
    case 'adopt':
      forwardConnection(handle as Socket, request.to);
      return undefined;
    case 'close':
      forwarded.get(request.key)?.close();
      forwarded.delete(request.key);
      return undefined;
  }
}

process.on('message', ({ id, request }: { id: number; request: GatewayRequest }, handle) => {
  void serve(request, handle).then((response) => process.send?.({ id, response }));
});
process.once('disconnect', () => process.exit(0));
// The harness may have died while this module was loading.
if (!process.connected) process.exit(0);
