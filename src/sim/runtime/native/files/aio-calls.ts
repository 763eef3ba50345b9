/**
 * Linux AIO on regular files. Data moves at submission, as it does for buffered files on Linux. A
 * request that syncs completes later, without blocking its thread.
 */

import type { SyncCall } from '../../fs/volume.ts';
import type { CallTable } from '../call.ts';
import { EventCounter } from '../descriptors/eventfd.ts';
import {
  gather,
  output,
  scatter,
  sizeOf,
  timeoutAt,
  type Vector,
  vectorAt,
} from '../descriptors/structs.ts';
import { openFlagsOf } from '../descriptors/transfer-calls.ts';
import { errno, errnoOf, fail, requireKnownFlags, unsupported } from '../errors.ts';
import * as layouts from '../layouts.ts';
import { MAP } from '../memory/address-space.ts';
import { PROT, pageBytes } from '../platform.ts';
import type { Thread } from '../thread.ts';
import { words } from '../words.ts';
import { OpenFile } from './open-file.ts';
import { syncOfFlags } from './sync-calls.ts';

const CMD = { PREAD: 0, PWRITE: 1, FSYNC: 2, FDSYNC: 3, PREADV: 7, PWRITEV: 8 };
const FLAG = { RESFD: 1, IOPRIO: 2 };

interface Context {
  /** Each is a `struct io_event`. */
  readonly events: Buffer[];
  inFlight: number;
}

/** By address space, so that neither `fork` nor `exec` passes them on. */
const contexts = new WeakMap<object, Map<number, Context>>();

const contextOf = ({ guest }: Thread, id: number): Context =>
  contexts.get(guest)?.get(id) ?? fail('EINVAL');

interface Request {
  readonly file: OpenFile;
  readonly transfer?: () => number;
  readonly sync?: SyncCall | undefined;
}

/** What this throws fails the submission. Later errors are the result of the request's event. */
function parse(thread: Thread, iocb: Buffer): Request {
  const command = layouts.iocb.aio_lio_opcode.get(iocb);
  if (!Object.values(CMD).includes(command)) unsupported(`the command ${command}`);
  const file = thread.io.table.get(layouts.iocb.aio_fildes.get(iocb));
  if (!(file instanceof OpenFile)) unsupported('a descriptor that is not a regular file');
  if (command === CMD.FSYNC) return { file, sync: 'fsync' };
  if (command === CMD.FDSYNC) return { file, sync: 'fdatasync' };
  const reads = command === CMD.PREAD || command === CMD.PREADV;
  if (!file.allows(reads ? 'read' : 'write')) fail('EBADF');
  const [at, size] = [layouts.iocb.aio_buf.get(iocb), layouts.iocb.aio_nbytes.get(iocb)];
  const vector: Vector = command >= CMD.PREADV ? vectorAt(thread, at, size) : [[at, size]];
  const offset = layouts.iocb.aio_offset.get(iocb);
  if (offset < 0 || size < 0) fail('EINVAL');
  const flags = file.flags | openFlagsOf(layouts.iocb.aio_rw_flags.get(iocb));
  return reads
    ? { file, transfer: () => scatter(thread, vector, file.readAt(offset, sizeOf(vector))) }
    : {
        file,
        transfer: () => file.writeAt(offset, gather(thread, vector), flags),
        sync: syncOfFlags(flags),
      };
}

function perform(
  { io, process }: Thread,
  { file, transfer, sync }: Request,
  complete: (result: number) => void,
): void {
  const reportingErrors = (work: () => void): void => {
    try {
      work();
    } catch (error) {
      complete(errnoOf(error));
    }
  };
  reportingErrors(() => {
    const result = transfer?.() ?? 0;
    if (sync === undefined || file.inode.isVolatile) return complete(result);
    const { ms, commit } = io.disk.beginSync(file.inode, sync);
    process.at(process.nowNs() + ms * 1e6, () => {
      reportingErrors(() => {
        commit();
        complete(result);
      });
      io.waker.wake();
    });
  });
}

function counterOf({ io }: Thread, iocb: Buffer): EventCounter | undefined {
  const flags = layouts.iocb.aio_flags.get(iocb);
  requireKnownFlags(flags, FLAG.RESFD | FLAG.IOPRIO);
  if (!(flags & FLAG.RESFD)) return undefined;
  const counter = io.table.get(layouts.iocb.aio_resfd.get(iocb));
  return counter instanceof EventCounter ? counter : fail('EINVAL');
}

function submit(thread: Thread, context: Context, at: number): void {
  const iocb = thread.memory.read(at, layouts.iocb.sizeof);
  const [request, counter] = [parse(thread, iocb), counterOf(thread, iocb)];
  context.inFlight += 1;
  perform(thread, request, (result) => {
    context.inFlight -= 1;
    context.events.push(Buffer.concat([iocb.subarray(0, 8), words(at, result, 0)]));
    counter?.write(words(1));
  });
}

export const aioCalls: CallTable<Thread> = {
  io_setup(thread, capacity, out) {
    const { guest, memory } = thread;
    if (memory.int64(out) !== 0 || (capacity | 0) <= 0) return errno.EINVAL;
    // The id is the address of a ring of events. libaio finds no magic number there, and so calls
    // `io_getevents`.
    const id = guest.space.map({
      at: 0,
      size: pageBytes,
      protection: PROT.READ,
      flags: MAP.PRIVATE,
    });
    contexts.set(guest, (contexts.get(guest) ?? new Map()).set(id, { events: [], inFlight: 0 }));
    return output(thread, out, words(id));
  },
  io_submit(thread, id, count, list) {
    const context = contextOf(thread, id);
    for (let i = 0; i < count; i += 1) {
      try {
        submit(thread, context, thread.memory.int64(list + 8 * i));
      } catch (error) {
        const number = errnoOf(error);
        return i > 0 ? i : number;
      }
    }
    return count < 0 ? errno.EINVAL : count;
  },
  io_getevents(thread, id, least, most, out, timeout) {
    if (least < 0 || least > most) return errno.EINVAL;
    const attempt = (isLast: boolean): number | undefined => {
      const { events } = contextOf(thread, id);
      if (events.length < least && !isLast) return undefined;
      const taken = events.splice(0, most);
      return output(thread, out, Buffer.concat(taken), taken.length);
    };
    const onSignal = (): number | 'fail' => attempt(true) || 'fail';
    return thread.wait(attempt, { timeoutNs: timeoutAt(thread, timeout), onSignal });
  },
  io_destroy(thread, id) {
    const context = contextOf(thread, id);
    contexts.get(thread.guest)?.delete(id);
    thread.guest.space.unmap(id, pageBytes);
    return thread.wait(() => (context.inFlight === 0 ? 0 : undefined), { onSignal: 'defer' });
  },
};
