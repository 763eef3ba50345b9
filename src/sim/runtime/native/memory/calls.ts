/**
 * System calls on memory. The shim performs `mprotect`, and the kinds of `madvise` that have an
 * effect.
 */

import type { CallTable, Handler } from '../call.ts';
import { errno, noteIgnored, requireKnownFlags, unsupported } from '../errors.ts';
import { pageBytes, pageCeil } from '../platform.ts';
import type { Thread } from '../thread.ts';
import { MAP, MREMAP } from './address-space.ts';

/** DENYWRITE, EXECUTABLE, LOCKED, POPULATE, NONBLOCK and STACK affect only performance. */
const knownFlags = Object.values(MAP).reduce<number>((all, flag) => all | flag, 0x3_b800);
const [MAP_SHARED_VALIDATE, MAP_TYPE] = [3, 0xf];
const [MAP_GROWSDOWN, MAP_HUGETLB, MAP_SYNC] = [0x100, 0x4_0000, 0x8_0000];

/** Advice on read-ahead, page merging, huge pages, core dumps and paging. */
const performanceAdvice = new Set([0, 1, 2, 3, 12, 13, 14, 15, 16, 17, 20, 21, 22, 23, 25]);
const MADV_REMOVE = 9;

/** `mapDescriptor` handles the mappings that are not anonymous. */
export const mmapWith =
  (mapDescriptor: Handler): Handler<Thread> =>
  (thread, at, size, protection, flags, fd, offset) => {
    // The machine has no huge pages and no persistent memory.
    if (flags & MAP_HUGETLB) return errno.ENOMEM;
    if (flags & MAP_SYNC && !(flags & MAP.ANONYMOUS)) return errno.EOPNOTSUPP;
    const type = flags & MAP_TYPE;
    if (type > MAP_SHARED_VALIDATE) return errno.EINVAL;
    if (flags & MAP_GROWSDOWN) {
      if (type !== MAP.PRIVATE || !(flags & MAP.ANONYMOUS)) return errno.EINVAL;
      noteIgnored(thread, 'mmap with MAP_GROWSDOWN');
    }
    // The other types ignore unknown flags.
    if (type === MAP_SHARED_VALIDATE && flags & ~knownFlags) return errno.EOPNOTSUPP;
    thread.mapRequest = { at, size, protection, flags, offset };
    if (flags & MAP.ANONYMOUS) return thread.mapFile(undefined);
    return mapDescriptor(thread, at, size, protection, flags, fd, offset);
  };

const checkMapped = ({ guest }: Thread, at: number, size: number): number =>
  guest.space.isMapped(at, size) ? 0 : errno.ENOMEM;

const checkPages = (thread: Thread, at: number, size: number): number =>
  at % pageBytes === 0 && size >= 0 ? checkMapped(thread, at, size) : errno.EINVAL;

/**
 * tcmalloc tries MADV_REMOVE on all memory that it releases, and ignores the error for private
 * memory.
 */
function remove({ guest }: Thread, at: number, size: number): number {
  if (size === 0) return 0;
  const region = guest.space.regionAt(at);
  if (region?.isShared) unsupported('MADV_REMOVE on a shared mapping', 'EOPNOTSUPP');
  return region?.file === undefined ? errno.EINVAL : errno.EACCES;
}

export const memoryCalls: CallTable<Thread> = {
  munmap({ guest }, at, size) {
    guest.space.unmap(at, size);
    return 0;
  },

  mremap({ guest: { space } }, from, oldBytes, bytes, flags, to) {
    requireKnownFlags(flags, MREMAP.MAYMOVE | MREMAP.FIXED);
    if (from % pageBytes !== 0 || bytes <= 0 || (flags | 0) === MREMAP.FIXED) return errno.EINVAL;
    if (space.regionAt(from) === undefined) return errno.EFAULT;
    const [oldSize, size] = [pageCeil(oldBytes), pageCeil(bytes)];
    if (flags & MREMAP.FIXED) return space.remap(from, oldSize, to, size);
    const fits = size <= oldSize || space.isFree(from + oldSize, size - oldSize);
    if (!fits && !(flags & MREMAP.MAYMOVE)) return errno.ENOMEM;
    return space.remap(from, oldSize, fits ? from : space.findFree(size), size);
  },

  brk({ guest: { space } }, wanted) {
    const { start, end } = space.heap;
    const growth = pageCeil(wanted) - pageCeil(end);
    if (wanted < start || (growth > 0 && !space.isFree(pageCeil(end), growth))) return end;
    if (growth > 0) space.mapZeros(pageCeil(end), growth);
    if (growth < 0) space.unmap(pageCeil(wanted), -growth);
    space.heap = { start, end: wanted };
    return wanted;
  },

  madvise(thread, at, size, advice) {
    if ((advice | 0) === MADV_REMOVE)
      return checkPages(thread, at, size) || remove(thread, at, size);
    // Libraries pass invalid advice on purpose, to detect emulators and old kernels.
    return performanceAdvice.has(advice | 0) ? checkPages(thread, at, size) : errno.EINVAL;
  },

  /** Every page counts as resident, because real residency differs from run to run. */
  mincore(thread, at, size, out) {
    const result = checkPages(thread, at, size);
    if (result === 0) thread.memory.write(out, Buffer.alloc(pageCeil(size) / pageBytes, 1));
    return result;
  },

  // The machine has no swap, so all memory is as good as locked.
  mlock: checkMapped,
  mlock2: checkMapped,
  munlock: checkMapped,
  mlockall: (_, flags) => (flags & 3 && !(flags & ~7) ? 0 : errno.EINVAL),
  munlockall: () => 0,
};
