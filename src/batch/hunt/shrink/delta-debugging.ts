/**
 * Delta debugging: removes chunks of a list, first halves, then quarters, and so on (Zeller and
 * Hildebrandt, Simplifying and Isolating Failure-Inducing Input, TSE 2002). That removes most
 * irrelevant elements in few runs; the caller then tries single ones.
 */

/** The smallest chunk is the length of the list divided by this number. */
const chunksMax = 16;

/**
 * Returns the remaining elements. `fails` says whether a sublist still fails, as the whole list
 * must. Its second argument lists the sublists that are tried next if this one passes.
 */
export async function leaveOutChunks<T>(
  list: readonly T[],
  fails: (kept: T[], upcoming: T[][]) => Promise<boolean>,
): Promise<readonly T[]> {
  if (list.length === 0 || (await fails([], []))) return [];
  let kept = [...list];
  const minSize = Math.max(1, Math.floor(list.length / chunksMax));
  for (let size = Math.ceil(list.length / 2); size >= minSize; size = Math.floor(size / 2)) {
    for (let at = 0; at < kept.length && kept.length > 1;) {
      const without = [...kept.slice(0, at), ...kept.slice(at + size)];
      const upcoming: T[][] = [];
      for (let next = at + size; next < kept.length; next += size)
        upcoming.push(kept.toSpliced(next, size));
      if (without.length > 0 && (await fails(without, upcoming))) kept = without;
      else at += size;
    }
  }
  return kept;
}
