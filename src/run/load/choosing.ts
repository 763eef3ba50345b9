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
