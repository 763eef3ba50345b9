/** Permissions, owners, times and extended attributes. */

import type { Inode } from '../../fs/inodes.ts';
import type { Call, CallTable, Handler } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { errno, fail, unsupported } from '../errors.ts';
import { timespec } from '../layouts.ts';
import { platform } from '../platform.ts';
import { words } from '../words.ts';
import { IN, reportUse } from './inotify.ts';
import { byDescriptor, byLink, byPath, inodeAt } from './paths.ts';
import { setTimes, timeOfMs, timesOf } from './times.ts';

const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 };

type Lookup = typeof byPath;

function chmod(inode: Inode, mode: number): number {
  inode.mode = (inode.mode & S.IFMT) | (mode & 0o7777);
  reportUse(inode, IN.ATTRIB);
  return 0;
}

/** An unprivileged user cannot give a file away. */
const chown = (_inode: Inode, ...ids: readonly number[]): number =>
  ids.every((id) => (id | 0) === -1 || (id | 0) === platform.id) ? 0 : errno.EPERM;

/**
 * `at` points to the times of access and modification: each is seconds and, unless `unitNs` is 0, a
 * fraction.
 */
function changeTimes(call: Call, inode: Inode, at: number, unitNs: number): number {
  const timeAt = (index: number, old: Buffer): Buffer => {
    const start = at + index * (unitNs === 0 ? 8 : 16);
    const ns =
      at === 0 ? UTIME.NOW : unitNs && unitNs * call.memory.int64(start + timespec.tv_nsec.offset);
    if (ns === UTIME.OMIT) return old;
    if (ns === UTIME.NOW) return timeOfMs(call.process.wallMs());
    return ns >= 0 && ns < 1e9 ? words(call.memory.int64(start), ns) : fail('EINVAL');
  };
  const { accessed, modified } = timesOf(inode);
  setTimes(inode, { accessed: timeAt(0, accessed), modified: timeAt(1, modified) });
  reportUse(inode, IN.ATTRIB);
  return 0;
}

/** No file has extended attributes. */
const readAttributes =
  (lookup: Lookup, result: number): Handler =>
  (call, file) => {
    lookup(call, file);
    return result;
  };

/**
 * Tools such as `cp` fall back to chmod where there are no ACLs, but a program that stores its own
 * attributes needs them.
 */
const setAttribute =
  (lookup: Lookup): Handler =>
  (call, file, nameAt) => {
    lookup(call, file);
    return call.memory.string(nameAt).startsWith('user.')
      ? unsupported('a user attribute', 'EOPNOTSUPP')
      : errno.EOPNOTSUPP;
  };

export const attributeCalls: CallTable = {
  umask({ io }, mask) {
    const before = io.umask;
    io.umask = mask & 0o777;
    return before;
  },
  chmod: (call, at, mode) => chmod(byPath(call, at), mode),
  fchmod: (call, fd, mode) => chmod(byDescriptor(call, fd), mode),
  fchmodat: (call, base, at, mode) => chmod(inodeAt(call, base, at), mode),
  chown: (call, at, user, group) => chown(byPath(call, at), user, group),
  lchown: (call, at, user, group) => chown(byLink(call, at), user, group),
  fchown: (call, fd, user, group) => chown(byDescriptor(call, fd), user, group),
  fchownat: (call, base, at, user, group, flags) =>
    chown(inodeAt(call, base, at, flags), user, group),
  utime: (call, at, times) => changeTimes(call, byPath(call, at), times, 0),
  utimes: (call, at, times) => changeTimes(call, byPath(call, at), times, 1000),
  utimensat: (call, base, at, times, flags) =>
    changeTimes(
      call,
      at === 0 ? byDescriptor(call, base) : inodeAt(call, base, at, flags),
      times,
      1,
    ),
  getxattr: readAttributes(byPath, errno.ENODATA),
  lgetxattr: readAttributes(byLink, errno.ENODATA),
  fgetxattr: readAttributes(byDescriptor, errno.ENODATA),
  listxattr: readAttributes(byPath, 0),
  llistxattr: readAttributes(byLink, 0),
  flistxattr: readAttributes(byDescriptor, 0),
  setxattr: setAttribute(byPath),
  lsetxattr: setAttribute(byLink),
  fsetxattr: setAttribute(byDescriptor),
};
