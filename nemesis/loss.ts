/**
 * Message loss on the links of the targets. Over TCP it appears as retransmission delay and
 * head-of-line blocking.
 */

import { z } from 'zod';
import { fraction } from '#packages/core/random/random';
import { degraded, direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';
import { linksAround } from './links-around.ts';
import { filterMessages, messageType } from './message-type.ts';
import { messagesOf, percent } from './words.ts';

const schema = z
  .strictObject({
    kind: z.literal('loss'),
    direction,
    loss: z
      .number()
      .gt(0)
      .max(1)
      .default(0.2)
      .describe('The probability that a message is lost: above 0 and, without `type`, below 1.'),
    type: messageType.describe(
      'Only messages of this type are lost, and they are not retransmitted.',
    ),
  })
  .refine(({ loss, type }) => loss !== 1 || type !== undefined, {
    path: ['loss'],
    message: '"loss": 1 needs a "type" of message; to drop all messages, use a partition',
  });
type Loss = z.infer<typeof schema>;

const ofAnyType: ShippedFault<Loss> = degraded(
  {
    kind: 'loss',
    summary: 'drops messages on the links of nodes; over TCP this appears as retransmission delay',
    schema,
    group: 'links',
    state: 'losing',
    quantity: { unit: 'share', of: (share) => ({ kind: 'loss', direction: 'both', loss: share }) },
    sentence: (subject, { direction, loss, type }) =>
      `${loss === undefined ? 'some' : percent(loss)} of the ${type === undefined ? '' : `${type} `}${messagesOf(subject, direction)} are lost`,
    plans(nodes, random) {
      const share = (5 + random.below(36)) / 100;
      return plansAround(nodes, (way) =>
        schema.parse({ kind: 'loss', direction: way, loss: share }),
      );
    },
  },
  ({ loss: share }) => ({ loss: share }),
);

export const loss: ShippedFault<Loss> = {
  ...ofAnyType,
  inject(parameters, firing) {
    const { type } = parameters;
    if (type === undefined) return ofAnyType.inject(parameters, firing);
    const links = linksAround(firing.targets, firing.world.nodes, parameters.direction);
    const isAffected = (): boolean => fraction(firing.random) < parameters.loss;
    return Promise.resolve(filterMessages({ type, links, action: 'drop', isAffected }, firing));
  },
};
