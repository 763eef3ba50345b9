/** Permissions, owners, times and extended attributes. A file has one time, that of its modification. */

import type { Inode } from '../../fs/inodes.ts';
import type { Call, CallTable, Handler } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { errno, unsupported } from '../errors.ts';
import { platform } from '../platform.ts';
import { byDescriptor, byLink, byPath, inodeAt } from './paths.ts';

const UTIME = { NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2 };

type Lookup = typeof byPath;

function chmod(inode: Inode, mode: number): number {
  inode.mode = (inode.mode & S.IFMT) | (mode & 0o7777);
  return 0;
}

/** An unprivileged user cannot give a file away. */
const chown = (_inode: Inode, ...ids: readonly number[]): number =>
  ids.every((id) => (id | 0) === -1 || (id | 0) === platform.id) ? 0 : errno.EPERM;

function setTime(call: Call, inode: Inode, seconds: number, ns: number): number {
  if (ns === UTIME.NOW) call.io.disk.touch(inode);
  else if (ns >= 0 && ns < 1e9) inode.modifiedMs = seconds * 1000 + ns / 1e6;
  else if (ns !== UTIME.OMIT) return errno.EINVAL;
  return 0;
}

/** `at` points to the times of access and modification. */
const setTimes = (call: Call, inode: Inode, at: number, unitNs: number): number =>
  at === 0
    ? setTime(call, inode, 0, UTIME.NOW)
    : setTime(call, inode, call.memory.int64(at + 16), call.memory.int64(at + 24) * unitNs);

/** No file has extended attributes. */
const readAttributes =
  (lookup: Lookup, result: number): Handler =>
  (call, file) => {
    lookup(call, file);
    return result;
  };

/** Tools such as `cp` fall back to chmod where there are no ACLs, but a program that stores its own attributes needs them. */
const setAttribute =
  (lookup: Lookup): Handler =>
  (call, file, nameAt) => {
    lookup(call, file);
    return call.memory.string(nameAt).startsWith('user.')
      ? unsupported('a user attribute')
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
  utime: (call, at, times) =>
    setTime(call, byPath(call, at), times && call.memory.int64(times + 8), times ? 0 : UTIME.NOW),
  utimes: (call, at, times) => setTimes(call, byPath(call, at), times, 1000),
  utimensat: (call, base, at, times, flags) =>
    setTimes(call, at === 0 ? byDescriptor(call, base) : inodeAt(call, base, at, flags), times, 1),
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
