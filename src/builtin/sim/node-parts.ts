/** The simulator's platform parts for Node, where disks use the real WAL encoding and checksums. */

import type { Turns } from '../../sim/timeline.ts';
import { SimDisk } from './disk.ts';
import type { SimParts } from './parts.ts';

/** A `nextTick` queued from a promise callback runs after the microtask queue has drained. */
export const nodeTurns: Turns = {
  afterPromises: (run) => process.nextTick(run),
  next: (run) => void setImmediate(run),
};

export const nodeParts: SimParts = {
  createDisk: (key, bounded) => new SimDisk(key, bounded),
  turns: nodeTurns,
};
