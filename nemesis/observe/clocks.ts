/** The evidence of a clock fault: the program read the clock that was changed. */

import { observed } from '#packages/core/observation';
import type { Observe } from '../fault.ts';
import type { Node, World } from '../world/world.ts';
import { missedServer } from './processes.ts';

export function watchClocks(world: World, nodes: readonly Node[], clock: 'wall' | 'any'): Observe {
  const { meters } = world;
  const who = nodes.join(', ');
  const count = () => nodes.map((node) => meters?.clockReads?.(node, clock));
  const before = count();
  return async () => {
    const wrapper = missedServer(world, nodes);
    if (wrapper !== undefined) return wrapper;
    const after = count();
    if (!after.includes(undefined)) {
      const reads = after.reduce<number>((sum, now = 0, i) => sum + now - (before[i] ?? 0), 0);
      // Every read is counted, so the program has no other clock: it is immune by design.
      return observed(
        { 'clock reads': reads },
        {
          cause: `${who} did not read ${clock === 'wall' ? 'the wall' : 'any'} clock during the fault`,
          remedy:
            clock === 'wall' ? 'use "mode": "drift", which also affects timers' : 'omit this fault',
          isOptional: true,
        },
      );
    }
    const seen = await Promise.all(nodes.map(async (node) => meters?.hasReadClock?.(node)));
    const label = seen.includes(undefined) ? 'clocks changed' : 'skewed clocks read';
    return observed(
      { [label]: seen.filter((hasRead) => hasRead !== false).length },
      {
        cause: `${who} never read the skewed clock, and may get the time by a direct system call`,
        remedy:
          "use --world sim, or set `clock: 'none'` in the adapter if the program needs no clock",
      },
    );
  };
}
