/**
 * An HTTP forward proxy, for programs that advertise one URL per node and honour HTTP_PROXY, as Go
 * programs do. Each node has its own forwarder, which maps a peer's URL to the link to that peer.
 * The URLs are unroutable (TEST-NET-2 of RFC 5737), so nothing can bypass it.
 *
 *     n1 --GET http://198.51.100.2:7002/raft/stream/...--> forwarder of n1 --> link n1->n2 --> n2
 *
 * Bodies are streamed in both directions, and a failure on either side closes the other.
 */

import {
  type ClientRequest,
  createServer,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from 'node:http';
import type { Socket } from 'node:net';
import type { Address } from '#packages/core/address';

/** Link proxies by the `host:port` in request URLs. */
export type Routes = ReadonlyMap<string, Address>;

/** Undefined for an unknown destination. */
function routeOf(
  url: string | undefined,
  routes: Routes,
): { to: Address; path: string } | undefined {
  if (url === undefined || !URL.canParse(url)) return undefined;
  const { host, pathname, search } = new URL(url);
  const to = routes.get(host);
  return to === undefined ? undefined : { to, path: `${pathname}${search}` };
}

/** Propagates a failure as a RST: after a clean close, a truncated response could look complete. */
const reset = (socket: Socket | null | undefined): void => {
  socket?.resetAndDestroy();
};

const hopByHopHeaders: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
]);

/** `raw` alternates names and values. */
const endToEndHeaders = (raw: readonly string[]): string[] =>
  raw.filter((_, i) => !hopByHopHeaders.has((raw[i - (i % 2)] ?? '').toLowerCase()));

/** `routes` is called for every request. */
export function createForwarder(routes: () => Routes): Server {
  const server = createServer((incoming, downstream) => {
    const route = routeOf(incoming.url, routes());
    if (route === undefined) {
      downstream.writeHead(502).end('dissent: there is no link to that host\n');
      return;
    }
    forward(incoming, downstream, route);
  });
  // Streams between peers may be idle indefinitely.
  server.requestTimeout = 0;
  server.headersTimeout = 0;
  server.timeout = 0;
  server.keepAliveTimeout = 0;
  server.on('connection', (socket) => socket.setNoDelay(true));
  return server;
}

function forward(
  incoming: IncomingMessage,
  downstream: ServerResponse,
  { to, path }: { readonly to: Address; readonly path: string },
): void {
  const { method, socket } = incoming;
  const outgoing = request({
    ...to,
    method,
    path,
    headers: endToEndHeaders(incoming.rawHeaders),
    agent: false,
  });
  let isClientGone = false;
  outgoing.on('socket', (upstream) => upstream.setNoDelay(true));
  outgoing.on('error', () => reset(socket));
  outgoing.once('response', (response) => {
    response.on('error', () => reset(socket));
    if (isClientGone) {
      response.resume();
      return;
    }
    downstream.writeHead(response.statusCode ?? 502, endToEndHeaders(response.rawHeaders));
    // The peer waits for a stream's headers before there is any body.
    downstream.flushHeaders();
    response.pipe(downstream);
    response.once('close', () => {
      if (!response.complete) reset(socket);
    });
    downstream.once('close', () => {
      response.unpipe(downstream);
      response.resume();
    });
  });
  incoming.pipe(outgoing);
  incoming.on('error', () => undefined);
  downstream.on('error', () => undefined);
  downstream.once('close', () => {
    if (downstream.writableFinished) return;
    isClientGone = true;
    halfClose(outgoing);
  });
}

/**
 * Sends FIN but keeps reading. On a blocked link the FIN then queues behind the held data, as on a
 * real network. Also, upstream Toxiproxy deadlocks if held data is never read
 * (Shopify/toxiproxy#558).
 */
function halfClose(outgoing: ClientRequest): void {
  const { socket } = outgoing;
  if (socket === null || socket.connecting) outgoing.destroy();
  else socket.end();
}
