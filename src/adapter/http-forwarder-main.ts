/**
 * Runs the HTTP forward proxies of one host, one per node, on 127.0.0.1. Its argument is a list of
 * `Forwarder` as JSON. It prints `ready` once, and exits when stdin closes, so it cannot outlive
 * the harness.
 */

import { once } from 'node:events';
import type { Address } from '#packages/core/address';
import { createForwarder } from './http-forwarding.ts';

export interface Forwarder {
  readonly port: number;
  /** Link proxies by the `host:port` in request URLs. */
  readonly routes: Readonly<Record<string, Address>>;
}

for (const { port, routes } of JSON.parse(process.argv[2] ?? '[]') as Forwarder[]) {
  const all = new Map(Object.entries(routes));
  const server = createForwarder(() => all);
  server.listen({ host: '127.0.0.1', port, exclusive: true });
  await once(server, 'listening');
}

process.stdin
  .once('end', () => process.exit(0))
  .once('error', () => process.exit(0))
  .resume();
process.stdout.write('ready\n');
