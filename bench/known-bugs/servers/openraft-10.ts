/** The store in ./openraft on openraft 0.10, which adds transfers, pre-votes and lease reads. */

import type { System } from 'dissent/system';
import { call } from './client.ts';
import base from './openraft.ts';

const { chunkBytes: _, ...limits } = base.hunt.limits;

const system: System = {
  ...base,
  name: 'openraft-10',
  options: { ...base.options, preVote: false, leaseReads: false, flushMs: 0 },
  transfer: ({ node }, from) => call(from, { op: 'transfer', node }),
  hunt: {
    ...base.hunt,
    limits,
    options: { preVote: [false, true], leaseReads: [false, true], flushMs: [0, 10] },
  },
};
export default system;
