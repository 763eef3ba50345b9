/** The paths of `logs.files`, in whose last part `*` stands for any text. */

import { basename, dirname, posix } from 'node:path';

/** Rotation may compress a file. */
export const isLogFile = (pattern: string, path: string): boolean =>
  path === pattern ||
  (dirname(path) === dirname(pattern) &&
    !/\.(?:gz|zip|bz2|xz|zst)$/.test(path) &&
    pattern.includes('*') &&
    posix.matchesGlob(basename(path), basename(pattern)));
