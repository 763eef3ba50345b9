/**
 * Path resolution and permissions, as in path_resolution(7). The node's one user owns every file.
 */

import { dirname } from 'node:path';
import type { Directory, File, Inode } from '../../fs/inodes.ts';
import type { Call } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { fail, requireKnownFlags, unsupported } from '../errors.ts';
import { CallerDirectory, DescriptorLink, type Viewer } from './special-inodes.ts';

export const AT = {
  FDCWD: -100,
  SYMLINK_NOFOLLOW: 0x100,
  REMOVEDIR: 0x200,
  EACCESS: 0x200,
  SYMLINK_FOLLOW: 0x400,
  NO_AUTOMOUNT: 0x800,
  EMPTY_PATH: 0x1000,
} as const;

export const permission = { read: 4, write: 2, execute: 1 } as const;

export const nameBytesMax = 255;
const linksMax = 40;

/** The directory entry at the end of a path, which need not exist. */
export interface Location {
  readonly parent: Directory;
  readonly name: string;
  readonly inode: Inode | undefined;
  readonly hasTrailingSlash: boolean;
}

export const typeOf = (inode: Inode): number =>
  inode.target === undefined ? inode.mode & S.IFMT : S.IFLNK;
export const isDirectory = (inode: Inode): inode is Directory => typeOf(inode) === S.IFDIR;
export const isRegular = (inode: Inode): inode is File => typeOf(inode) === S.IFREG;
export const asDirectory = (inode: Inode): Directory =>
  isDirectory(inode) ? inode : fail('ENOTDIR');
export const isRemoved = ({ links, parent }: Inode): boolean => links === 0 && parent !== undefined;

export function pathOf({ parent, name }: Inode | Location): string {
  if (parent === undefined) return name || '/';
  return `${parent.parent === undefined ? '' : pathOf(parent)}/${name}`;
}

export function requirePermission(inode: Inode, wanted: number): void {
  if (inode.target === undefined && ((inode.mode >> 6) & wanted) !== wanted) fail('EACCES');
}

export function existing({ inode, hasTrailingSlash }: Location): Inode {
  if (inode === undefined) fail('ENOENT');
  return hasTrailingSlash ? asDirectory(inode) : inode;
}

export function childOf(viewer: Viewer, directory: Directory, name: string): Inode | undefined {
  if (name === '.') return directory;
  // By path, because a data directory is also mounted on the harness's machine, under another
  // parent.
  if (name === '..') return walk(viewer, directory, dirname(pathOf(directory)), true).inode;
  if (3 * name.length > nameBytesMax && Buffer.byteLength(name) > nameBytesMax)
    fail('ENAMETOOLONG');
  return (
    directory.get(name) ??
    (directory instanceof CallerDirectory ? directory.entryFor(viewer, name) : undefined)
  );
}

/** `follows`: whether a symbolic link at the end is followed. */
export function walk(
  viewer: Viewer,
  start: Directory,
  path: string,
  follows: boolean,
  budget = { links: linksMax },
): Location {
  if (path === '') fail('ENOENT');
  const names = path.split('/').filter((name) => name !== '');
  let parent = path.startsWith('/') ? viewer.io.disk.volume.root : start;
  let inode: Inode | undefined = parent;
  let name = '.';
  let hasTrailingSlash = false;
  for (const [i, next] of names.entries()) {
    parent = asDirectory(inode ?? fail('ENOENT'));
    requirePermission(parent, permission.execute);
    name = next;
    hasTrailingSlash = false;
    inode = childOf(viewer, parent, name);
    if (inode?.target === undefined || (!follows && i === names.length - 1)) continue;
    budget.links -= 1;
    if (budget.links < 0) fail('ELOOP');
    if (inode instanceof DescriptorLink) inode = inode.referent;
    else
      ({ parent, name, inode, hasTrailingSlash } = walk(
        viewer,
        parent,
        inode.target,
        true,
        budget,
      ));
  }
  return { parent, name, inode, hasTrailingSlash: hasTrailingSlash || path.endsWith('/') };
}

export function pathAt(call: Call, at: number): string {
  const path = call.memory.string(at);
  return path.includes('\ufffd') ? unsupported('a path that is not UTF-8') : path;
}

/** The inode of a descriptor, or for AT_FDCWD the working directory. */
const baseOf = ({ io }: Call, fd: number): Inode =>
  (fd | 0) === AT.FDCWD ? io.cwd : io.table.entry(fd).description.inode;

export function locate(call: Call, base: number, path: string, follows = false): Location {
  const isRelative = path !== '' && !path.startsWith('/');
  return walk(call, isRelative ? asDirectory(baseOf(call, base)) : call.io.cwd, path, follows);
}

/** Resolves the usual arguments of a call whose name ends in `at`. */
export function inodeAt(call: Call, base: number, at: number, flags = 0): Inode {
  requireKnownFlags(flags, AT.SYMLINK_NOFOLLOW | AT.EMPTY_PATH | AT.NO_AUTOMOUNT);
  const path = pathAt(call, at);
  if (path === '' && flags & AT.EMPTY_PATH) return baseOf(call, base);
  return existing(locate(call, base, path, !(flags & AT.SYMLINK_NOFOLLOW) || path.endsWith('/')));
}

/** The three ways in which older calls name a file, as in chown, lchown and fchown. */
export const byPath = (call: Call, at: number): Inode => inodeAt(call, AT.FDCWD, at);
export const byLink = (call: Call, at: number): Inode =>
  inodeAt(call, AT.FDCWD, at, AT.SYMLINK_NOFOLLOW);
export const byDescriptor = (call: Call, fd: number): Inode => call.io.table.get(fd).inode;
