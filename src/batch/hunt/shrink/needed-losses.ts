/**
 * Finds the links whose lost messages a shrunk episode needs. Shrinking removes every delivery that
 * it can, so most messages of a repro are lost, and few of those losses matter.
 */

import type { Link } from '../../../system-kind/episode.ts';

/**
 * Resolves with the links that must stay lossy: the failure remains if all others deliver their
 * lost messages, and disappears if any one of these does so too. `fails` runs the episode with the
 * given links lossless. Resolves with undefined if `isOver` ends the trials.
 */
export async function neededLosses(
  nodes: readonly string[],
  fails: (lossless: readonly Link[]) => Promise<boolean>,
  isOver: () => boolean,
): Promise<Link[] | undefined> {
  const all = nodes.flatMap((to) =>
    nodes.flatMap((from): Link[] => (from === to ? [] : [[from, to]])),
  );
  if (await fails(all)) return [];
  let lossy = all;
  // Delivering on one link can make the losses of another irrelevant, so the trials are repeated.
  for (let before = Infinity; lossy.length < before;) {
    before = lossy.length;
    for (const link of lossy) {
      if (isOver()) return undefined;
      const others = lossy.filter((one) => one !== link);
      if (await fails(all.filter((one) => !others.includes(one)))) lossy = others;
    }
  }
  return lossy;
}
