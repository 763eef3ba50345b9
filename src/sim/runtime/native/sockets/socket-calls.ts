/** Creating, naming and connecting sockets. */

import type { Call, CallTable } from '../call.ts';
import { block } from '../descriptors/blocking.ts';
import { O } from '../descriptors/flags.ts';
import { ints, noBytes, output } from '../descriptors/structs.ts';
import { install, installPair } from '../descriptors/table.ts';
import { errno, fail, requireKnownFlags, unsupported } from '../errors.ts';
import { encodeAddress } from './addresses.ts';
import { NetlinkSocket } from './netlink.ts';
import { AF, IPPROTO, SOCK, type Socket, socketOf } from './socket.ts';
import { TcpSocket } from './tcp.ts';
import { DatagramSocket } from './udp.ts';
import { UnixSocket } from './unix.ts';

const typeMask = 0xf;
const addressBytesMax = 128;
const SHUT = { RD: 0, WR: 1, RDWR: 2 };
const unixTypes: readonly number[] = [SOCK.STREAM, SOCK.DGRAM, SOCK.SEQPACKET];

export function addressAt(call: Call, at: number, size: number): Buffer {
  return (size | 0) < 2 || (size | 0) > addressBytesMax
    ? fail('EINVAL')
    : call.memory.read(at, size | 0);
}

/**
 * Reads the capacity now, and returns a function that stores an address and its full size, if the
 * caller wants them.
 */
export function addressOutput(
  call: Call,
  at: number,
  sizeAt: number,
): (address?: Buffer) => number {
  if (at === 0) return () => 0;
  const capacity = call.memory.int32(sizeAt);
  if (capacity < 0) fail('EINVAL');
  return (address = noBytes) => {
    output(call, at, address.subarray(0, capacity));
    return output(call, sizeAt, ints(address.length));
  };
}

function classOf(family: number, type: number, protocol: number) {
  if (family === AF.UNIX && unixTypes.includes(type)) return UnixSocket;
  if (family === AF.NETLINK && protocol === 0) return NetlinkSocket;
  if (family === AF.INET || family === AF.INET6) {
    if (type === SOCK.STREAM && (protocol === 0 || protocol === IPPROTO.TCP)) return TcpSocket;
    if (type === SOCK.DGRAM && (protocol === 0 || protocol === IPPROTO.UDP)) return DatagramSocket;
    if (type === SOCK.RAW) fail('EPERM');
    // Go tries it first for every listener.
    if (protocol === IPPROTO.MPTCP) fail('EPROTONOSUPPORT');
  }
  const code = Object.values<number>(AF).includes(family) ? 'EPROTONOSUPPORT' : 'EAFNOSUPPORT';
  return unsupported(`the family ${family}, type ${type} and protocol ${protocol}`, code);
}

function create(call: Call, family: number, type: number, protocol: number): Socket {
  requireKnownFlags(type, typeMask | O.NONBLOCK | O.CLOEXEC);
  const Kind = classOf(family | 0, type & typeMask, protocol | 0);
  const socket = new Kind(call.io.waker, family | 0, type & typeMask);
  socket.flags |= type & O.NONBLOCK;
  return socket;
}

function accept4(
  call: Call,
  fd: number,
  at: number,
  sizeAt: number,
  flags: number,
): number | undefined {
  requireKnownFlags(flags, O.NONBLOCK | O.CLOEXEC);
  const listener = socketOf(call, fd);
  if (listener.type === SOCK.DGRAM) return errno.EOPNOTSUPP;
  const storeAddress = addressOutput(call, at, sizeAt);
  return block(call, listener, 'read', () => {
    // On Linux, a close by another thread does not end the call.
    if (listener.references === 0) return undefined;
    const socket = listener.backlog?.shift();
    if (socket === undefined)
      return listener.backlog && !listener.isShutDown.read ? undefined : errno.EINVAL;
    socket.flags |= flags & O.NONBLOCK;
    // Unlike getpeername, it also names the peer of a connection that was reset.
    storeAddress(
      socket instanceof TcpSocket && socket.remote
        ? encodeAddress(socket.family, socket.remote)
        : socket.peerName(),
    );
    return install(call, socket, flags);
  });
}

export const socketCalls: CallTable = {
  socket: (call, family, type, protocol) =>
    install(call, create(call, family, type, protocol), type),
  socketpair(call, family, type, protocol, out) {
    const [a, b] = [create(call, family, type, protocol), create(call, family, type, protocol)];
    if (!(a instanceof UnixSocket && b instanceof UnixSocket)) return errno.EOPNOTSUPP;
    a.pairWith(b, call.task.pid);
    return installPair(call, out, [a, b], type);
  },
  bind(call, fd, at, size) {
    socketOf(call, fd).bind(addressAt(call, at, size), call);
    return 0;
  },
  listen(call, fd) {
    socketOf(call, fd).listen(call);
    return 0;
  },
  accept: (call, fd, at, sizeAt) => accept4(call, fd, at, sizeAt, 0),
  accept4,
  connect: (call, fd, at, size) => socketOf(call, fd).connect(addressAt(call, at, size), call),
  shutdown(call, fd, how) {
    const socket = socketOf(call, fd);
    if (how >>> 0 > SHUT.RDWR) return errno.EINVAL;
    socket.shutdown((how | 0) !== SHUT.WR, (how | 0) !== SHUT.RD);
    return 0;
  },
  getsockname: (call, fd, at, sizeAt) =>
    addressOutput(call, at, sizeAt)(socketOf(call, fd).localName()),
  getpeername: (call, fd, at, sizeAt) =>
    addressOutput(call, at, sizeAt)(socketOf(call, fd).peerName() ?? fail('ENOTCONN')),
};
