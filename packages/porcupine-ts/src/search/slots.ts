/**
 * Assigns each required operation a bit index (slot), which is reused after its return. Concurrent
 * operations have distinct slots, so a set of open operations needs only one bit per client.
 */

import { at, ints } from './ints.ts';
import type { Problem } from './problem.ts';

const operationsPerTick = 8192;

export interface Slots {
  /** Per required operation. */
  readonly slot: Int32Array;
  readonly count: number;
}

/** Greedy interval colouring in call order, which uses as many slots as the maximum concurrency. */
export function slots(
  p: Pick<Problem<unknown, unknown, unknown>, 'byCall' | 'call' | 'return' | 'tick'>,
): Slots {
  const slot = ints(p.call.length);
  const free: number[] = [];
  let count = 0;
  let returned = 0;
  for (let i = 0; i < p.byCall.length; i += 1) {
    if (i % operationsPerTick === 0) p.tick();
    const j = at(p.byCall, i);
    // Required operations are numbered by return, so this walks the returns in order.
    while (at(p.return, returned) < at(p.call, j)) {
      free.push(at(slot, returned));
      returned += 1;
    }
    const reused = free.pop();
    slot[j] = reused ?? count;
    if (reused === undefined) count += 1;
  }
  return { slot, count };
}
