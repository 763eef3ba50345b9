/** Truncation and preallocation. */

import type { File } from '../../fs/inodes.ts';
import type { Call, CallTable } from '../call.ts';
import { S } from '../descriptors/flags.ts';
import { errno, requireKnownFlags } from '../errors.ts';
import { AssertionOutput } from './devices.ts';
import { mirrors } from './mirror.ts';
import { byPath, isDirectory, isRegular, permission, requirePermission, typeOf } from './paths.ts';

const FALLOC = { KEEP_SIZE: 1, PUNCH_HOLE: 2, ZERO_RANGE: 0x10 };

/** Overwrites the data in a range, and skips its holes. */
function zero({ io }: Call, file: File, start: number, end: number): void {
  mirrors.get(file)?.collect(start, end);
  for (const { offset, bytes } of file.contents.extents(start, Math.min(end, file.size))) {
    io.disk.write(file, offset, Buffer.alloc(bytes.length));
  }
}

export const sizeCalls: CallTable = {
  truncate(call, at, size) {
    const inode = byPath(call, at);
    if (isDirectory(inode)) return errno.EISDIR;
    if (size < 0 || !isRegular(inode)) return errno.EINVAL;
    requirePermission(inode, permission.write);
    call.io.disk.recordInput(inode);
    call.io.disk.truncate(inode, size);
    return 0;
  },
  ftruncate({ io }, fd, size) {
    const description = io.table.get(fd);
    if (description instanceof AssertionOutput) return 0;
    if (size < 0 || !isRegular(description.inode) || !description.allows('write'))
      return errno.EINVAL;
    io.disk.truncate(description.inode, size);
    return 0;
  },
  fallocate(call, fd, mode, offset, length) {
    requireKnownFlags(mode, FALLOC.KEEP_SIZE | FALLOC.PUNCH_HOLE | FALLOC.ZERO_RANGE, 'EOPNOTSUPP');
    const { table, disk } = call.io;
    const { inode } = table.get(fd, 'write');
    if (offset < 0 || length <= 0) return errno.EINVAL;
    if (!isRegular(inode)) return typeOf(inode) === S.IFIFO ? errno.ESPIPE : errno.ENODEV;
    if (mode & FALLOC.PUNCH_HOLE) {
      if ((mode & ~FALLOC.PUNCH_HOLE) !== FALLOC.KEEP_SIZE) return errno.EOPNOTSUPP;
    } else if (!inode.isVolatile) disk.volume.reserve();
    const end = offset + length;
    if (mode & (FALLOC.PUNCH_HOLE | FALLOC.ZERO_RANGE)) zero(call, inode, offset, end);
    if (!(mode & FALLOC.KEEP_SIZE) && end > inode.size) disk.truncate(inode, end);
    return 0;
  },
};
