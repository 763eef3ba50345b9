/** Socket options. */

import { defaultTimeouts } from '../../net/timeouts.ts';
import type { CallTable } from '../call.ts';
import { socketOptionNames } from '../constant-names.ts';
import { ints, output, padded } from '../descriptors/structs.ts';
import { errno, fail, unsupported } from '../errors.ts';
import { platform } from '../platform.ts';
import { AF, bufferBytes, type Socket, socketOf } from './socket.ts';
import { TcpSocket } from './tcp.ts';
import { UnixSocket } from './unix.ts';

const SOL = { IP: 0, SOCKET: 1, TCP: 6, UDP: 17, IPV6: 41 };

interface Option {
  readonly level: number;
  readonly number: number;
  readonly initial?: Buffer;
  readonly normalize?: (value: number) => number;
  /** For a read-only option. */
  readonly compute?: (socket: Socket) => Buffer;
}

const integer = (level: number, number: number, initial = 0): Option => ({
  level,
  number,
  initial: ints(initial),
});
const flag = (level: number, number: number, initial = 0): Option => ({
  ...integer(level, number, initial),
  normalize: (value) => Number(value !== 0),
});
const struct = (number: number, size: number): Option => ({
  level: SOL.SOCKET,
  number,
  initial: Buffer.alloc(size),
});
const bufferSize = (number: number, least: number): Option => ({
  ...integer(SOL.SOCKET, number, bufferBytes),
  normalize: (value) => Math.max(least, 2 * Math.min(value >>> 0, bufferBytes)),
});
const computed = (number: number, compute: (socket: Socket) => number): Option => ({
  level: SOL.SOCKET,
  number,
  compute: (socket) => ints(compute(socket)),
});

function takeErrno(socket: Socket): number {
  const code = socket.takeError();
  return code === undefined ? 0 : -errno[code];
}

const peerCredentials = (socket: Socket): Buffer =>
  socket instanceof UnixSocket && socket.peerPid
    ? ints(socket.peerPid, platform.id, platform.id)
    : ints(0, -1, -1);

const tcpInfo = (socket: Socket): Buffer => padded(Buffer.of((socket as TcpSocket).state), 232);

const options = {
  SO_TYPE: computed(3, ({ type }) => type),
  SO_ERROR: computed(4, takeErrno),
  SO_ACCEPTCONN: computed(30, ({ backlog }) => Number(backlog !== undefined)),
  SO_PROTOCOL: computed(38, ({ protocol }) => protocol),
  SO_DOMAIN: computed(39, ({ family }) => family),
  SO_PEERCRED: { level: SOL.SOCKET, number: 17, compute: peerCredentials },
  TCP_INFO: { level: SOL.TCP, number: 11, compute: tcpInfo },
  // The JDK probes it. It fails without a note, as on a kernel without busy polling.
  SO_INCOMING_NAPI_ID: { level: SOL.SOCKET, number: 56 },

  SO_REUSEADDR: flag(SOL.SOCKET, 2),
  SO_REUSEPORT: flag(SOL.SOCKET, 15),
  SO_LINGER: struct(13, 8),
  SO_RCVTIMEO: struct(20, 16),
  SO_SNDTIMEO: struct(21, 16),
  IPV6_V6ONLY: flag(SOL.IPV6, 26),
  IP_PKTINFO: flag(SOL.IP, 8),
  IPV6_RECVPKTINFO: flag(SOL.IPV6, 49),
  IPV6_RECVTCLASS: flag(SOL.IPV6, 66),
  SO_KEEPALIVE: flag(SOL.SOCKET, 9),
  TCP_KEEPIDLE: integer(SOL.TCP, 4, defaultTimeouts.TCP_KEEPIDLE),
  TCP_KEEPINTVL: integer(SOL.TCP, 5, defaultTimeouts.TCP_KEEPINTVL),
  TCP_KEEPCNT: integer(SOL.TCP, 6, defaultTimeouts.TCP_KEEPCNT),
  TCP_SYNCNT: integer(SOL.TCP, 7, defaultTimeouts.TCP_SYNCNT),
  TCP_USER_TIMEOUT: integer(SOL.TCP, 18),

  // These tune packets and buffers that the simulated network does not have. They are only stored.
  SO_BROADCAST: flag(SOL.SOCKET, 6),
  SO_SNDBUF: bufferSize(7, 4608),
  SO_RCVBUF: bufferSize(8, 2304),
  SO_OOBINLINE: flag(SOL.SOCKET, 10),
  SO_PRIORITY: integer(SOL.SOCKET, 12),
  TCP_NODELAY: flag(SOL.TCP, 1),
  TCP_MAXSEG: integer(SOL.TCP, 2, 32_768),
  TCP_CORK: flag(SOL.TCP, 3),
  TCP_DEFER_ACCEPT: integer(SOL.TCP, 9),
  TCP_QUICKACK: flag(SOL.TCP, 12, 1),
  TCP_FASTOPEN: integer(SOL.TCP, 23),
  TCP_NOTSENT_LOWAT: integer(SOL.TCP, 25),
  TCP_FASTOPEN_CONNECT: flag(SOL.TCP, 30),
  IP_TOS: integer(SOL.IP, 1),
  IP_TTL: integer(SOL.IP, 2, 64),
  IP_MTU_DISCOVER: integer(SOL.IP, 10, 1),
  IP_RECVERR: flag(SOL.IP, 11),
  IP_FREEBIND: flag(SOL.IP, 15),
  IP_BIND_ADDRESS_NO_PORT: flag(SOL.IP, 24),
  IP_MULTICAST_ALL: flag(SOL.IP, 49, 1),
  IPV6_UNICAST_HOPS: integer(SOL.IPV6, 16, 64),
  IPV6_MULTICAST_HOPS: integer(SOL.IPV6, 18, 1),
  IPV6_MTU_DISCOVER: integer(SOL.IPV6, 23, 1),
  IPV6_RECVERR: flag(SOL.IPV6, 25),
  IPV6_MULTICAST_ALL: flag(SOL.IPV6, 29, 1),
  IPV6_DONTFRAG: flag(SOL.IPV6, 62),
  IPV6_TCLASS: integer(SOL.IPV6, 67),
} satisfies Record<string, Option>;

