/** Copies between descriptors: sendfile, splice and copy_file_range. */

import type { Call, CallTable } from '../call.ts';
import { errno, fail, requireKnownFlags, unsupported } from '../errors.ts';
import { OpenFile } from '../files/open-file.ts';
import { typeOf } from '../files/paths.ts';
import { syncAfterWrite } from '../files/sync-calls.ts';
import { block, writeAll } from './blocking.ts';
import type { Description, Direction } from './description.ts';
import { O, POLL, S } from './flags.ts';

const SPLICE_F = { MOVE: 1, NONBLOCK: 2, MORE: 4, GIFT: 8 };

/**
 * The most that one call copies, and the most that it offers to a descriptor that may take only a
 * part.
 */
const copyBytesMax = 2 ** 30;
const stepBytes = 2 ** 20;

/**
 * One side of a copy. A file may come with a pointer to an offset, which then replaces its
 * position.
 */
class Side {
  readonly description: Description;
  readonly file: OpenFile | undefined;
  readonly #call: Call;
  readonly #offsetAt: number;
  #offset: number | undefined;

  constructor(call: Call, fd: number, direction: Direction, offsetAt: number) {
    this.description = call.io.table.get(fd, direction);
    this.file = this.description instanceof OpenFile ? this.description : undefined;
    this.#call = call;
    this.#offsetAt = offsetAt;
    if (offsetAt === 0) return;
    this.#offset = this.file ? call.memory.int64(offsetAt) : fail('ESPIPE');
    if (this.#offset < 0) fail('EINVAL');
  }

  get isPipe(): boolean {
    return typeOf(this.description.inode) === S.IFIFO;
  }

  get appends(): boolean {
    return (this.description.flags & O.APPEND) !== 0;
  }

  get position(): number {
    return this.#offset ?? this.file?.position ?? 0;
  }

  peek(size: number): Buffer | undefined {
    return this.file?.readAt(this.position, size) ?? this.description.peek(size);
  }

  /** Writes bytes from `peek`, and consumes as many as the target took. */
  moveTo(target: Side, bytes: Buffer): number | undefined {
    if (bytes.length === 0) return 0;
    const count =
      target.file?.writeAt(target.#offset, bytes) ?? target.description.write(bytes, this.#call);
    if (count === undefined) return undefined;
    if (this.file === undefined) this.description.read(count, this.#call);
    else if (this.#offset === undefined) this.file.position += count;
    this.#advance(count);
    target.#advance(count);
    return count;
  }

  #advance(count: number): void {
    if (this.#offset === undefined) return;
    this.#offset += count;
    this.#call.memory.setInt64(this.#offsetAt, this.#offset);
  }
}

function copyFromFile(call: Call, source: Side, target: Side, size: number): number | undefined {
  const { description, file } = target;
  const most = description.isNonblocking && !file ? stepBytes : copyBytesMax;
  const bytes = source.peek(size < 0 ? most : Math.min(size, most)) as Buffer;
  if (file !== undefined) return syncAfterWrite(call, file, source.moveTo(target, bytes) as number);
  if (target.isPipe) return block(call, description, 'write', () => source.moveTo(target, bytes));
  return writeAll(call, description, bytes, (rest) => source.moveTo(target, rest));
}

export const copyCalls: CallTable = {
  sendfile(call, to, from, fromAt, size) {
    const [source, target] = [new Side(call, from, 'read', fromAt), new Side(call, to, 'write', 0)];
    return !source.file || target.appends ? errno.EINVAL : copyFromFile(call, source, target, size);
  },
  copy_file_range(call, from, fromAt, to, toAt, size, flags) {
    requireKnownFlags(flags, 0);
    const [source, target] = [
      new Side(call, from, 'read', fromAt),
      new Side(call, to, 'write', toAt),
    ];
    if (!source.file || !target.file) return errno.EINVAL;
    const { inode } = source.file;
    const overlaps =
      Math.abs(source.position - target.position) < Math.min(size, inode.size - source.position);
    if (inode === target.file.inode && overlaps) return errno.EINVAL;
    return target.appends ? errno.EBADF : copyFromFile(call, source, target, size);
  },
  splice(call, from, fromAt, to, toAt, size, flags) {
    requireKnownFlags(flags, SPLICE_F.MOVE | SPLICE_F.NONBLOCK | SPLICE_F.MORE | SPLICE_F.GIFT);
    const [source, target] = [
      new Side(call, from, 'read', fromAt),
      new Side(call, to, 'write', toAt),
    ];
    if (!(source.isPipe || target.isPipe) || target.appends) return errno.EINVAL;
    if (target.description.flags & O.DSYNC) unsupported('a target that has O_SYNC or O_DSYNC');
    const step = (): number | undefined => {
      const bytes = source.peek(Math.min(size, stepBytes));
      return bytes && source.moveTo(target, bytes);
    };
    const awaited = source.description.events() & POLL.IN ? target : source;
    const dontWait = awaited.isPipe && (flags & SPLICE_F.NONBLOCK) !== 0;
    return block(call, awaited.description, awaited === source ? 'read' : 'write', step, {
      dontWait,
    });
  },
};
