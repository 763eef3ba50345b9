/** The files that `init` copies into the folder of a node. */

import { copyOf, packageText, withNeeded } from '../../adapter/sdk/files.ts';

export const example = (path: string): string => packageText(`examples/libraries/${path}`);

/** The glue and the files that it needs, by their path. */
export const copies = (glue: string, prefix = ''): Readonly<Record<string, string>> =>
  Object.fromEntries(withNeeded(glue).map((name) => [prefix + name, copyOf(name)]));
