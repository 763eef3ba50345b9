/**
 * Keeps offering the rate while clients wait for their timeouts. With a fixed number of clients, an
 * outage blocks them all, and then seems to last until the first one gives up.
 *
 * The threads form tiers, and each request goes to a free thread of the lowest tier that has one,
 * as in a connection pool. So the load does not depend on the number of clients.
 *
 *     3 nodes, 10 clients    | 0 1 2 3 4 5 | 6 7 8 9 10 11 | 12 13 ...
 *                              clients               spares
 */

import type { Context, Generator, Thread } from '#packages/core/generator/generator';
import { emit, pending } from '#packages/core/generator/source';
import type { Operation } from '#packages/core/history/operation';
import type { TestSpec } from '../spec/spec.ts';
import { choosing } from './choosing.ts';

type Load = Pick<TestSpec, 'clients' | 'spareClients' | 'rate' | 'regions'>;

/** The number of client threads, including the spare ones. */
export const threadCount = ({ clients, spareClients = 0 }: Load): number => clients + spareClients;

/**
 * Tracks whether the regular clients sustain the rate while the system responds. If they do not,
 * the system may be saturated, and spares would fill its queues until every request timed out.
 */
class Headroom {
  /** The first responses are not scored, because they wait for the cluster to start. */
  #unscored: number;
  readonly #load: Load;
  readonly #invokedNs: number[] = [];
  /** Rises with each fast response, and falls twice as much with each slow one. */
  #score = 0;

  constructor(load: Load, unscored: number) {
    this.#load = load;
    this.#unscored = unscored;
  }

  get isStarting(): boolean {
    return this.#unscored > 0;
  }

  get allowsSpares(): boolean {
    return this.#score > 0;
  }

  observe({ type, time }: Operation, thread: Thread): void {
    const { clients, rate } = this.#load;
    if (thread === 'nemesis' || thread >= clients) return;
    if (type === 'invoke') this.#invokedNs[thread] = time;
    if (type !== 'ok') return;
    if (this.isStarting) {
      this.#unscored -= 1;
      return;
    }
    // By Little's law, the clients sustain the rate up to this latency.
    const isFast = time - (this.#invokedNs[thread] ?? time) < (1e9 * clients) / rate;
    // An outage delays one response of each client, which must not exhaust the score.
    const bound = 4 * clients;
    this.#score = Math.max(-bound, Math.min(bound, this.#score + (isFast ? 1 : -2)));
  }
}

/**
 * The same context, whose `someFree` chooses in the lowest tiers among the first `limit` threads.
 */
const tiered = (whole: Context, tierSize: number, limit: number): Context =>
  choosing(whole, (context, filter) => {
    const free: number[] = [];
    for (let thread = 0; thread < limit; thread += 1) {
      if (thread % tierSize === 0 && free.length > 0) break;
      if (context.isFree(thread) && filter?.(thread) !== false) free.push(thread);
    }
    return free.length === 0 ? undefined : free[context.random.below(free.length)];
  });

/** Returns the workload itself for a test without spare clients. */
export function onDemand(workload: Generator, load: Load, servers: number): Generator {
  const { clients, spareClients, regions } = load;
  if (spareClients === undefined) return workload;
  const headroom = new Headroom(load, 2 * servers);
  // Small tiers would favour the nearest region, or use nodes that were given no client.
  const tierSize = regions || clients < servers ? clients : 2 * servers;
  const limit = (): number => {
    // A cluster that is still starting gets one request for each node.
    if (headroom.isStarting) return Math.min(clients, servers);
    return headroom.allowsSpares ? threadCount(load) : Math.max(clients, tierSize);
  };
  const wrap = (inner: Generator): Generator => ({
    next(context) {
      const next = inner.next(tiered(context, tierSize, limit()));
      if (next.kind === 'done') return next;
      const then = wrap(next.then);
      return next.kind === 'op' ? emit(next.planned, then) : pending(then, next.untilNs);
    },
    update(context, event, thread) {
      headroom.observe(event, thread);
      return wrap(inner.update(context, event, thread));
    },
  });
  return wrap(workload);
}
