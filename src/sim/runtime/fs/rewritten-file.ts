/** Explains a slow test by a file that a node writes again and again. */

import { plain, plural } from '#reports/kit/text';
import type { FileWrites } from './volume.ts';

const fewestRewrites = 20;

/** A growing file has had half its size on average. A header that is updated covers far less. */
const leastShare = 0.25;

/** Undefined unless a file has been rewritten many times. */
export function rewrittenFile(
  machines: readonly {
    readonly name: string;
    readonly volume: { readonly writes: ReadonlyMap<string, FileWrites> };
  }[],
): string | undefined {
  const [most] = machines
    .flatMap(({ name, volume }) =>
      [...volume.writes].map(([file, one]) => ({ name, file, ...one })),
    )
    .filter(
      ({ atStart, bytes, size }) =>
        atStart >= fewestRewrites && bytes >= leastShare * atStart * size,
    )
    .sort((a, b) => b.count - a.count);
  return (
    most &&
    plain(
      `${most.name} has rewritten ${most.file} ${plural(most.atStart, 'time')}, in ${plural(most.count, 'write')}`,
    )
  );
}
