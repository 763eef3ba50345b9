/**
 * Proves that a server's `hold` holds data. A fault only reads its toxic back, which shows nothing
 * if a release has changed the toxic's meaning.
 *
 *     client --message--> [hold] --> listener      must not arrive
 *     client <--greeting------------ listener      shows that the proxy is forwarding
 *
 * Only the arrival of the message refuses a server, so load cannot cause that.
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { HarnessFailure, messageOf } from '#packages/core/errors';
import { connectProxies } from './proxies.ts';
import { type Toxiproxy, toxiproxyText } from './server.ts';

const host = '127.0.0.1';
/** For each request, and for the greeting. Generous, because the host may be loaded. */
const patienceMs = 30_000;
/** How much longer than the greeting the message gets, beyond a share that grows with the load. */
const graceMs = 30;

/** A listener that greets each connection. `arrival` resolves once one has delivered `message`. */
async function listenFor(
  message: string,
  owner: AsyncDisposableStack,
): Promise<{ readonly port: number; readonly arrival: Promise<void> }> {
  const { promise: arrival, resolve } = Promise.withResolvers<void>();
  const sockets: Socket[] = [];
  const listener = createServer((socket) => {
    sockets.push(socket);
    let received = '';
    socket.on('data', (data: Buffer) => {
      received += data.toString('latin1');
      // Other data may come from a program that still dials a previous owner of the port.
      if (received.includes(message)) resolve();
    });
    socket.on('error', () => {});
    socket.write('!');
  });
  await once(listener.listen(0, host), 'listening');
  owner.defer(() => {
    listener.close();
    for (const socket of sockets) socket.destroy();
  });
  return { port: (listener.address() as AddressInfo).port, arrival };
}

/** Resolves once an unheld message would have arrived. Rejects if the connection ends first. */
async function outwait(client: Socket, signal: AbortSignal): Promise<void> {
  const startMs = performance.now();
  const greeted = new Promise<void>((resolve, reject) => {
    client.once('data', () => resolve());
    client.on('error', reject);
    client.once('end', () => reject(new Error('the proxy closed the connection')));
  });
  await Promise.race([greeted, delay(patienceMs, undefined, { signal })]);
  await delay(graceMs + Math.min(2 * (performance.now() - startMs), 1000), undefined, { signal });
}

async function passesHold(url: string): Promise<boolean> {
  await using owner = new AsyncDisposableStack();
  const proxies = connectProxies(url, { timeoutMs: patienceMs });
  const name = `dissent-preflight-${randomBytes(4).toString('hex')}`;
  const { port, arrival } = await listenFor(name, owner);
  const { listen } = await proxies.create(name, { host, port });
  owner.defer(() => proxies.remove(name));
  await proxies.setToxic(name, { name: 'hold', direction: 'upstream', toxic: { kind: 'hold' } });
  const client = owner.adopt(connect(listen.port, host), (socket) => void socket.destroy());
  // Upstream would keep the held message for weeks, even after the removal of its proxy.
  owner.defer(() => proxies.removeToxic(name, 'hold'));
  const over = owner.adopt(new AbortController(), (controller) => controller.abort());
  client.write(name);
  return await Promise.race([
    arrival.then(() => true),
    // The request makes sure that both processes have run, since either may have been stalled.
    outwait(client, over.signal)
      .then(() => proxies.version())
      .then(() => false),
  ]);
}

/** Throws HarnessFailure if data passes a held proxy, or if no proxy can be tried. */
export async function requireHold(
  server: Pick<Toxiproxy, 'url' | 'kind' | 'version'>,
): Promise<void> {
  const subject = `The Toxiproxy server at ${server.url}, ${toxiproxyText(server)},`;
  const next = 'next: use the embedded server with `--toxiproxy embedded`';
  const hasPassed = await passesHold(server.url).catch((error: unknown) => {
    throw new HarnessFailure(
      `${subject} cannot proxy a connection on ${host}: ${messageOf(error)}\n${next}`,
      { cause: error },
    );
  });
  if (!hasPassed) return;
  throw new HarnessFailure(
    `${subject} forwarded data through a proxy that should hold it. Faults of the style \`hold\` and \`loss\` would have no effect.\n${next}, or Shopify's release 2.13`,
  );
}
