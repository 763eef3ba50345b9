/** Throttles the links of the targets. */

import { z } from 'zod';
import { degraded, direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';

const schema = z.strictObject({
  kind: z.literal('bandwidth'),
  direction,
  bytesPerSecond: z
    .number()
    .min(1_000)
    .max(1e9)
    .default(10_000)
    .describe(
      "The limit of each link, which its connections share. With Shopify's Toxiproxy, it is that of each connection. Proxies round it to whole kilobytes.",
    ),
});
type Bandwidth = z.infer<typeof schema>;

/**
 * `perConnection` is not a parameter: it is recorded with a fault if the proxy server could not
 * limit the link as a whole.
 */
type Recorded = Partial<Bandwidth> & { readonly perConnection?: boolean };

const throttle: ShippedFault<Bandwidth> = degraded<Bandwidth>(
  {
    kind: 'bandwidth',
    summary: 'limits the bandwidth of the links of nodes, in bytes per second',
    schema,
    group: 'links',
    state: 'throttled',
    quantity: {
      unit: 'bytes/s',
      of: (bytesPerSecond) => ({ kind: 'bandwidth', direction: 'both', bytesPerSecond }),
    },
    sentence: ({ who }, { bytesPerSecond, perConnection }: Recorded) =>
      bytesPerSecond === undefined
        ? `the links of ${who} have limited bandwidth`
        : `the links of ${who} are limited to ${bytesPerSecond} bytes per second${perConnection === true ? ' per connection' : ''}`,
    plans(nodes, random) {
      const bytesPerSecond = 1_000 * (2 + random.below(29));
      return plansAround(nodes, (way) =>
        schema.parse({ kind: 'bandwidth', direction: way, bytesPerSecond }),
      );
    },
  },
  ({ bytesPerSecond }) => ({ bytesPerSecond }),
);

export const bandwidth: ShippedFault<Bandwidth> = {
  ...throttle,
  async inject(parameters, firing) {
    const injected = await throttle.inject(parameters, firing);
    if (injected.kind === 'skipped' || firing.world.limitsEachConnection !== true) return injected;
    return { ...injected, drawn: { perConnection: true } };
  },
};
