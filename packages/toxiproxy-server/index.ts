/**
 * The embedded Toxiproxy: the HTTP API and toxics of Shopify's server (v2.12.0) in TypeScript, so
 * that nothing else has to be installed. It deliberately differs from upstream:
 *
 * - A half-close is forwarded as such: the other direction stays open, and late responses arrive.
 * - Toxicity is sampled once per connection and toxic, from the server's seed. Changes to other
 *   toxics do not resample it.
 * - `reset_peer` resets exactly the connections that it affects, including existing ones.
 * - Removing a `timeout` toxic closes exactly the connections that it affected.
 * - `bandwidth` with rate 0 holds back the data and the end of the stream, like an unplugged cable.
 * - `bandwidth` toxics with the same `shared-...` name share their rate across connections and
 *   proxies.
 * - Changing toxics never waits for a peer, so it cannot deadlock on one that does not read.
 * - `/source-ports` lists the ports from which each proxy has dialled its upstream.
 * - `/metrics` is always enabled, and counts bytes as they pass, not when the connection closes.
 * - It listens on loopback only. Bad addresses, negative attributes and toxicities outside 0..1 get
 *   status 400.
 */

import type { Reply } from './api.ts';
import { ProxyCollection } from './collection.ts';
import { handleRequest } from './http.ts';
import { limits } from './limits.ts';

/** The upstream release that is emulated, with a suffix that identifies this server. */
export const version = '2.12.0+dissent.embedded';

export interface EmbeddedOptions {
  /** `127.0.0.1` or `localhost`. */
  readonly host: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Seeds toxicity, jitter and slice sizes. */
  readonly seed: number;
  /** One line per request that changes something. */
  readonly log?: (line: string) => void;
}

export interface EmbeddedServer {
  /** `http://127.0.0.1:PORT` */
  readonly url: string;
  /** Stops every proxy and the API. */
  close(): Promise<void>;
}

/** The API's port cannot be bound. */
export class CannotListen extends Error {
  override readonly name = 'CannotListen';
}

/** Resolves once the API is listening. Throws CannotListen. */
export async function startEmbedded(options: EmbeddedOptions): Promise<EmbeddedServer> {
  const proxies = new ProxyCollection(options.seed);
  // Serialize mutations, so that each is atomic.
  let queue: Promise<unknown> = Promise.resolve();
  const serialize = (work: () => Promise<Reply>): Promise<Reply> => {
    const result = queue.then(work);
    queue = result.catch(() => {});
    return result;
  };
  // An import would also load Node's WebSocket and TLS, which doubles the start-up time.
  const { createServer } = process.getBuiltinModule('node:http');
  const server = createServer({ keepAliveTimeout: limits.keepAliveMs }, (request, response) => {
    void handleRequest(request, response, {
      proxies,
      version,
      serialize,
      log: options.log ?? (() => {}),
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) =>
      reject(
        new CannotListen(
          `The embedded Toxiproxy cannot listen on ${options.host}:${options.port}: ${error.message}. Use another port, or 0 for any free one.`,
        ),
      ),
    );
    server.listen({ host: '127.0.0.1', port: options.port }, resolve);
  });
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : options.port;
  return {
    url: `http://127.0.0.1:${port}`,
    close: () =>
      new Promise((resolve) => {
        proxies.stopAll();
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
