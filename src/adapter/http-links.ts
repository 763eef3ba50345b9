/** Starts the forwarders for `addresses: 'http-proxy'` (see `http-forwarding.ts`). */

import { join } from 'node:path';
import { all } from '#nemesis/world/serial';
import type { Address } from '#packages/core/address';
import type { NodePlan } from '../cluster/plan.ts';
import { startSidecar } from '../cluster/side-program.ts';
import type { Forwarder } from './http-forwarder-main.ts';

export interface HttpLinks extends AsyncDisposable {
  /** The proxy variables for this node's program. */
  environment(node: string): Readonly<Record<string, string | undefined>>;
  /**
   * Starts the forwarders; until then, peers are unreachable. This is deferred because a starting
   * node may query each peer in turn, and would block on those that are starting too.
   */
  open(): Promise<void>;
}

/** The listener of each node's proxy. */
export const httpProxyListener = 'http-proxy';

const portOf = ({ listeners }: NodePlan): number => listeners[httpProxyListener]?.port ?? 0;

/**
 * `hostOf` returns the host in a node's advertised URL. `onDied` is called if a forwarder crashes.
 */
export function httpLinks(
  plans: readonly NodePlan[],
  hostOf: (node: string) => string,
  onDied: (reason: string) => void,
): HttpLinks {
  const owned = new AsyncDisposableStack();
  const peerPorts = new Map(plans.map(({ node, peerListen }) => [node, peerListen.port]));
  const forwarderOf = (plan: NodePlan): Forwarder => ({
    port: portOf(plan),
    routes: Object.fromEntries(
      Object.entries(plan.peers).map(([peer, link]): [string, Address] => [
        `${hostOf(peer)}:${peerPorts.get(peer)}`,
        link,
      ]),
    ),
  });
  return {
    environment(node) {
      const plan = plans.find((one) => one.node === node);
      const proxy = `http://127.0.0.1:${plan && portOf(plan)}`;
      // Unset inherited variables that could disable the proxy.
      const others = ['HTTPS_PROXY', 'https_proxy', 'NO_PROXY', 'no_proxy', 'REQUEST_METHOD'];
      return {
        ...Object.fromEntries(others.map((name) => [name, undefined])),
        HTTP_PROXY: proxy,
        http_proxy: proxy,
      };
    },
    async open() {
      const started = [...Map.groupBy(plans, ({ machine }) => machine)].map(
        async ([machine, localNodes]) => {
          const log = join(localNodes[0]?.folder ?? '', 'links.log');
          const main = await machine.mainFile('#src/adapter/http-forwarder-main');
          const program = owned.use(
            await startSidecar(machine, main, localNodes.map(forwarderOf), log),
          );
          void program.died.then(onDied);
        },
      );
      await all(started);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
