/** Adds latency and jitter to the links of the targets. */

import { z } from 'zod';
import { degraded, direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';
import { messagesOf } from './words.ts';

const schema = z.strictObject({
  kind: z.literal('slow-link'),
  direction,
  latencyMs: z
    .number()
    .min(0)
    .max(60_000)
    .default(80)
    .describe('The delay that is added to every message, in ms.'),
  jitterMs: z
    .number()
    .min(0)
    .max(60_000)
    .default(40)
    .describe('The maximum of a uniformly distributed extra delay, in ms.'),
});
type SlowLink = z.infer<typeof schema>;

function delayText({ latencyMs, jitterMs }: Partial<SlowLink>): string {
  if (latencyMs === 0 && jitterMs) return `up to ${jitterMs} ms `;
  return latencyMs === undefined ? '' : `${latencyMs} ms `;
}

export const slowLink: ShippedFault<SlowLink> = degraded(
  {
    kind: 'slow-link',
    summary: 'adds latency and jitter to the links of nodes, in one or both directions',
    schema,
    group: 'links',
    state: 'delayed',
    quantity: {
      unit: 'ms',
      of: (latencyMs) => ({ kind: 'slow-link', direction: 'both', latencyMs, jitterMs: 0 }),
    },
    sentence: (subject, { direction, ...delay }) =>
      `${messagesOf(subject, direction)} take ${delayText(delay)}longer`,
    plans(nodes, random) {
      const latencyMs = 20 + random.below(180);
      return plansAround(nodes, (way) =>
        schema.parse({ kind: 'slow-link', direction: way, latencyMs, jitterMs: latencyMs / 2 }),
      );
    },
  },
  ({ latencyMs, jitterMs }) => ({ latencyMs, jitterMs }),
);
