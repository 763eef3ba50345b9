/** Repeatedly cuts and heals the links of the targets. */

import { z } from 'zod';
import { pick } from '#packages/core/random/random';
import { sleepFor } from './act.ts';
import { direction, plansAround } from './degraded.ts';
import type { ShippedFault } from './fault.ts';
import { linksAround, linkText, noLinks } from './links-around.ts';
import { watchLinks } from './observe/network.ts';
import type { CutStyle } from './world/world.ts';

const styles: readonly CutStyle[] = ['hold', 'drop', 'refuse'];

const schema = z.strictObject({
  kind: z.literal('flapping'),
  direction,
  style: z.enum(['hold', 'drop', 'refuse']).default('refuse').describe('As for a partition.'),
  downMs: z
    .number()
    .min(10)
    .max(60_000)
    .default(300)
    .describe('How long the links are down, in ms.'),
  upMs: z.number().min(10).max(60_000).default(300).describe('How long the links are up, in ms.'),
});
type Flapping = z.infer<typeof schema>;

export const flapping: ShippedFault<Flapping> = {
  kind: 'flapping',
  summary: 'repeatedly partitions and reconnects nodes',
  schema,
  group: 'cuts',
  storageEffect: () => 'none',
  texture: 'diagonal',
  sentence: ({ who }) => `the links of ${who} are repeatedly partitioned and healed`,
  plans(nodes, random) {
    const [downMs, upMs] = [100 + random.below(501), 100 + random.below(501)];
    const style = pick(random, styles);
    return plansAround(nodes, (way) =>
      schema.parse({ kind: 'flapping', direction: way, style, downMs, upMs }),
    );
  },
  harms: (parameters, { targets, nodes }) =>
    linksAround(targets, nodes, parameters.direction).map((link) => ({ kind: 'cut', ...link })),
  async inject({ style, upMs, downMs, ...parameters }, { owner, targets, world }) {
    const links = linksAround(targets, world.nodes, parameters.direction);
    if (links.length === 0) return noLinks;
    const observe = watchLinks(world, links);
    const seen = await world.links.cut(owner, links, style);
    return {
      kind: 'installed',
      affected: { links: links.map(linkText), isCut: false },
      observe,
      detail: { style, flapping: links.map(linkText), ...(seen ? { seen } : {}) },
      during: async (clock, signal) => {
        let cuts = 1;
        while (await sleepFor(clock, downMs, signal)) {
          await world.links.heal(owner);
          if (!(await sleepFor(clock, upMs, signal))) break;
          await world.links.cut(owner, links, style);
          cuts += 1;
        }
        return { cuts };
      },
    };
  },
  heal: (_, { owner, world }) => world.links.heal(owner),
};
