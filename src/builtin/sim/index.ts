/**
 * Deterministic simulation of the built-in algorithms: virtual time, network, disks and clocks
 * around the unchanged node code, on one thread and from one seed.
 *
 *     timeline   the single event queue: messages, disks, ticks, clients, faults
 *     network    one link per ordered pair of nodes, as streams or datagrams (network.ts, link.ts)
 *     disk       written and durable data, and the effects of crashes and corruption (disk.ts, wal.ts)
 *     node       a replica with the driver of a real node (node.ts)
 *     clients    the real client library over simulated connections (clients.ts)
 *     world      what faults act on (world.ts)
 *
 * Platform-specific parts are injected (parts.ts), so that `cluster.ts` also runs in a browser.
 * `simulate` (src/run/execute/simulate.ts) runs a whole test through ../harness/simulator.ts, and
 * adds the interpreter, the workload and the schedule.
 */

import { builtinAlgorithms } from './algorithms.ts';
import { PortableCluster, type SimClusterOptions } from './cluster.ts';
import { nodeParts } from './node-parts.ts';

export type { SimCounters } from '../../sim/counters.ts';
export type { MessageLabel, SimEvent } from '../../sim/events.ts';
export type { EndCause, NodeEnd } from '../../sim/process.ts';
export { lineOf, type Stamp } from '../../sim/protocol-event.ts';
export { defaultSimOptions, type SimOptions, simOptionsSchema } from '../../sim/test-options.ts';
export type { SimProgram } from '../../system-kind/sim-program.ts';
export type { SimClusterOptions } from './cluster.ts';
export type { Traced } from './events.ts';

/** A simulated cluster in Node. */
export class SimCluster extends PortableCluster {
  constructor(setup: SimClusterOptions) {
    super(setup, nodeParts, builtinAlgorithms);
  }
}
