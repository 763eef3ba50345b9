/** The TCP and UDP sockets of a Go process, on the simulated network. None of the calls blocks. */

import type { VirtualProcess } from '../kernel/process.ts';
import type { Endpoint } from '../net/endpoint.ts';
import { isInRange, type TimeoutOption, type TimeoutOptions } from '../net/timeouts.ts';
import { type Address, datagramBytesMax, UdpSocket } from '../net/udp.ts';
import { errno, type Memory } from './memory.ts';

/** Descriptors from here on are sockets. */
export const firstSocket = 2 ** 20;

const shutdownBits = { read: 1, write: 2 } as const;

/** By level and number. Other options have no effect. */
const timeoutOptions: Readonly<Record<string, TimeoutOption>> = {
  '1/9': 'SO_KEEPALIVE',
  '6/4': 'TCP_KEEPIDLE',
  '6/5': 'TCP_KEEPINTVL',
  '6/6': 'TCP_KEEPCNT',
  '6/7': 'TCP_SYNCNT',
  '6/18': 'TCP_USER_TIMEOUT',
};

interface Connection {
  readonly kind: 'connection';
  readonly local: Address;
  readonly remote: Address;
  readonly endpoint: Endpoint;
  /** The rest of a chunk that did not fit into a read. */
  unread?: Buffer | undefined;
  shutDown: number;
}

type Socket =
  | Connection
  | {
      readonly kind: 'listener';
      readonly local: Address;
      readonly backlog: Connection[];
      /** For the connections that it accepts. */
      readonly options: TimeoutOptions;
      readonly close: () => void;
    }
  | {
      readonly kind: 'datagram';
      readonly local: Address;
      readonly remote: Address | undefined;
      readonly udp: UdpSocket;
    };

/** Each method with an underscore, and `resolve`, is the import of that name. */
export class GoSockets {
  readonly #process: VirtualProcess;
  readonly #memory: Memory;
  /** Called in an event of the process when a socket may have become ready. */
  readonly #onChange: () => void;
  readonly #sockets = new Map<number, Socket>();
  #nextFd = firstSocket;

  constructor(process: VirtualProcess, memory: Memory, onChange: () => void) {
    this.#process = process;
    this.#memory = memory;
    this.#onChange = onChange;
  }

  isReady(fd: number, forWriting: boolean): boolean {
    const socket = this.#sockets.get(fd);
    if (socket === undefined) return true;
    if (socket.kind === 'listener') return socket.backlog.length > 0;
    if (socket.kind === 'datagram') return forWriting || socket.udp.hasData;
    const { endpoint } = socket;
    if (endpoint.error !== undefined) return true;
    if (forWriting) return endpoint.isConnected && !endpoint.isWindowFull;
    return socket.unread !== undefined || endpoint.hasData || this.#hasEnded(socket);
  }

  read(fd: number, into: Buffer, out: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind === 'datagram') return this.#receive(socket.udp, into, undefined, out);
    if (socket?.kind !== 'connection') return errno.EBADF;
    const chunk = socket.unread ?? socket.endpoint.read();
    if (chunk === undefined) {
      if (this.#hasEnded(socket)) return this.#memory.set32(out, 0);
      return errno[socket.endpoint.error ?? 'EAGAIN'];
    }
    const size = chunk.copy(into);
    socket.unread = size < chunk.length ? chunk.subarray(size) : undefined;
    return this.#memory.set32(out, size);
  }

