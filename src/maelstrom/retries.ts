/** Sends a refused request to the other nodes, so that a follower need not forward it. */

import type { Connection, Outcome } from '#packages/core/client/connection';
import type { Workload } from '#workloads/workload';
import { MaelstromClient } from './client.ts';
import type { Network } from './network.ts';
import type { Body } from './protocol.ts';

const retriable = new WeakSet<Body>();

/** Marks a request that a client may send to the other nodes after a refusal. */
export function asRetriable(request: Body): Body {
  retriable.add(request);
  return request;
}

/**
 * For a workload whose requests any node may serve. With `availability`, each node must serve its
 * own.
 */
export function withRetries(
  workload: Workload<Body>,
  { availability }: { readonly availability: number },
): Workload<Body> {
  if (availability > 0) return workload;
  return { ...workload, call: (op) => asRetriable(workload.call(op)) };
}

const refusalIn = (outcome: Outcome): string | undefined =>
  outcome.kind === 'fail' && outcome.error.startsWith('temporarily-unavailable')
    ? outcome.error
    : undefined;

/** Tries its own node, and then each running node once, beginning with the last that served it. */
export class RetryingClient implements Connection<Body> {
  readonly #client: MaelstromClient;
  readonly #network: Network;
  #others: readonly string[];

  constructor(network: Network, name: string, home: string, nodes: readonly string[]) {
    const at = nodes.indexOf(home);
    this.#client = new MaelstromClient(network, name, home);
    this.#others = [...nodes.slice(at + 1), ...nodes.slice(0, at)];
    this.#network = network;
  }

  call(request: Body, timeoutMs: number): Promise<Outcome> {
    return new Promise((settle) => this.start(request, timeoutMs, settle));
  }

  start(request: Body, timeoutMs: number, settle: (outcome: Outcome) => void): void {
    if (!retriable.has(request)) return this.#client.start(request, timeoutMs, settle);
    const untried = [...this.#others];
    let redirect: { readonly node: string; readonly refusal: string } | undefined;
    const nextNode = (outcome: Outcome): string | undefined => {
      const refusal = refusalIn(outcome);
      if (refusal === undefined) return undefined;
      const node = untried.find((one) => !this.#network.isDown(one));
      if (node !== undefined) untried.splice(untried.indexOf(node), 1);
      redirect = node === undefined ? undefined : { node, refusal: redirect?.refusal ?? refusal };
      return node;
    };
    const finish = (outcome: Outcome): void => {
      if (redirect === undefined) return settle(outcome);
      const { node } = redirect;
      const rest = this.#others.filter((one) => one !== node);
      this.#others = outcome.kind === 'unknown' ? [...rest, node] : [node, ...rest];
      settle({ ...outcome, ...redirect });
    };
    this.#client.start(request, timeoutMs, finish, nextNode);
  }

  close(): void {
    this.#client.close();
  }
}
