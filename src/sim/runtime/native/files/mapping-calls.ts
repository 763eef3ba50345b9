/** mmap of descriptors, and msync. */

import { File } from '../../fs/inodes.ts';
import type { Call, CallTable } from '../call.ts';
import { errno, requireKnownFlags } from '../errors.ts';
import { pageBytes } from '../platform.ts';
import { Device } from './devices.ts';
import { mappingPathOf, mirrorOf } from './mirror.ts';
import { isRegular, pathOf } from './paths.ts';
import { sync } from './sync-calls.ts';

const PROT_WRITE = 2;
const MAP = { SHARED: 1, SHARED_VALIDATE: 3, SYNC: 0x8_0000 };
const MS = { ASYNC: 1, INVALIDATE: 2, SYNC: 4 };

/** `munmap` is not reported, so mirrors are released when the next file is mapped. */
function releaseUnmapped({ io, task }: Call, next: File): void {
  if (io.mirrors.size === 0) return;
  const mapped = new Set(task.regions.map(({ file }) => file?.hostPath));
  for (const mirror of io.mirrors) {
    if (mirror.file !== next && !mapped.has(mirror.hostPath)) mirror.detach(io);
  }
}

export const mappingCalls: CallTable = {
  mmap(call, _at, size, protection, flags, fd, offset) {
    const { io } = call;
    const description = io.table.get(fd);
    const { inode } = description;
    const isShared = (flags & MAP.SHARED) !== 0;
    // Whatever the protection is now, `mprotect` may allow stores later.
    const isWritable = isShared && description.allows('write');
    if (size === 0 || offset % pageBytes !== 0) return errno.EINVAL;
    // A probe for persistent memory.
    if (flags & MAP.SYNC && (flags & MAP.SHARED_VALIDATE) === MAP.SHARED_VALIDATE)
      return errno.EOPNOTSUPP;
    if (!description.allows('read')) return errno.EACCES;
    if (isShared && protection & PROT_WRITE && !isWritable) return errno.EACCES;
    if (inode instanceof Device && inode.name === 'zero') return call.mapFile(undefined);
    if (!isRegular(inode)) return errno.ENODEV;
    releaseUnmapped(call, inode);
    if (isWritable) mirrorOf(inode, io).expectStores();
    const hostPath = mappingPathOf(inode, io);
    return call.mapFile({ hostPath, path: pathOf(inode), isWritable, identity: inode });
  },
  msync(call, at, size, flags) {
    requireKnownFlags(flags, MS.ASYNC | MS.INVALIDATE | MS.SYNC);
    if (at % pageBytes !== 0 || (flags & MS.ASYNC && flags & MS.SYNC)) return errno.EINVAL;
    const regions = call.task.regions.filter(({ start, end }) => start < at + size && at < end);
    if (regions.length === 0 && size > 0) return errno.ENOMEM;
    const files = new Set(regions.map(({ file }) => file?.isWritable && file.identity));
    return flags & MS.SYNC
      ? sync(
          call,
          [...files].filter((one) => one instanceof File),
          'fdatasync',
        )
      : 0;
  },
};
