/** Duplicating, closing and configuring descriptors. */

import type { Call, CallTable } from '../call.ts';
import { fcntlNames, ioctlNames } from '../constant-names.ts';
import { errno, fail, hex, requireKnownFlags, unsupported } from '../errors.ts';
import { lockCommands } from '../files/lock-calls.ts';
import { interfaceRequests } from '../sockets/interfaces.ts';
import { Socket } from '../sockets/socket.ts';
import type { Description } from './description.ts';
import { O } from './flags.ts';
import { PipeEnd } from './pipe.ts';
import { ints, output } from './structs.ts';
import { install } from './table.ts';

/** A command of `fcntl` or a request of `ioctl`. */
export type Command = (call: Call, fd: number, argument: number) => number | undefined;

const F = {
  DUPFD: 0,
  GETFD: 1,
  SETFD: 2,
  GETFL: 3,
  SETFL: 4,
  DUPFD_CLOEXEC: 1030,
  SETPIPE_SZ: 1031,
  GETPIPE_SZ: 1032,
  SET_RW_HINT: 1036,
};
const FIO = { NREAD: 0x541b, NBIO: 0x5421, NCLEX: 0x5450, CLEX: 0x5451 };
const FICLONE = 0x4004_9409;
const CLOSE_RANGE = { UNSHARE: 2, CLOEXEC: 4 };

/** Requests for terminals and block devices, of which a node has none. */
const deviceRequests = new Set(
  Object.values({
    TCGETS: 0x5401,
    TCSETS: 0x5402,
    TCSETSW: 0x5403,
    TCSETSF: 0x5404,
    TCGETS2: 0x802c_542a,
    TIOCGPGRP: 0x540f,
    TIOCSPGRP: 0x5410,
    TIOCGWINSZ: 0x5413,
    BLKSSZGET: 0x1268,
    BLKGETSIZE64: 0x8008_1272,
  }),
);

function duplicate(call: Call, fd: number, from: number, flags: number): number {
  const { description } = call.io.table.entry(fd);
  if (from >>> 0 >= call.task.descriptorLimit) return errno.EINVAL;
  return install(call, description, flags, from | 0);
}

function duplicateTo({ io, task }: Call, fd: number, to: number, flags: number): number {
  requireKnownFlags(flags, O.CLOEXEC);
  const { description } = io.table.entry(fd);
  if (to >>> 0 >= task.descriptorLimit) return errno.EBADF;
  return fd === to ? to : io.table.set(to, description, (flags & O.CLOEXEC) !== 0);
}

function setCloseOnExec(call: Call, fd: number, closes: boolean): number {
  call.io.table.entry(fd).closesOnExec = closes;
  return 0;
}

function setFlags(description: Description, mask: number, flags: number): number {
  if (flags & O.ASYNC) unsupported('the flag O_ASYNC');
  description.flags = (description.flags & ~mask) | (flags & mask);
  return 0;
}

function pipeOf(call: Call, fd: number): PipeEnd {
  const description = call.io.table.get(fd);
  return description instanceof PipeEnd ? description : fail('EBADF');
}

const commands: Readonly<Record<number, Command>> = {
  ...lockCommands,
  [F.DUPFD]: (call, fd, from) => duplicate(call, fd, from, 0),
  [F.DUPFD_CLOEXEC]: (call, fd, from) => duplicate(call, fd, from, O.CLOEXEC),
  [F.GETFD]: ({ io }, fd) => Number(io.table.entry(fd).closesOnExec),
  [F.SETFD]: (call, fd, flags) => setCloseOnExec(call, fd, (flags & 1) !== 0),
  [F.GETFL]: ({ io }, fd) => io.table.entry(fd).description.flags,
  [F.SETFL]: ({ io }, fd, flags) =>
    setFlags(io.table.get(fd), O.APPEND | O.NONBLOCK | O.DIRECT | O.NOATIME, flags),
  [F.SETPIPE_SZ]: (call, fd, size) => pipeOf(call, fd).resize(size >>> 0),
  [F.GETPIPE_SZ]: (call, fd) => pipeOf(call, fd).pipe.capacity,
  // The expected lifetime of data only guides its placement on an SSD.
  [F.SET_RW_HINT]: () => 0,
};

const requests: Readonly<Record<number, Command>> = {
  [FIO.NREAD]: (call, fd, out) => output(call, out, ints(call.io.table.get(fd).unreadBytes())),
  [FIO.NBIO]: ({ io, memory }, fd, at) =>
    setFlags(io.table.get(fd), O.NONBLOCK, memory.int32(at) && O.NONBLOCK),
  [FIO.NCLEX]: (call, fd) => setCloseOnExec(call, fd, false),
  [FIO.CLEX]: (call, fd) => setCloseOnExec(call, fd, true),
  // As on ext4.
  [FICLONE]: () => errno.EOPNOTSUPP,
};

export const controlCalls: CallTable = {
  close({ io }, fd) {
    if (io.table.find(fd) === undefined) return errno.EBADF;
    io.table.close(fd);
    return 0;
  },
  close_range(call, first, last, flags) {
    requireKnownFlags(
      flags,
      CLOSE_RANGE.CLOEXEC | (call.task.threadIds.length > 1 ? 0 : CLOSE_RANGE.UNSHARE),
    );
    if (first >>> 0 > last >>> 0) return errno.EINVAL;
    for (const fd of call.io.table.numbers()) {
      if (fd < first >>> 0 || fd > last >>> 0) continue;
      if (flags & CLOSE_RANGE.CLOEXEC) setCloseOnExec(call, fd, true);
      else call.io.table.close(fd);
    }
    return 0;
  },
  dup: (call, fd) => duplicate(call, fd, 0, 0),
  dup2: (call, fd, to) => duplicateTo(call, fd | 0, to | 0, 0),
  dup3: (call, fd, to, flags) =>
    (fd | 0) === (to | 0) ? errno.EINVAL : duplicateTo(call, fd | 0, to | 0, flags),
  fcntl(call, fd, number, argument) {
    if (call.io.table.find(fd) === undefined) return errno.EBADF;
    const command =
      commands[number | 0] ??
      unsupported(`the command ${fcntlNames.get(number | 0) ?? number | 0}`);
    return command(call, fd, argument);
  },
  ioctl(call, fd, given, argument) {
    const isSocket = call.io.table.get(fd) instanceof Socket;
    const number = given >>> 0;
    if (deviceRequests.has(number)) return errno.ENOTTY;
    const request = requests[number] ?? (isSocket ? interfaceRequests[number] : undefined);
    if (!request) unsupported(`the request ${ioctlNames.get(number) ?? hex(number)}`, 'ENOTTY');
    return request(call, fd, argument);
  },
};
