/** The common part of the faults that degrade links. */

import { z } from 'zod';
import type { Plan, ShippedFault } from './fault.ts';
import { linksAround, linkText, noLinks } from './links-around.ts';
import { watchLinks } from './observe/network.ts';
import { type Direction, directions } from './partition-links.ts';
import type { LinkQuality, Node } from './world/world.ts';

export const direction = z
  .enum(directions)
  .default('both')
  .describe('Relative to the targets: `in` is what they receive, `out` what they send.');

interface Aimed {
  readonly direction: Direction;
}

/** Builds a fault that applies `quality` to the links of its targets. */
export const degraded = <Parameters extends Aimed>(
  about: Omit<ShippedFault<Parameters>, 'inject' | 'heal'>,
  quality: (parameters: Parameters) => LinkQuality,
): ShippedFault<Parameters> => ({
  ...about,
  storageEffect: () => 'none',
  async inject(parameters, { owner, targets, world }) {
    const links = linksAround(targets, world.nodes, parameters.direction);
    if (links.length === 0) return noLinks;
    const observe = watchLinks(world, links);
    const seen = await world.links.degrade(owner, links, quality(parameters));
    return {
      kind: 'installed',
      affected: { links: links.map(linkText), isCut: false },
      observe,
      detail: { ...quality(parameters), links: links.map(linkText), ...(seen ? { seen } : {}) },
    };
  },
  heal: (_, { owner, world }) => world.links.heal(owner),
});

/** The standard plans of a link fault: on the leader, a follower, a majority or all nodes. */
export const plansAround = <Parameters extends Aimed>(
  nodes: readonly Node[],
  parameters: (direction: Direction) => Parameters,
): readonly Plan<Parameters>[] => [
  { parameters: parameters('both'), target: 'leader', weight: 4 },
  { parameters: parameters('out'), target: 'leader', weight: 2 },
  { parameters: parameters('both'), target: 'all', weight: 2 },
  ...(nodes.length > 2
    ? [
        { parameters: parameters('in'), target: 'leader', weight: 1 },
        { parameters: parameters('both'), target: 'follower', weight: 1 },
        { parameters: parameters('both'), target: 'majority', weight: 1 },
      ]
    : []),
];
