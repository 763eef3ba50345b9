/**
 * Removes chunks of a list, the longest first: halves, then quarters, and so on (Zeller and
 * Hildebrandt, Simplifying and Isolating Failure-Inducing Input, TSE 2002). That removes most
 * irrelevant elements in few runs; the caller then tries single ones.
 */

/** Chunks smaller than this fraction of the list are not tried. */
const finest = 16;

/**
 * Returns the remaining elements. `works` says whether a sublist still fails; the whole list is
 * known to. It also gets the sublists that follow if this one passes.
 */
export async function leaveOutChunks<T>(
  list: readonly T[],
  works: (kept: T[], upcoming: T[][]) => Promise<boolean>,
): Promise<readonly T[]> {
  if (list.length === 0 || (await works([], []))) return [];
  let kept = [...list];
  const least = Math.max(1, Math.floor(list.length / finest));
  for (let size = Math.ceil(list.length / 2); size >= least; size = Math.floor(size / 2)) {
    for (let at = 0; at < kept.length && kept.length > 1; ) {
      const without = [...kept.slice(0, at), ...kept.slice(at + size)];
      const upcoming: T[][] = [];
      for (let next = at + size; next < kept.length; next += size)
        upcoming.push(kept.toSpliced(next, size));
      if (without.length > 0 && (await works(without, upcoming))) kept = without;
      else at += size;
    }
  }
  return kept;
}
