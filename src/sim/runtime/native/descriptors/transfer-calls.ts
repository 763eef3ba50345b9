/** The variants of read and write. */

import type { Call, CallTable } from '../call.ts';
import { fail, requireKnownFlags } from '../errors.ts';
import { OpenFile } from '../files/open-file.ts';
import { syncAfterWrite } from '../files/sync-calls.ts';
import { block, writeAll } from './blocking.ts';
import { O } from './flags.ts';
import { gather, scatter, sizeOf, type Vector, vectorAt } from './structs.ts';

const RWF = { HIPRI: 1, DSYNC: 2, SYNC: 4, NOWAIT: 8, APPEND: 16 };

/** The open flags that the flags of `preadv2` and `pwritev2` stand for. */
export function openFlagsOf(flags: number): number {
  requireKnownFlags(
    flags,
    RWF.HIPRI | RWF.DSYNC | RWF.SYNC | RWF.NOWAIT | RWF.APPEND,
    'EOPNOTSUPP',
  );
  return (
    (flags & RWF.DSYNC && O.DSYNC) |
    (flags & RWF.SYNC && O.SYNC) |
    (flags & RWF.NOWAIT && O.NONBLOCK) |
    (flags & RWF.APPEND && O.APPEND)
  );
}

function read(
  call: Call,
  fd: number,
  vector: Vector,
  offset?: number,
  flags = 0,
): number | undefined {
  const description = call.io.table.get(fd, 'read');
  const size = sizeOf(vector);
  if (offset !== undefined) {
    if (description instanceof OpenFile)
      return scatter(call, vector, description.readAt(offset, size));
    description.seek(offset, 0);
  }
  if (size === 0) return 0;
  call.io.stdin.noteInterest(description);
  const step = (): number | undefined => {
    const bytes = description.read(size, call);
    return bytes && scatter(call, vector, bytes);
  };
  return block(call, description, 'read', step, { dontWait: (flags & O.NONBLOCK) !== 0 });
}

function write(
  call: Call,
  fd: number,
  vector: Vector,
  offset?: number,
  flags = 0,
): number | undefined {
  const description = call.io.table.get(fd, 'write');
  const bytes = gather(call, vector);
  if (description instanceof OpenFile) {
    return syncAfterWrite(call, description, description.writeAt(offset, bytes, flags), flags);
  }
  if (offset !== undefined) description.seek(offset, 0);
  const dontWait = (flags & O.NONBLOCK) !== 0;
  return writeAll(call, description, bytes, (rest) => description.write(rest, call), { dontWait });
}

const valid = (offset: number): number => (offset < 0 ? fail('EINVAL') : offset);
const optional = (offset: number): number | undefined =>
  offset === -1 ? undefined : valid(offset);

export const transferCalls: CallTable = {
  read: (call, fd, at, size) => read(call, fd, [[at, size]]),
  readv: (call, fd, at, count) => read(call, fd, vectorAt(call, at, count)),
  pread64: (call, fd, at, size, offset) => read(call, fd, [[at, size]], valid(offset)),
  preadv: (call, fd, at, count, offset) => read(call, fd, vectorAt(call, at, count), valid(offset)),
  preadv2: (call, fd, at, count, offset, _high, flags) =>
    read(call, fd, vectorAt(call, at, count), optional(offset), openFlagsOf(flags)),
  write: (call, fd, at, size) => write(call, fd, [[at, size]]),
  writev: (call, fd, at, count) => write(call, fd, vectorAt(call, at, count)),
  pwrite64: (call, fd, at, size, offset) => write(call, fd, [[at, size]], valid(offset)),
  pwritev: (call, fd, at, count, offset) =>
    write(call, fd, vectorAt(call, at, count), valid(offset)),
  pwritev2: (call, fd, at, count, offset, _high, flags) =>
    write(call, fd, vectorAt(call, at, count), optional(offset), openFlagsOf(flags)),
  lseek: (call, fd, offset, whence) => call.io.table.get(fd).seek(offset, whence | 0),
};
