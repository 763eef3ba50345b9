/** Compares a project's copies of the SDK with this release. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { dissentVersion } from '#packages/core/format';
import { utf8Text } from '#packages/core/user-files/text';
import { copyOf, sdkFileNames } from './files.ts';
import { digestOf, stampOf } from './stamp.ts';

export interface Copy {
  readonly path: string;
  /** That of the source from which it was copied, whatever the user has changed since. */
  readonly age: 'old' | 'current' | 'newer';
  readonly isEdited: boolean;
}

/** Empty for a file that cannot be read, which is the build's to report. */
function textOf(path: string): string {
  try {
    return utf8Text(readFileSync(path));
  } catch {
    return '';
  }
}

/** A prerelease, such as 1.0.0-rc.1, precedes its release. */
const sortable = (release: string): string => (release.includes('-') ? release : `${release}-z`);

const isNewer = (release: string): boolean =>
  sortable(release).localeCompare(sortable(dissentVersion), 'en', { numeric: true }) > 0;

/** Returns undefined if the file is no copy of the SDK's file `name`. */
export function copyAt(path: string, name = basename(path)): Copy | undefined {
  const text = textOf(path);
  const [digest, stamp, current] = [digestOf(text), stampOf(text), digestOf(copyOf(name))];
  if (digest === current) return { path, age: 'current', isEdited: false };
  if (stamp === undefined) return undefined;
  const isEdited = digest !== stamp.digest;
  if (stamp.digest === current) return { path, age: 'current', isEdited };
  return { path, age: isNewer(stamp.release) ? 'newer' : 'old', isEdited };
}

/** Beside a recognized copy, any file with a name from the SDK counts as an edited one. */
export function copiesIn(folder: string): readonly Copy[] {
  const paths = sdkFileNames.map((name) => join(folder, name)).filter((path) => existsSync(path));
  const copies = paths.map((path) => copyAt(path));
  const extensions = new Set(copies.map((copy) => copy && extname(copy.path)));
  return paths.flatMap(
    (path, i) =>
      copies[i] ?? (extensions.has(extname(path)) ? { path, age: 'old', isEdited: true } : []),
  );
}
