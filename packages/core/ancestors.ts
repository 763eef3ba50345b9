/** The folders in which a project's files are looked up. */

import { statSync } from 'node:fs';
import { dirname } from 'node:path';

/** An absolute folder and its ancestors, nearest first. */
export const upFrom = (folder: string): string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...upFrom(dirname(folder))];

const stickyBit = 0o1000;

/** The same, up to a shared folder such as /tmp, in which any user can create files. */
export function upToShared(folder: string): readonly string[] {
  const all = upFrom(folder);
  const shared = all.findIndex((one) => (statSync(one).mode & stickyBit) !== 0);
  return shared < 0 ? all : all.slice(0, shared);
}
