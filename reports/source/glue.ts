/** Tells the code that connects a library to Dissent from the library, whose lines matter more. */

import { type FileNames, placeKey } from './places.ts';
import type { Place, SourceStep } from './types.ts';

/** The files of a traced node. */
export interface Files {
  readonly names: FileNames;
  readonly glue: string | undefined;
}

/** The other files must have run this many times as many places as the glue. */
const libraryFactor = 2;

/**
 * Returns the file of the glue: the one at which most stacks begin, if most of the traced code is
 * elsewhere. A node that is written in one file has none.
 */
export function glueFileOf(steps: readonly SourceStep[]): string | undefined {
  const stacks = steps.flatMap(({ records }) => records.map(({ stack }) => stack));
  const outermost = Map.groupBy(
    stacks.flatMap((stack) => stack.slice(-1)),
    ({ file }) => file,
  );
  const [[entry] = []] = [...outermost].sort(([, a], [, b]) => b.length - a.length);
  const places = [...stacks, ...steps.map(({ blocks }) => blocks)].flat();
  const files = [...new Map(places.map((one) => [placeKey(one), one.file])).values()];
  const own = files.filter((file) => file === entry).length;
  return files.length - own >= libraryFactor * own ? entry : undefined;
}

/** Omits the innermost frames that are in the glue, if the library has called them. */
export function fromLibrary(stack: readonly Place[], glue: string | undefined): readonly Place[] {
  const first = stack.findIndex(({ file }) => file !== glue);
  return first > 0 ? stack.slice(first) : stack;
}
