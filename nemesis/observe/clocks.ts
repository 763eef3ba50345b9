/**
 * The evidence of a clock fault: the program read the clock that was changed. A drift of a real
 * program must also have reached its timers.
 */

import { missed, type Observation, observed } from '#packages/core/observation';
import type { Observe } from '../fault.ts';
import type { TimerReading } from '../world/meters.ts';
import type { Node, World } from '../world/world.ts';
import { missedServer } from './processes.ts';

type Timers = readonly (TimerReading | undefined)[];

/** One timer on true time may be the election timer, so it outweighs all that followed. */
function timerEvidence(nodes: readonly Node[], before: Timers, after: Timers): Observation {
  const remedy = 'use --world sim, where every timer follows a drift';
  const direct = after.findIndex((one) => one?.whyTrueTime !== undefined);
  if (direct >= 0) {
    const cause = `timers kept true time during the drift: ${nodes[direct]} ${after[direct]?.whyTrueTime}`;
    return missed({ cause, remedy });
  }
  const total = (timers: Timers) => timers.reduce((sum, one) => sum + (one?.driftedWaits ?? 0), 0);
  return observed(
    { 'timed waits at the rate of a drift': total(after) - total(before) },
    {
      cause: `no sleep or timeout of ${nodes.join(', ')} ran at the rate of the drift`,
      remedy,
      mayBeChance: true,
    },
  );
}

export function watchClocks(world: World, nodes: readonly Node[], clock: 'wall' | 'any'): Observe {
  const { meters } = world;
  const who = nodes.join(', ');
  const count = () => nodes.map((node) => meters?.clockReads?.(node, clock));
  const before = count();
  const timers = () => (clock === 'any' ? nodes.map((node) => meters?.timers?.(node)) : []);
  const timersBefore = timers();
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
    if (timersBefore.some(Boolean)) return timerEvidence(nodes, timersBefore, timers());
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
