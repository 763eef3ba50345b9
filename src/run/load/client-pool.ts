/**
 * Restricts a generator to some of the client threads. The others appear busy, so that a workload's
 * roles by thread stay as they are.
 */

import type { Context, Generator, Selection, Thread } from '#packages/core/generator/generator';
import { emit, pending } from '#packages/core/generator/source';

/** The client threads that one load step may use. */
export interface ClientPool extends Selection {
  readonly threads: ReadonlySet<Thread>;
}

const goldenRatio = (1 + Math.sqrt(5)) / 2;

/**
 * `size` of `clients` threads, spread evenly over the servers and over the thread numbers. A larger
 * pool contains every smaller one.
 */
export function clientPool(size: number, clients: number, servers: number): ClientPool {
  // Threads are taken in blocks of one per server. An incomplete block comes last.
  const whole = clients - (clients % servers);
  const rank = (thread: number): number =>
    thread < whole ? (Math.floor(thread / servers) * goldenRatio) % 1 : 1;
  const all = Array.from({ length: clients }, (_, thread) => thread);
  const threads = new Set<Thread>(all.sort((a, b) => rank(a) - rank(b)).slice(0, size));
  return {
    name: `${size} clients`,
    threads,
    choose(among) {
      const chosen = among.filter((thread) => threads.has(thread));
      // Every role keeps a thread.
      return chosen.length > 0 ? chosen : among.slice(0, 1);
    },
  };
}

/** Returns a context in which only the pool's threads can be free. */
export function pooledContext(context: Context, pool: ClientPool): Context {
  const usable = context.only(pool);
  return {
    timeNs: context.timeNs,
    random: context.random,
    concurrency: context.concurrency,
    threads: context.threads,
    // A barrier waits until all threads are free.
    freeCount: usable.freeCount === usable.threads.length ? context.freeCount : usable.freeCount,
    has: (thread) => context.has(thread),
    isFree: (thread) => usable.isFree(thread),
    someFree: (filter) => usable.someFree(filter),
    processOf: (thread) => context.processOf(thread),
    only: (selection) => pooledContext(context.only(selection), pool),
  };
}

/** Runs a generator on the pool's threads only. */
export const onPool = (pool: ClientPool, inner: Generator): Generator => ({
  next(context) {
    const next = inner.next(pooledContext(context, pool));
    if (next.kind === 'done') return next;
    const then = onPool(pool, next.then);
    return next.kind === 'op' ? emit(next.planned, then) : pending(then, next.untilNs);
  },
  update: (context, event, thread) => onPool(pool, inner.update(context, event, thread)),
});
