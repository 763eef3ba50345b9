/**
 * Worker threads that outlast a call of the library. The next hunt of a suite then finds the
 * harness loaded, and its simulation processes compiled.
 */

import type { Pool } from '../pool.ts';
import type { Job } from './jobs.ts';
import type { JobPool } from './staged-pool.ts';

/** Nothing announces a suite's last hunt, so unused threads end after this time. */
const idleMs = 5000;

const kept = new Map<string, { readonly pool: Pool<Job, unknown>; readonly timer: Disposable }>();
let callers = 0;

function take(key: string): Pool<Job, unknown> | undefined {
  const { pool, timer } = kept.get(key) ?? {};
  kept.delete(key);
  timer?.[Symbol.dispose]();
  return pool;
}

/**
 * Returns the threads of an earlier call with the same `name`, working directory and environment,
 * or else those of `start`. Disposing of the result keeps them, unless they still have jobs.
 */
export function keptThreads(name: string, start: () => Pool<Job, unknown>): JobPool<Job> {
  const key = JSON.stringify([name, process.cwd(), process.env]);
  const pool = take(key) ?? start();
  const caller = ++callers;
  return {
    run: (job) => pool.run({ ...job, caller }),
    async [Symbol.asyncDispose]() {
      if (!pool.isIdle || kept.has(key)) return pool[Symbol.asyncDispose]();
      pool.unref();
      const timer = setTimeout(() => void take(key)?.[Symbol.asyncDispose](), idleMs).unref();
      kept.set(key, { pool, timer });
    },
  };
}
