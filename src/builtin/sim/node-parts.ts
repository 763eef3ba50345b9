/** The simulator's platform parts for Node, where disks use the real WAL encoding and checksums. */

import { nodeTurns } from '../../sim/node-turns.ts';
import { SimDisk } from './disk.ts';
import type { SimParts } from './parts.ts';

export const nodeParts: SimParts = {
  createDisk: (key, bounded) => new SimDisk(key, bounded),
  turns: nodeTurns,
};
