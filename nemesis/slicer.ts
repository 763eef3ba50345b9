/**
 * Splits the traffic on the links of the targets into small chunks, to expose code that expects a
 * whole message per read.
 */

import { z } from 'zod';
import { degraded, direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';

const schema = z.strictObject({
  kind: z.literal('slicer'),
  direction,
  sliceBytes: z
    .number()
    .int()
    .min(1)
    .max(65_536)
    .default(64)
    .describe('The size of a chunk. The fault does not apply to simulated built-in algorithms.'),
});
type Slicer = z.infer<typeof schema>;

export const slicer: ShippedFault<Slicer> = degraded(
  {
    kind: 'slicer',
    // Simulated links carry whole messages.
    worlds: ['real'],
    summary: 'splits the traffic on the links of nodes into small chunks',
    schema,
    group: 'links',
    state: 'fragmented',
    sentence: ({ who }) => `traffic on the links of ${who} is split into small chunks`,
    plans(nodes, random) {
      const sliceBytes = 16 + random.below(113);
      return plansAround(nodes, (way) =>
        schema.parse({ kind: 'slicer', direction: way, sliceBytes }),
      );
    },
  },
  ({ sliceBytes }) => ({ sliceBytes }),
);