export type OptionName = keyof typeof options;

const byLevel: [OptionName, Option][][] = [];
for (const entry of Object.entries(options) as [OptionName, Option][]) {
  const { level, number } = entry[1];
  byLevel[level] ??= [];
  byLevel[level][number] = entry;
}

function optionOf(socket: Socket, level: number, number: number): [OptionName, Option] {
  if (level !== SOL.SOCKET && socket.family === AF.UNIX) fail('EOPNOTSUPP');
  if (level === SOL.TCP && !(socket instanceof TcpSocket)) fail('ENOPROTOOPT');
  if (level === SOL.IPV6 && socket.family !== AF.INET6) fail('ENOPROTOOPT');
  const entry = byLevel[level]?.[number];
  if (entry !== undefined) return entry;
  const name = socketOptionNames[level]?.get(number) ?? `${number} of level ${level}`;
  return unsupported(`the option ${name}`, 'ENOPROTOOPT');
}

export const optionCalls: CallTable = {
  getsockopt(call, fd, level, number, out, sizeAt) {
    const socket = socketOf(call, fd);
    const [name, { initial, compute }] = optionOf(socket, level | 0, number | 0);
    const capacity = call.memory.int32(sizeAt);
    if (capacity < 0) return errno.EINVAL;
    const value = compute?.(socket) ?? socket.options.get(name) ?? initial ?? fail('ENOPROTOOPT');
    output(call, out, value.subarray(0, capacity));
    return output(call, sizeAt, ints(Math.min(capacity, value.length)));
  },
  setsockopt(call, fd, level, number, at, size) {
    const socket = socketOf(call, fd);
    const [name, { initial, normalize }] = optionOf(socket, level | 0, number | 0);
    if (initial === undefined) return errno.ENOPROTOOPT;
    // The IP level also takes a single byte.
    const isShort = (size | 0) < initial.length;
    if (isShort && (level | 0) !== SOL.IP) return errno.EINVAL;
    const value = isShort
      ? padded(call.memory.read(at, 1), initial.length)
      : call.memory.read(at, initial.length);
    socket.setOption(name, normalize ? ints(normalize(value.readInt32LE())) : value);
    return 0;
  },
};
