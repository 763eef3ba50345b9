/** Lets a wrapper of a generator decide which client thread gets an operation. */

import type { Context, Thread } from '#packages/core/generator/generator';

/** Returns one of the context's free threads that pass the filter, or undefined. */
type Choose = (context: Context, filter?: (thread: Thread) => boolean) => Thread | undefined;

/** Returns the same context, whose `someFree` calls `choose`. */
export const choosing = (context: Context, choose: Choose): Context => ({
  timeNs: context.timeNs,
  random: context.random,
  concurrency: context.concurrency,
  threads: context.threads,
  freeCount: context.freeCount,
  has: (thread) => context.has(thread),
  isFree: (thread) => context.isFree(thread),
  processOf: (thread) => context.processOf(thread),
  only: (selection) => choosing(context.only(selection), choose),
  someFree: (filter) => choose(context, filter),
});

/** Where the clients and the leaders are. */
export interface Placement {
  /** The nodes that claim to lead, as far as that is known without a request. */
  leaders(): readonly string[];
  nodeOf(thread: number): string;
}

/** Returns the context with only the clients of these nodes. */
export const atNodes = (whole: Context, nodes: readonly string[], placement: Placement): Context =>
  choosing(whole, (context, filter) =>
    context.someFree(
      (one) =>
        one !== 'nemesis' && nodes.includes(placement.nodeOf(one)) && filter?.(one) !== false,
    ),
  );
