/** Short, concurrent random histories with every outcome, for property tests of the metrics. */

import * as fc from 'fast-check';
import type { Operation } from '#packages/core/history/operation';

interface Step {
  readonly process: number;
  readonly waitNs: number;
  readonly f: string;
  readonly end: 'ok' | 'fail' | 'info';
}

const step: fc.Arbitrary<Step> = fc.record({
  process: fc.nat(3),
  // Occasional idle periods.
  waitNs: fc.oneof({ weight: 6, arbitrary: fc.nat(80_000_000) }, fc.nat(400_000_000)),
  f: fc.constantFrom('read', 'write'),
  end: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
});

/**
 * Process p uses node n(p % 3 + 1). A step invokes if its process is idle, and otherwise completes.
 */
function play(steps: readonly Step[]): Operation[] {
  const open = new Map<number, string>();
  let time = 0;
  return steps.map(({ process, waitNs, f, end }, index) => {
    time += waitNs;
    const node = `n${(process % 3) + 1}`;
    const busy = open.get(process);
    if (busy === undefined) {
      open.set(process, f);
      return { index, time, type: 'invoke', process, f, node };
    }
    open.delete(process);
    return { index, time, type: end, process, f: busy, node };
  });
}

export const anyHistory: fc.Arbitrary<Operation[]> = fc
  .array(step, { maxLength: 80 })
  .map((steps) => play(steps));
