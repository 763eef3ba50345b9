/** Periodically resets the connections on the links of the targets. */

import { z } from 'zod';
import { sleepFor } from './act.ts';
import { direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';
import { linksAround, linkText, noLinks } from './links-around.ts';
import { watchLinks } from './observe/network.ts';

export const resetIntervalMs = { min: 50, max: 60_000 };

const schema = z.strictObject({
  kind: z.literal('reset'),
  direction,
  everyMs: z
    .number()
    .min(resetIntervalMs.min)
    .max(resetIntervalMs.max)
    .default(500)
    .describe('The interval between resets, in ms.'),
});
type Reset = z.infer<typeof schema>;

export const reset: ShippedFault<Reset> = {
  kind: 'reset',
  summary: 'repeatedly resets the connections of nodes',
  schema,
  group: 'links',
  storageEffect: () => 'none',
  sentence: ({ who }) => `the connections of ${who} are reset`,
  plans: (nodes, random) => {
    const everyMs = 200 + random.below(801);
    return plansAround(nodes, (way) => schema.parse({ kind: 'reset', direction: way, everyMs }));
  },
  async inject(parameters, { targets, world }) {
    const links = linksAround(targets, world.nodes, parameters.direction);
    if (links.length === 0) return noLinks;
    const observe = watchLinks(world, links, 'tcp');
    const seen = await world.links.reset(links);
    return {
      kind: 'installed',
      affected: { links: links.map(linkText), isCut: false },
      observe,
      detail: { reset: links.map(linkText), ...(seen ? { seen } : {}) },
      during: async (clock, signal) => {
        let resets = 1;
        for (; await sleepFor(clock, parameters.everyMs, signal); resets += 1) {
          await world.links.reset(links);
        }
        return { resets };
      },
    };
  },
  heal: (_, { owner, world }) => world.links.heal(owner),
};
