/** Opening and creating files. */

import { assertionsPath } from '../../assertions.ts';
import { File, type Inode } from '../../fs/inodes.ts';
import type { Call, CallTable } from '../call.ts';
import { Description, memoryInode } from '../descriptors/description.ts';
import { O, S } from '../descriptors/flags.ts';
import { openFifo } from '../descriptors/pipe.ts';
import { textOutputs } from '../descriptors/standard-streams.ts';
import { install } from '../descriptors/table.ts';
import { errno, fail, requireKnownFlags, unsupported } from '../errors.ts';
import { AssertionOutput, OpenDevice } from './devices.ts';
import { OpenDirectory } from './open-directory.ts';
import { OpenFile } from './open-file.ts';
import {
  AT,
  asDirectory,
  existing,
  locate,
  pathAt,
  pathOf,
  permission,
  requirePermission,
  typeOf,
} from './paths.ts';
import { GeneratedFile } from './special-inodes.ts';

/** Linux ignores any other flag, and O_ASYNC works only through fcntl. */
const knownFlags = Object.values(O).reduce<number>((all, flag) => all | flag, 0) & ~O.ASYNC;
const MFD = { CLOEXEC: 1, ALLOW_SEALING: 2, NOEXEC_SEAL: 8, EXEC: 16 };

/** The flags that a description keeps. */
const statusFlags = (flags: number): number =>
  (flags & knownFlags & ~(O.CREAT | O.EXCL | O.NOCTTY | O.TRUNC)) | O.LARGEFILE;

export const newFile = ({ io }: Call, type: number, mode: number): File =>
  Object.assign(new File(), { mode: type | (mode & 0o7777 & ~io.umask) });

function snapshotOf(call: Call, file: GeneratedFile): File {
  const snapshot = memoryInode(file.mode, pathOf(file));
  snapshot.contents.write(0, Buffer.from(file.generate(call)));
  return snapshot;
}

function openRegular(call: Call, file: File, flags: number): number {
  const { disk } = call.io;
  const opened = file instanceof GeneratedFile ? snapshotOf(call, file) : file;
  return install(call, new OpenFile(opened, statusFlags(flags), disk), flags);
}

function openExisting(call: Call, inode: Inode, flags: number): number | undefined {
  const type = typeOf(inode);
  const writes = (flags & (O.ACCMODE | O.TRUNC)) !== 0;
  const reads = (flags & O.ACCMODE) !== O.WRONLY;
  if (type === S.IFDIR && (writes || flags & O.CREAT)) return errno.EISDIR;
  requirePermission(inode, (reads ? permission.read : 0) | (writes ? permission.write : 0));
  call.io.disk.volume.opened(pathOf(inode), inode);
  switch (type) {
    case S.IFREG:
      if (flags & O.TRUNC) call.io.disk.truncate(inode as File, 0);
      return openRegular(call, inode as File, flags);
    case S.IFDIR:
      return install(call, new OpenDirectory(inode, statusFlags(flags)), flags);
    case S.IFCHR:
      return install(call, new OpenDevice(inode, statusFlags(flags)), flags);
    case S.IFIFO: {
      const stream = textOutputs.get(inode);
      return stream ? install(call, stream, flags) : openFifo(call, inode, statusFlags(flags));
    }
    default:
      return type === S.IFLNK ? errno.ELOOP : errno.ENXIO;
  }
}

function openUnnamed(call: Call, parent: Inode, flags: number, mode: number): number {
  if (!(flags & O.ACCMODE)) fail('EINVAL');
  requirePermission(parent, permission.write);
  const place = { parent, name: '#unnamed', isVolatile: parent.isVolatile };
  return openRegular(call, Object.assign(newFile(call, S.IFREG, mode), place), flags);
}

function openat(
  call: Call,
  base: number,
  at: number,
  flags: number,
  mode: number,
): number | undefined {
  const path = pathAt(call, at);
  if (path === assertionsPath) return install(call, new AssertionOutput(statusFlags(flags)), flags);
  if (path === '/dev/ptmx') unsupported('a pseudoterminal', 'ENODEV');
  const creates = flags & O.CREAT && !(flags & O.PATH);
  const isExclusive = creates && flags & O.EXCL;
  const follows = !(isExclusive || flags & O.NOFOLLOW) || path.endsWith('/');
  const location = locate(call, base, path, follows);
  if (creates && location.hasTrailingSlash) return errno.EISDIR;
  if (isExclusive || (creates && location.inode === undefined)) {
    return openRegular(
      call,
      call.io.disk.create('open', location, newFile(call, S.IFREG, mode)),
      flags,
    );
  }
  const inode = flags & O.DIRECTORY ? asDirectory(existing(location)) : existing(location);
  if (flags & O.PATH) return install(call, new Description(inode, O.PATH), flags);
  return flags & O.TMPFILE
    ? openUnnamed(call, inode, flags, mode)
    : openExisting(call, inode, flags);
}

export const openCalls: CallTable = {
  openat,
  open: (call, at, flags, mode) => openat(call, AT.FDCWD, at, flags, mode),
  creat: (call, at, mode) => openat(call, AT.FDCWD, at, O.WRONLY | O.CREAT | O.TRUNC, mode),
  memfd_create(call, at, flags) {
    // These are newer than the simulated kernel, and callers retry without them.
    if (flags & (MFD.NOEXEC_SEAL | MFD.EXEC)) return errno.EINVAL;
    requireKnownFlags(flags, MFD.CLOEXEC | MFD.ALLOW_SEALING);
    const file = memoryInode(S.IFREG | 0o777, `/memfd:${call.memory.string(at)}`);
    return openRegular(call, file, O.RDWR | (flags & MFD.CLOEXEC && O.CLOEXEC));
  },
};
