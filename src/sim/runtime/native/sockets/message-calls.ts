/** The variants of send and recv. */

import type { Call, CallTable } from '../call.ts';
import { type Blocking, block, writeAll } from '../descriptors/blocking.ts';
import { bytesAt, scatter, sizeOf } from '../descriptors/structs.ts';
import { errno, requireKnownFlags, unsupported } from '../errors.ts';
import { type Destination, destinationAt, headerBytes, MSG, messageAt } from './message-header.ts';
import { type Message, type Socket, socketOf } from './socket.ts';
import { addressAt, addressOutput } from './socket-calls.ts';

/** Linux ignores unknown flags, and MSG_ZEROCOPY without its socket option. */
const sendFlags = ~(MSG.OOB | MSG.PROBE | MSG.MORE | MSG.FASTOPEN);
const receiveFlags = ~(MSG.OOB | MSG.ERRQUEUE);

/** Of a `struct mmsghdr`. */
const batchEntryBytes = 64;
const batchLengthMax = 1024;

const blockingOf = (flags: number): Blocking => ({
  dontWait: (flags & MSG.DONTWAIT) !== 0,
  noSignal: (flags & MSG.NOSIGNAL) !== 0,
});

function send(call: Call, socket: Socket, message: Message, flags: number): number | undefined {
  requireKnownFlags(flags, sendFlags | (socket.isStream ? MSG.MORE : 0), 'EOPNOTSUPP');
  // Descriptors go with the first part only.
  const put = (bytes: Buffer): number | undefined =>
    socket.send(bytes === message.bytes ? message : { bytes }, call);
  return writeAll(call, socket, message.bytes, put, blockingOf(flags));
}

function deliver(call: Call, message: Message, to: Destination, flags: number): number {
  to.describe(message);
  for (const description of message.rights ?? []) description.release();
  const count = scatter(call, to.vector, message.bytes);
  return flags & MSG.TRUNC ? message.bytes.length : count;
}

function receiveOnce(
  call: Call,
  socket: Socket,
  to: Destination,
  flags: number,
): number | undefined {
  const message = socket.receive(sizeOf(to.vector), (flags & MSG.PEEK) !== 0);
  return message && deliver(call, message, to, flags);
}

/** MSG_WAITALL on a stream. */
function receiveAll(
  call: Call,
  socket: Socket,
  to: Destination,
  flags: number,
): number | undefined {
  if (flags & MSG.PEEK) unsupported('both MSG_PEEK and MSG_WAITALL');
  const parts: Buffer[] = [];
  let left = sizeOf(to.vector);
  const finish = (last?: Message): number =>
    deliver(call, { ...last, bytes: Buffer.concat(parts) }, to, flags);
  const step = (): number | undefined => {
    const message = socket.receive(left, false);
    if (message === undefined) return undefined;
    parts.push(message.bytes);
    left -= message.bytes.length;
    if (left === 0 || message.bytes.length === 0 || message.rights?.length) return finish(message);
    // A blocked writer must see the room, although this call goes on waiting.
    call.io.waker.schedule();
    return step();
  };
  const partial = (): number | undefined => (parts.length > 0 ? finish() : undefined);
  return block(call, socket, 'read', step, { ...blockingOf(flags), partial });
}

function receive(call: Call, socket: Socket, to: Destination, flags: number): number | undefined {
  if (flags & MSG.ERRQUEUE) return errno.EAGAIN;
  requireKnownFlags(flags, receiveFlags);
  if (flags & MSG.WAITALL && socket.isStream) return receiveAll(call, socket, to, flags);
  return block(call, socket, 'read', () => receiveOnce(call, socket, to, flags), blockingOf(flags));
}

/**
 * Transfers the messages of an array of `mmsghdr`. `prepare` reads one header, and returns the
 * attempt to transfer it.
 */
function batch(
  call: Call,
  at: number,
  count: number,
  flags: number,
  prepare: (headerAt: number) => () => number | undefined,
): [step: () => number | undefined, options: Blocking] {
  let done = 0;
  let transfer: (() => number | undefined) | undefined;
  const partial = (): number | undefined => done || undefined;
  const step = (): number | undefined => {
    for (; done < Math.min(count >>> 0, batchLengthMax); done += 1) {
      const headerAt = at + done * batchEntryBytes;
      transfer ??= prepare(headerAt);
      const size = transfer();
      if (size === undefined) return flags & MSG.WAITFORONE ? partial() : undefined;
      call.memory.setInt32(headerAt + headerBytes, size);
      transfer = undefined;
    }
    return done;
  };
  return [step, { ...blockingOf(flags), partial }];
}

export const messageCalls: CallTable = {
  sendto(call, fd, at, size, flags, to, toSize) {
    const address = to && toSize | 0 ? addressAt(call, to, toSize) : undefined;
    return send(call, socketOf(call, fd), { bytes: bytesAt(call, at, size), address }, flags);
  },
  sendmsg(call, fd, at, flags) {
    const socket = socketOf(call, fd);
    return send(call, socket, messageAt(call, socket, at), flags);
  },
  sendmmsg(call, fd, at, count, flags) {
    requireKnownFlags(flags, sendFlags, 'EOPNOTSUPP');
    const socket = socketOf(call, fd);
    if (socket.isStream) unsupported('a stream socket', 'ENOSYS');
    const prepare = (headerAt: number) => {
      const message = messageAt(call, socket, headerAt);
      return () => socket.send(message, call);
    };
    return block(call, socket, 'write', ...batch(call, at, count, flags, prepare));
  },
  recvfrom(call, fd, at, size, flags, from, fromSize) {
    const storeAddress = addressOutput(call, from, fromSize);
    const to: Destination = {
      vector: [[at, size]],
      describe: ({ address }) => storeAddress(address),
    };
    return receive(call, socketOf(call, fd), to, flags);
  },
  recvmsg: (call, fd, at, flags) =>
    receive(call, socketOf(call, fd), destinationAt(call, at, flags), flags),
  recvmmsg(call, fd, at, count, flags, timeout) {
    requireKnownFlags(flags, receiveFlags);
    if (timeout !== 0) unsupported('a timeout');
    const socket = socketOf(call, fd);
    const prepare = (headerAt: number) => {
      const to = destinationAt(call, headerAt, flags);
      return () => receiveOnce(call, socket, to, flags);
    };
    return block(call, socket, 'read', ...batch(call, at, count, flags, prepare));
  },
};
