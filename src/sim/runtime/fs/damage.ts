/** Applies corruption to the files of a simulated node. */

import { type DataFile, planCorruption, planWipe } from '#nemesis/world/corruption';
import type { DiskDamage } from '#nemesis/world/world';
import type { Random } from '#packages/core/random/random';
import type { Contents } from './file.ts';
import { Directory, type Inode } from './inodes.ts';

export const filesIn = (
  directory: Directory,
  prefix = '',
): (DataFile & { readonly contents: Contents })[] =>
  directory.names().flatMap((name) => {
    const inode = directory.get(name) as Inode;
    const path = prefix + name;
    if (inode instanceof Directory) return filesIn(inode, `${path}/`);
    const { contents, modifiedMs } = inode;
    const { size, allocated } = contents;
    const read = (): Buffer => contents.slice(0, contents.dataEnd);
    return { path, size, allocated, modifiedMs, contents, read };
  });

function remove(directory: Directory, path: string): void {
  const [name = '', ...rest] = path.split('/');
  if (rest.length === 0) directory.set(name, undefined);
  else remove(directory.get(name) as Directory, rest.join('/'));
}

/** Returns a description of the corruption. Throws Unavailable if there is nothing to corrupt. */
export function damageFiles(data: Directory, damage: DiskDamage, random: Random): string {
  if (damage.kind === 'wiped') {
    const { paths, description } = planWipe(filesIn(data), damage.files);
    for (const path of paths === 'all' ? data.names() : paths) remove(data, path);
    return description;
  }
  const { file, steps, description } = planCorruption(filesIn(data), damage, random);
  for (const step of steps) file.contents.apply(step);
  return description;
}
