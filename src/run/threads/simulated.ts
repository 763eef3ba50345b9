/** Dumps the threads of simulated nodes into a run folder. */

import { outside } from '../../sim/runtime/kernel/running.ts';
import { simulatedThreads } from '../../sim/runtime/threads/of-node.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { DumpThreads } from '../../system-kind/stage.ts';
import { writeThreads } from './file.ts';

/**
 * Returns a function that dumps the threads of simulated nodes into a run folder, without changing
 * the run.
 */
export const simulatedDumps =
  (folder: string, system: Partial<Pick<SimulatedSystem, 'nodes' | 'threads'>>): DumpThreads =>
  (phase, timeNs) => {
    outside(() => {
      const started = system.nodes?.filter(({ machine }) => machine.starts > 0) ?? [];
      const nodes = system.threads?.() ?? started.map(simulatedThreads);
      if (nodes.length > 0) writeThreads(folder, { timeMs: timeNs / 1e6, phase, nodes });
    });
    return undefined;
  };
