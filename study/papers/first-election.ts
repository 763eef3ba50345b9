/** How long a cluster without a leader takes to elect one. */

import { nodeNames } from '../../src/run/spec/build-spec.ts';
import { clusterOf, type ElectionSetup, fineness, placeNodes } from './election-world.ts';

export interface FirstElection {
  /** From when all followers began to wait until a leader was elected. */
  readonly ms: number;
  /** Whether the first term with a candidate had a winner. */
  readonly isAtOnce: boolean;
}

/** All followers start their election timers at the same moment. `down` members are down. */
export async function firstElection(
  setup: ElectionSetup,
  down: number,
  seed: number,
): Promise<FirstElection> {
  const led = Promise.withResolvers<FirstElection>();
  const cluster = clusterOf(setup, seed, {
    observe: (event) => {
      if (event.ev !== 'becomeLeader') return;
      led.resolve({ ms: event.timeNs / 1e6 / fineness, isAtOnce: event.term === 1 });
      cluster.timeline.touch();
    },
  });
  for (const node of nodeNames(setup.nodes).slice(0, down)) {
    await cluster.world.processes.kill('setup', node);
  }
  await placeNodes(cluster, setup);
  return cluster.timeline.until(led.promise);
}
