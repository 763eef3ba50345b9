/**
 * Message loss on the links of the targets. Over TCP it appears as retransmission delay and
 * head-of-line blocking.
 */

import { z } from 'zod';
import { degraded, direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';
import { messagesOf, percent } from './words.ts';

const schema = z.strictObject({
  kind: z.literal('loss'),
  direction,
  /** The probability that a message is lost, above 0 and below 1. */
  loss: z.number().gt(0).lt(1).default(0.2),
});
type Loss = z.infer<typeof schema>;

export const loss: ShippedFault<Loss> = degraded(
  {
    kind: 'loss',
    summary: 'drops messages on the links of nodes; over TCP this appears as retransmission delay',
    schema,
    group: 'links',
    isUsual: true,
    state: 'losing',
    quantity: { unit: 'share', of: (share) => ({ kind: 'loss', direction: 'both', loss: share }) },
    sentence: (subject, { direction, loss }) =>
      `${loss === undefined ? 'some' : percent(loss)} of the ${messagesOf(subject, direction)} are lost`,
    plans(nodes, random) {
      const share = (5 + random.below(36)) / 100;
      return plansAround(nodes, (way) =>
        schema.parse({ kind: 'loss', direction: way, loss: share }),
      );
    },
  },
  ({ loss: share }) => ({ loss: share }),
);
