/** Selects the links of the targets, for link faults. */

import type { Direction } from './partition-links.ts';
import type { Link, Node } from './world/world.ts';

/** The links from (`out`) or to (`in`) a target, including those between two targets. */
export function linksAround(
  targets: readonly Node[],
  nodes: readonly Node[],
  direction: Direction,
): readonly Link[] {
  const isMeant = ({ from, to }: Link): boolean =>
    (direction !== 'in' && targets.includes(from)) || (direction !== 'out' && targets.includes(to));
  // A target may be a node that is joining, or a former voter.
  const all = [...new Set([...nodes, ...targets])];
  return all
    .flatMap((from) => all.filter((to) => to !== from).map((to) => ({ from, to })))
    .filter(isMeant);
}

export const noLinks = { kind: 'skipped', reason: 'a single node has no links' } as const;

/** `n1->n2` */
export const linkText = ({ from, to }: Link): string => `${from}->${to}`;
