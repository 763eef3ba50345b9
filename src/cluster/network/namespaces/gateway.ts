/** The harness's side of the gateway process (see `gateway-main.ts`). */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { fileURLToPath } from 'node:url';
import type { Address } from '#packages/core/address';
import { HarnessFailure } from '#packages/core/errors';
import { trackProxy } from '../../usage/harness.ts';
import type { GatewayRequest, Proxying } from './gateway-main.ts';
import type { Route } from './rules.ts';
import type { Namespace } from './spaces.ts';

export interface Gateway extends AsyncDisposable {
  /**
   * Listens at `outside` (port 0: any) and forwards to `inside`. Resolves with the address; rejects
   * with the error of `listen`.
   */
  forward(outside: Address, inside: Address): Promise<Address>;
  /** Refuses new connections to this address again. */
  close(outside: Address): Promise<void>;
  /** Starts Toxiproxy and the relays of these routes. */
  proxy(routes: readonly Route[], seed: number): Promise<Proxying>;
}

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;

/** `onDied` is called if the process ends before it is disposed of. */
export function startGateway(router: Namespace, onDied: (reason: string) => void): Gateway {
  const main = fileURLToPath(import.meta.resolve('#src/cluster/network/namespaces/gateway-main'));
  const [file, ...args] = router.wrap([process.execPath, main]);
  const child = spawn(file, args, { detached: true, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
  // Node adds an exit listener for each server from which a connection is passed on: up to one per
  // published port.
  child.setMaxListeners(0);
  const tracked = trackProxy(child.pid);
  let errors = '';
  let isStopping = false;
  child.stderr?.on('data', (data) => {
    errors = `${errors}${data}`.slice(-2000);
  });
  child.on('error', () => undefined);
  const ended = new Promise<string>((resolve) => {
    child.once('close', (code, signal) => {
      const reason = `the network gateway ended with ${signal ?? `code ${code}`}: ${errors.trim()}`;
      if (!isStopping) onDied(reason);
      resolve(reason);
    });
  });
  const waiting = new Map<number, (response: unknown) => void>();
  child.on('message', ({ id, response }: { id: number; response: unknown }) =>
    waiting.get(id)?.(response),
  );
  let count = 0;
  const send = async (request: GatewayRequest, listener?: Server): Promise<unknown> => {
    count += 1;
    const id = count;
    const response = new Promise((resolve) => waiting.set(id, resolve));
    child.send({ id, request }, listener, () => listener?.close());
    const failed = ended.then((reason) => Promise.reject(new HarnessFailure(reason)));
    return Promise.race([response, failed]).finally(() => waiting.delete(id));
  };
  return {
    async forward(outside, to) {
      const listener = createServer({ pauseOnConnect: true }, (socket) =>
        child.send({ request: { kind: 'adopt', to } }, socket, () => undefined),
      );
      await once(listener.listen({ ...outside, exclusive: true }), 'listening');
      const address = { host: outside.host, port: (listener.address() as AddressInfo).port };
      await send({ kind: 'forward', key: keyOf(address), to }, listener);
      return address;
    },
    close: async (outside) => {
      await send({ kind: 'close', key: keyOf(outside) });
    },
    proxy: async (routes, seed) => (await send({ kind: 'proxy', routes, seed })) as Proxying,
    async [Symbol.asyncDispose]() {
      isStopping = true;
      tracked[Symbol.dispose]();
      child.kill('SIGKILL');
      await ended;
    },
  };
}
