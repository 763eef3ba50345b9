/**
 * Exposes proxied routes as a `World`'s peer links (one proxy per ordered pair) and client links
 * (one per node).
 */

import { type Link, type LinkQuality, Unavailable, type World } from '#nemesis/world/world';
import type { Lines } from './lines.ts';

export const linkName = ({ from, to }: Link): string => `${from}->${to}`;

/** Throws Unavailable for duplication and reordering, which a byte stream cannot have. */
export function assertPossibleOverTcp({ duplicates = 0, reordered = 0 }: LinkQuality): void {
  if (duplicates === 0 && reordered === 0) return;
  throw new Unavailable(
    'links between real processes are TCP, which neither duplicates nor reorders; only the simulator does that',
  );
}

/** The routes must be named by `linkName`. */
export const linksOver = (lines: Lines): World['links'] => ({
  cut: (owner, links, style) => lines.want(owner, links.map(linkName), { kind: 'cut', style }),
  async degrade(owner, links, quality) {
    assertPossibleOverTcp(quality);
    return lines.want(owner, links.map(linkName), { kind: 'quality', quality });
  },
  reset: (links) => lines.reset(links.map(linkName)),
  heal: (owner) => lines.heal(owner),
});

/** The routes must be named after their nodes. */
export const clientsOver = (lines: Lines): World['clients'] => ({
  cut: (owner, nodes, style) => lines.want(owner, nodes, { kind: 'cut', style }),
  heal: (owner) => lines.heal(owner),
});
