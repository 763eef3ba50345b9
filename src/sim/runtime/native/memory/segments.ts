/**
 * System V shared memory, as far as servers use it: a segment is attached once, inherited by
 * children, and ends with its process tree.
 */

import { perProcess } from '../../kernel/running.ts';
import type { CallTable } from '../call.ts';
import { errno, fail, requireKnownFlags, unsupported } from '../errors.ts';
import { PROT, platform } from '../platform.ts';
import type { Thread } from '../thread.ts';
import { setWord } from '../words.ts';
import { MAP } from './address-space.ts';

const IPC = { PRIVATE: 0, CREAT: 0o1000, EXCL: 0o2000, RMID: 0, STAT: 2 } as const;

interface Segment {
  readonly key: number;
  readonly size: number;
  readonly mode: number;
  /** Of its mapping. */
  object?: unknown;
}

const segmentsOf = perProcess(() => new Map<number, Segment>());

const segmentOf = ({ process }: Thread, id: number): Segment =>
  segmentsOf(process).get(id | 0) ?? fail('EINVAL');

/** A `struct shmid_ds`. */
function describe({ task }: Thread, { key, size, mode, object }: Segment): Buffer {
  const { id } = platform;
  const bytes = Buffer.concat([Buffer.from(Int32Array.of(key, id, id, id, id, mode).buffer)], 112);
  const users = task.tree.guests.filter(({ space }) =>
    space.regions.some((one) => one.isShared && one.object === object),
  );
  setWord(bytes, 48, size);
  setWord(bytes, 88, users.length);
  return bytes;
}

export const segmentCalls: CallTable<Thread> = {
  shmget({ process, task }, key, size, flags) {
    requireKnownFlags(flags, IPC.CREAT | IPC.EXCL | 0o777);
    const segments = segmentsOf(process);
    if ((key | 0) !== IPC.PRIVATE) {
      const [id, found] = [...segments].find(([, one]) => one.key === (key | 0)) ?? [];
      if (found && flags & IPC.CREAT && flags & IPC.EXCL) return errno.EEXIST;
      if (found) return size > found.size ? errno.EINVAL : id;
      if (!(flags & IPC.CREAT)) return errno.ENOENT;
    }
    if (size <= 0) return errno.EINVAL;
    const id = task.tree.table.nextId();
    segments.set(id, { key: key | 0, size, mode: flags & 0o777 });
    return id;
  },

  shmat(thread, id, at, flags) {
    requireKnownFlags(flags, 0);
    const [segment, { space }] = [segmentOf(thread, id), thread.guest];
    if (segment.object !== undefined) unsupported('a segment that was attached before');
    if (at !== 0) unsupported('an address');
    const protection = PROT.READ | PROT.WRITE;
    const start = space.map({ at, size: segment.size, protection, flags: MAP.SHARED });
    segment.object = space.regionAt(start)?.object;
    return start;
  },

  shmdt({ guest: { space } }, at) {
    const region = space.regionAt(at);
    if (region?.start !== at || !region.isShared || region.file !== undefined) return errno.EINVAL;
    space.unmap(at, region.end - at);
    return 0;
  },

  shmctl(thread, id, operation, out) {
    const segment = segmentOf(thread, id);
    if ((operation | 0) === IPC.RMID) segmentsOf(thread.process).delete(id | 0);
    else if ((operation | 0) === IPC.STAT) thread.memory.write(out, describe(thread, segment));
    else unsupported(`the command ${operation | 0}`);
    return 0;
  },
};
