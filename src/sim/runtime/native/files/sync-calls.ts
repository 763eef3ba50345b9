/** Calls that make data durable, and advice about the page cache, which does not. */

import type { Inode } from '../../fs/inodes.ts';
import type { SyncCall } from '../../fs/volume.ts';
import type { Call, CallTable } from '../call.ts';
import { O, S } from '../descriptors/flags.ts';
import { TextOutput } from '../descriptors/standard-streams.ts';
import { errno } from '../errors.ts';
import { AssertionOutput } from './devices.ts';
import type { OpenFile } from './open-file.ts';
import { byDescriptor, isRegular, typeOf } from './paths.ts';

const POSIX_FADV_NOREUSE = 5;
const rangeFlags = 7;

const isStored = (inode: Inode): boolean => typeOf(inode) === S.IFREG || typeOf(inode) === S.IFDIR;

/** Blocks only the calling thread. A power loss before it returns finds nothing durable. */
export function sync(
  call: Call,
  inodes: readonly Inode[],
  kind: SyncCall,
  result = 0,
): number | undefined {
  const syncs = inodes
    .filter((one) => !one.isVolatile)
    .map((one) => call.io.disk.beginSync(one, kind));
  const timeoutNs = Math.ceil(syncs.reduce((sum, { ms }) => sum + ms, 0) * 1e6);
  const attempt = (isDone: boolean): number | undefined => {
    if (!isDone) return undefined;
    for (const { commit } of syncs) commit();
    return result;
  };
  return call.wait(attempt, { timeoutNs, onSignal: 'defer' });
}

/** The sync that these open flags add to a write. */
export function syncOfFlags(flags: number): SyncCall | undefined {
  if (flags & O.SYNC) return 'fsync';
  return flags & O.DSYNC ? 'fdatasync' : undefined;
}

/** Applies O_SYNC and O_DSYNC to a write of `count` bytes. */
export function syncAfterWrite(
  call: Call,
  file: OpenFile,
  count: number,
  moreFlags = 0,
): number | undefined {
  const kind = syncOfFlags(file.flags | moreFlags);
  return count === 0 || kind === undefined ? count : sync(call, [file.inode], kind, count);
}

function syncDescriptor(call: Call, fd: number, kind: SyncCall): number | undefined {
  const description = call.io.table.get(fd);
  // On a real cluster, a node's log and assertions are files.
  if (description instanceof AssertionOutput || description instanceof TextOutput) return 0;
  return isStored(description.inode) ? sync(call, [description.inode], kind) : errno.EINVAL;
}

function syncAll({ process }: Call): number {
  process.effect({ commit: () => process.machine.volume.syncAll() });
  return 0;
}

export const syncCalls: CallTable = {
  fsync: (call, fd) => syncDescriptor(call, fd, 'fsync'),
  fdatasync: (call, fd) => syncDescriptor(call, fd, 'fdatasync'),
  sync: syncAll,
  syncfs: (call, fd) => (byDescriptor(call, fd).isVolatile ? 0 : syncAll(call)),
  // It flushes neither metadata nor the disk's cache, and so guarantees nothing.
  sync_file_range(call, fd, offset, length, flags) {
    const inode = byDescriptor(call, fd);
    if (offset < 0 || length < 0 || flags & ~rangeFlags) return errno.EINVAL;
    return isStored(inode) ? 0 : errno.ESPIPE;
  },
  fadvise64(call, fd, _offset, length, advice) {
    if (typeOf(byDescriptor(call, fd)) === S.IFIFO) return errno.ESPIPE;
    return length < 0 || advice >>> 0 > POSIX_FADV_NOREUSE ? errno.EINVAL : 0;
  },
  readahead: ({ io }, fd) => (isRegular(io.table.get(fd, 'read').inode) ? 0 : errno.EINVAL),
};
