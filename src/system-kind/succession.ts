/**
 * How a search aims at the harm of a lead. Every protocol rule protects what a later leader knows,
 * so the harm shows once the wrong node is elected by the wrong quorum.
 */

/** One forced election: for a while, only the candidate and these voters can communicate. */
export interface Succession {
  readonly candidate: string;
  readonly voters: readonly string[];
}

/** Returns a random integer from 0 to below `bound`. */
type Below = (bound: number) => number;

/**
 * Draws a candidate, and the voters that give it a bare majority. `earlier` has the node that took
 * the lead's step, and then the candidates so far. Most draws exclude the last of them, so that the
 * quorum lacks what that node knows. Many bring back its predecessor, whose log may conflict.
 */
export function drawSuccession(
  below: Below,
  nodes: readonly string[],
  earlier: readonly string[],
): Succession {
  const size = (nodes.length >> 1) + 1;
  const excluded = nodes.length > size && below(4) > 0 ? earlier.at(-1) : undefined;
  const left = nodes.filter((one) => one !== excluded);
  const take = (at = below(left.length)): string => left.splice(at, 1).join();
  const predecessor = left.indexOf(earlier.at(-2) ?? '');
  const candidate = predecessor >= 0 && below(3) > 0 ? take(predecessor) : take();
  return { candidate, voters: Array.from({ length: size - 1 }, () => take()) };
}

/**
 * Returns the pairs of nodes to disconnect. The voters cannot reach each other, so none can win.
 */
export function cutsFor({ candidate, voters }: Succession, nodes: readonly string[]): string[][] {
  const isOpen = (a: string, b: string): boolean => a === candidate && voters.includes(b);
  return nodes.flatMap((a, i) =>
    nodes.slice(i + 1).flatMap((b) => (isOpen(a, b) || isOpen(b, a) ? [] : [[a, b]])),
  );
}

/** Returns the nodes that take no part in the election. */
export const bystandersOf = (
  { candidate, voters }: Succession,
  nodes: readonly string[],
): string[] => nodes.filter((one) => one !== candidate && !voters.includes(one));
