/** A closed-loop load generator. */

import type { Pipe } from './pipe.ts';

export const value = 'x'.repeat(100);
export const keys = 1000;
export const operations = ['put', 'get'] as const;
export type Operation = (typeof operations)[number];

export interface Load {
  /** Sorted, ms. */
  readonly latencies: readonly number[];
  readonly failed: number;
}

/** `isOver` is checked before every request. */
export async function load(
  pipe: Pipe,
  operation: Operation,
  clients: number,
  isOver: (nowMs: number) => boolean,
): Promise<Load> {
  const latencies: number[] = [];
  let failed = 0;
  const client = (number: number): Promise<void> =>
    new Promise((resolve) => {
      let n = number * 7919;
      const next = (): void => {
        const startMs = performance.now();
        if (isOver(startMs)) return resolve();
        n += 1;
        const answered = (isDone: boolean): void => {
          if (isDone) latencies.push(performance.now() - startMs);
          else failed += 1;
          next();
        };
        if (operation === 'put') pipe.put(number, `k${n % keys}`, value, answered);
        else pipe.get(number, `k${n % keys}`, answered);
      };
      next();
    });
  await Promise.all(Array.from({ length: clients }, (_, number) => client(number)));
  return { latencies: latencies.sort((a, b) => a - b), failed };
}