  write(fd: number, bytes: Buffer, out: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind === 'datagram' && socket.remote !== undefined) {
      return this.#send(socket.udp, bytes, socket.remote) || this.#memory.set32(out, bytes.length);
    }
    if (socket?.kind !== 'connection') return errno.EBADF;
    const { endpoint } = socket;
    if (endpoint.error === 'ETIMEDOUT') return errno.ETIMEDOUT;
    if (endpoint.error !== undefined || socket.shutDown & shutdownBits.write) return errno.EPIPE;
    if (endpoint.isWindowFull) return errno.EAGAIN;
    const part = Buffer.from(bytes.subarray(0, Math.min(2 ** 20, endpoint.freeBytes)));
    if (part.length > 0) endpoint.write(part);
    return this.#memory.set32(out, part.length);
  }

  close(fd: number): void {
    const socket = this.#sockets.get(fd);
    this.#sockets.delete(fd);
    if (socket?.kind === 'datagram') socket.udp.close();
    if (socket?.kind === 'connection') {
      socket.endpoint.close(socket.unread !== undefined || socket.endpoint.hasData);
    }
    if (socket?.kind !== 'listener') return;
    socket.close();
    for (const { endpoint } of socket.backlog) endpoint.close(true);
  }

  /** Listens or binds if there is no remote address. Either address may be null. */
  open_socket(isDatagram: number, localAt: number, remoteAt: number, out: number): number {
    const remote = remoteAt === 0 ? undefined : this.#getAddress(remoteAt);
    const local = localAt === 0 ? { address: '0.0.0.0', port: 0 } : this.#getAddress(localAt);
    const source = { ...local, address: this.#process.machine.address };
    const socket = isDatagram
      ? this.#bind(remote ? source : local, remote)
      : remote
        ? this.#connect(source, remote)
        : this.#listen(local);
    return socket === undefined ? errno.EADDRINUSE : this.#add(socket, out);
  }

  sock_accept(fd: number, _flags: number, out: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind !== 'listener') return errno.EINVAL;
    const accepted = socket.backlog.shift();
    return accepted === undefined ? errno.EAGAIN : this.#add(accepted, out);
  }

  sock_shutdown(fd: number, how: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind !== 'connection') return errno.EINVAL;
    socket.shutDown |= how;
    if (how & shutdownBits.write) socket.endpoint.shutdown();
    return 0;
  }

  set_option(fd: number, level: number, number: number, value: number): number {
    const socket = this.#sockets.get(fd);
    const name = timeoutOptions[`${level}/${number}`];
    if (name === undefined) return 0;
    if (!isInRange(name, value)) return errno.EINVAL;
    if (socket?.kind === 'listener') socket.options[name] = value;
    if (socket?.kind === 'connection') socket.endpoint.timeouts.configure({ [name]: value });
    return 0;
  }

  /** Of a connection attempt. A reset after the handshake is for the first read to report. */
  socket_error(fd: number): number {
    const { endpoint } = this.#sockets.get(fd) as Connection;
    return endpoint.error === undefined || endpoint.isConnected ? 0 : errno[endpoint.error];
  }

  socket_address(fd: number, isRemote: number, out: number): void {
    const socket = this.#sockets.get(fd) as Connection;
    this.#setAddress(out, isRemote ? socket.remote : socket.local);
  }

  send_to(fd: number, at: number, size: number, to: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind !== 'datagram') return errno.EBADF;
    return this.#send(socket.udp, this.#memory.bytes(at, size), this.#getAddress(to));
  }

  receive_from(fd: number, at: number, size: number, from: number, out: number): number {
    const socket = this.#sockets.get(fd);
    if (socket?.kind !== 'datagram') return errno.EBADF;
    return this.#receive(socket.udp, this.#memory.bytes(at, size), from, out);
  }

  resolve(at: number, size: number, out: number): void {
    const address = this.#network.addressOf(this.#memory.text(at, size));
    this.#setAddress(out, { address, port: 0 });
  }

  get #network() {
    return this.#process.simulation.network;
  }

  #add(socket: Socket, out: number): number {
    this.#sockets.set(this.#nextFd, socket);
    return this.#memory.set32(out, this.#nextFd++);
  }

  #listen({ address, port: wanted }: Address): Socket | undefined {
    const backlog: Connection[] = [];
    const options: TimeoutOptions = {};
    let isOpen = true;
    const accept = (endpoint: Endpoint, remote: Address): void => {
      if (!isOpen) return endpoint.close(true);
      const local = { address: this.#process.machine.address, port: bound?.port ?? 0 };
      endpoint.timeouts.configure(options);
      backlog.push(this.#connection(endpoint, local, remote));
      this.#onChange();
    };
    const bound = this.#network.listen({ process: this.#process, host: address, accept }, wanted);
    const close = (): void => {
      isOpen = false;
      bound?.close();
    };
    return (
      bound && { kind: 'listener', local: { address, port: bound.port }, backlog, options, close }
    );
  }

  #connect(source: Address, remote: Address): Socket {
    const network = this.#network;
    const port = source.port || network.ephemeralPort();
    const address = network.addressOf(remote.address);
    const endpoint = network.connect(this.#process, address, remote.port, port);
    return this.#connection(endpoint, { ...source, port }, remote);
  }

  #connection(endpoint: Endpoint, local: Address, remote: Address): Connection {
    endpoint.onChange = this.#onChange;
    return { kind: 'connection', local, remote, endpoint, shutDown: 0 };
  }

  #bind({ address, port }: Address, remote: Address | undefined): Socket | undefined {
    const udp = UdpSocket.bind(this.#process, port, this.#onChange, remote);
    return udp && { kind: 'datagram', local: { address, port: udp.port }, remote, udp };
  }

  #send(udp: UdpSocket, bytes: Buffer, to: Address): number {
    if (bytes.length > datagramBytesMax) return errno.EMSGSIZE;
    udp.send(Buffer.from(bytes), to);
    return 0;
  }

  #receive(udp: UdpSocket, into: Buffer, from: number | undefined, out: number): number {
    const datagram = udp.receive();
    if (datagram === undefined) return errno.EAGAIN;
    if (from !== undefined) this.#setAddress(from, datagram.from);
    return this.#memory.set32(out, datagram.bytes.copy(into));
  }

  #hasEnded({ endpoint, shutDown }: Connection): boolean {
    return endpoint.hasFin || (shutDown & shutdownBits.read) !== 0;
  }

  #getAddress(at: number): Address {
    return { address: this.#memory.bytes(at, 4).join('.'), port: this.#memory.get32(at + 4) };
  }

  #setAddress(at: number, { address, port }: Address): void {
    this.#memory.bytes(at, 4).set(address.split('.').map(Number));
    this.#memory.set32(at + 4, port);
  }
}
