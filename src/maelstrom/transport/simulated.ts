/** Delays messages by the latencies of the simulated network. */

import { stream } from '#packages/core/random/random';
import { draw } from '../../sim/mix.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { isClient } from '../protocol.ts';
import type { Transport } from './transport.ts';

export function simulatedTransport(simulation: Simulation, seed: number): Transport {
  const random = stream(seed, 'transport');
  const lastArrivalNs = new Map<string, number>();
  return {
    carry({ dest }, from, arrive) {
      const { latencyMs, clientLatencyMs } = simulation.environment.network;
      const spread = isClient(from) || isClient(dest) ? clientLatencyMs : latencyMs;
      const delayNs = Math.round(1e6 * draw(spread, 2 * random.below(2 ** 31)));
      const [link, { timeline }] = [`${from}->${dest}`, simulation];
      const atNs = Math.max(timeline.nowNs() + delayNs, (lastArrivalNs.get(link) ?? 0) + 1);
      lastArrivalNs.set(link, atNs);
      timeline.at(atNs, arrive);
    },
  };
}
