/**
 * Finds the leader of a system that reports none from the amount of its traffic, in any format and
 * under TLS. A leader sends every write to each follower, and followers send each other little.
 */

import type { Node } from '../world/world.ts';

/** The bytes or messages that each link, such as `n1->n2`, has carried. */
export type Sent = ReadonlyMap<string, number>;

/** The hub's weakest link must carry this many times as much as any link between the others. */
const ratioMin = 2;

/** Returns the node that was the hub between two readings, if one was. That takes three nodes. */
export function hubOf(nodes: readonly Node[], before: Sent, after: Sent): Node | undefined {
  const sentTo = (from: Node, receivers: readonly Node[]): number[] =>
    receivers
      .filter((to) => to !== from)
      .map((to) => (after.get(`${from}->${to}`) ?? 0) - (before.get(`${from}->${to}`) ?? 0));
  return nodes.find((hub) => {
    const others = nodes.filter((node) => node !== hub);
    const between = others.flatMap((node) => sentTo(node, others));
    const least = Math.min(...sentTo(hub, others));
    return between.length > 0 && least > 0 && least >= ratioMin * Math.max(...between);
  });
}
