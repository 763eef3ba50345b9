/** A TCP socket, on the simulated network. */

import { limit } from '#packages/syscall-shim/protocol';
import type { Resource } from '../../kernel/process.ts';
import type { Endpoint } from '../../net/endpoint.ts';
import type { Listener } from '../../net/network.ts';
import { segmentGapNs } from '../../net/segmentation.ts';
import { isInRange, isTimeoutOption } from '../../net/timeouts.ts';
import type { Address } from '../../net/udp.ts';
import type { ErrorCode } from '../../system-error.ts';
import { type Call, hint } from '../call.ts';
import { ByteQueue } from '../descriptors/byte-queue.ts';
import { POLL } from '../descriptors/flags.ts';
import type { Forecast } from '../descriptors/forecast.ts';
import { noBytes } from '../descriptors/structs.ts';
import { errno, fail, unsupported } from '../errors.ts';
import { linger } from '../layouts.ts';
import { isLocalhost, isWildcard } from './addresses.ts';
import { InternetSocket, type Port, Ports, recipientOf, sourceFor } from './internet-socket.ts';
import type { OptionName } from './option-calls.ts';
import { AF, IPPROTO, type Message } from './socket.ts';

/**
 * The most that one step of a write hands to the network, so that a long write meets flow control.
 */
const sendBytesMax = 2 ** 20;

const TCP_STATE = {
  ESTABLISHED: 1,
  SYN_SENT: 2,
  FIN_WAIT2: 5,
  CLOSE: 7,
  CLOSE_WAIT: 8,
  LISTEN: 10,
};

const ports = new Ports<TcpSocket, Resource>();

export class TcpSocket extends InternetSocket {
  override readonly protocol = IPPROTO.TCP;
  declare backlog: TcpSocket[] | undefined;
  readonly #unread = new ByteQueue();
  #port: Port<TcpSocket, Resource> | undefined;
  #endpoint: Endpoint | undefined;
  /** Until `connect` has reported the outcome. */
  #isConnecting = false;
  #hasReportedError = false;
  /** For a moment after a short write. */
  #isBufferFull = false;

  /** As TCP_INFO reports it. */
  get state(): number {
    const endpoint = this.#endpoint;
    if (this.backlog) return TCP_STATE.LISTEN;
    if (endpoint === undefined || endpoint.error) return TCP_STATE.CLOSE;
    if (!endpoint.isConnected) return TCP_STATE.SYN_SENT;
    if (endpoint.hasFin) return this.isShutDown.write ? TCP_STATE.CLOSE : TCP_STATE.CLOSE_WAIT;
    return this.isShutDown.write ? TCP_STATE.FIN_WAIT2 : TCP_STATE.ESTABLISHED;
  }

  override events(): number {
    const endpoint = this.#endpoint;
    if (this.backlog) return this.backlog.length > 0 ? POLL.IN : 0;
    if (endpoint === undefined) return POLL.OUT | POLL.HUP;
    if (endpoint.error)
      return POLL.IN | POLL.OUT | POLL.HUP | POLL.RDHUP | (this.#hasReportedError ? 0 : POLL.ERR);
    const isFull = endpoint.isWindowFull || this.#isBufferFull;
    const isWritable = endpoint.isConnected && (!isFull || this.isShutDown.write);
    const state = this.stateEvents(endpoint.hasFin || this.isShutDown.read);
    return state | (this.#hasData() ? POLL.IN : 0) | (isWritable ? POLL.OUT : 0);
  }

  override predict(forecast: Forecast, fd: number): void {
    const endpoint = this.#endpoint;
    // Otherwise a call on a duplicate could fill the window, or change the flags.
    const isPrivate = this.references === 1;
    forecast.hints |= hint.isTcp | (isPrivate ? hint.isPrivate : 0);
    if (isPrivate) forecast.epoll = this.epollWatching(fd);
    if (this.backlog?.length === 0 && !this.isShutDown.read) forecast.hints |= hint.noConnection;
    if (!endpoint?.isConnected || endpoint.error) return;
    forecast.hints |= hint.noError;
    if (!this.#hasData())
      forecast.hints |= endpoint.hasFin || this.isShutDown.read ? hint.inputEnded : hint.noInput;
    if (!isPrivate || this.isShutDown.write || endpoint.isWindowFull || this.#isBufferFull) return;
    const { segmentation, freeBytes } = endpoint;
    if (segmentation !== undefined) forecast.laterRoom = segmentation.segmentBytes;
    const mayCut = segmentation?.mayWriteShort && this.isNonblocking;
    forecast.room = Math.min(freeBytes, mayCut ? forecast.laterRoom : limit.predictedBytes);
  }

  override wholeInput(): Buffer | undefined {
    if (this.backlog || this.events() !== (POLL.IN | POLL.OUT)) return undefined;
    const size = this.#fill(limit.offeredBytes);
    return size <= limit.offeredBytes ? this.#unread.take(size, true) : undefined;
  }

  override takeError(): ErrorCode | undefined {
    const endpoint = this.#endpoint;
    if (!endpoint?.error || this.#hasReportedError) return undefined;
    this.#hasReportedError = true;
    if (endpoint.error === 'ETIMEDOUT') return endpoint.error;
    if (!endpoint.isConnected) return 'ECONNREFUSED';
    return endpoint.hasFin ? 'EPIPE' : 'ECONNRESET';
  }

  override setOption(name: OptionName, value: Buffer): void {
    if (isTimeoutOption(name)) {
      if (!isInRange(name, value.readInt32LE())) fail('EINVAL');
      this.#endpoint?.timeouts.configure({ [name]: value.readInt32LE() });
    }
    super.setOption(name, value);
  }

  override peerName(): Buffer | undefined {
    return this.#endpoint?.isConnected && !this.#endpoint.error ? super.peerName() : undefined;
  }

  override listen(): void {
    if (this.#endpoint !== undefined) fail('EINVAL');
    if (this.#port === undefined) this.bindTo(this.local);
    const port = ports.get(this.machine, this.local.port);
    this.requireFree(this.local.address, port.sockets);
    const accept: Listener['accept'] = (endpoint, remote, dialled) => {
      const host = isLocalhost(dialled) ? dialled : this.machine.address;
      const listener = recipientOf(
        [...port.sockets].filter((one) => one.backlog),
        host,
        remote.port,
      );
      if (listener === undefined) endpoint.close(true);
      else listener.#admit(endpoint, host, remote);
    };
    port.binding ??=
      this.network.listen(
        { process: this.waker.process, host: this.local.address, accept },
        this.local.port,
      ) ?? fail('EADDRINUSE');
    this.backlog ??= [];
  }

  connect(address: Buffer, call: Call): number | undefined {
    if (address.readUInt16LE() === AF.UNSPEC)
      unsupported('AF_UNSPEC on a TCP socket', 'EAFNOSUPPORT');
    if (this.backlog || (this.#endpoint && !this.#isConnecting)) return errno.EISCONN;
    const pending = this.#isConnecting ? errno.EALREADY : errno.EINPROGRESS;
    const endpoint = this.#endpoint ?? this.#dial(this.destinationOf(address));
    if (this.isNonblocking && pending === errno.EINPROGRESS) return pending;
    const attempt = (isLast: boolean): number | undefined => {
      if (!endpoint.isConnected && !endpoint.error) return isLast ? pending : undefined;
      this.#isConnecting = false;
      if (endpoint.isConnected) return 0;
      const code = this.takeError() ?? 'ECONNABORTED';
      endpoint.close();
      this.#endpoint = undefined;
      return errno[code];
    };
    return call.wait(attempt, { timeoutNs: this.isNonblocking ? 0 : this.timeoutNs('write') });
  }

  send({ bytes }: Message): number | undefined {
    const endpoint = this.#endpoint;
    this.throwError();
    if (endpoint === undefined || endpoint.error || this.isShutDown.write) fail('EPIPE');
    if (!endpoint.isConnected || endpoint.isWindowFull || this.#isBufferFull) return undefined;
    const wanted = Math.min(bytes.length, sendBytesMax);
    const count = this.#acceptedBytes(wanted);
    this.invalidate();
    if (count > 0) endpoint.write(count === bytes.length ? bytes : bytes.subarray(0, count));
    if (count < wanted) this.#fillBuffer();
    return count;
  }

  #acceptedBytes(length: number): number {
    const { segmentation, freeBytes } = this.#endpoint as Endpoint;
    // A blocking write would only continue, and client programs are not under test.
    const mayCut = segmentation && this.isNonblocking && !this.waker.process.isAuxiliary;
    return Math.min(freeBytes, mayCut ? segmentation.accepted(length) : length);
  }

  /** After a short write, an edge-triggered event loop waits for the socket to become writable. */
  #fillBuffer(): void {
    const { process } = this.waker;
    this.#isBufferFull = true;
    process.at(process.nowNs() + segmentGapNs, () => {
      this.#isBufferFull = false;
      this.onNetworkChange();
    });
  }

  receive(size: number, peeks: boolean): Message | undefined {
    const endpoint = this.#endpoint ?? fail('ENOTCONN');
    if (this.#fill(size) > 0) return { bytes: this.#unread.take(size, peeks) };
    if (!endpoint.hasFin) this.throwError();
    return endpoint.hasFin || endpoint.error || this.isShutDown.read
      ? { bytes: noBytes }
      : undefined;
  }

  override unreadBytes(): number {
    return this.backlog ? fail('EINVAL') : this.#fill(sendBytesMax);
  }

  override shutdown(read: boolean, write: boolean): void {
    if (this.backlog) return read ? this.#stopListening() : undefined;
    const endpoint = this.#endpoint;
    if (endpoint === undefined || endpoint.error) fail('ENOTCONN');
    super.shutdown(read, write);
    if (!endpoint.isConnected) endpoint.sever();
    else if (write) endpoint.shutdown();
  }

  protected occupy({ address, port: number }: Address): void {
    const port = ports.get(this.machine, number);
    this.requireFree(address, port.sockets);
    port.sockets.add(this);
    this.#port = port;
  }

  protected override close(): void {
    const aborts =
      this.isSet('SO_LINGER') &&
      this.options.get('SO_LINGER')?.readInt32LE(linger.l_linger.offset) === 0;
    this.#endpoint?.close(aborts || this.#hasData());
    this.#stopListening();
    this.#port?.sockets.delete(this);
  }

  #hasData(): boolean {
    return this.#unread.size > 0 || this.#endpoint?.hasData === true;
  }

  /** A short read must mean that nothing is left: edge-triggered event loops rely on it. */
  #fill(size: number): number {
    while (this.#unread.size <= size && this.#endpoint?.hasData)
      this.#unread.push(this.#endpoint.read() as Buffer);
    return this.#unread.size;
  }

  #dial(remote: Address): Endpoint {
    const { network, local } = this;
    const host = isLocalhost(remote.address) ? remote.address : network.addressOf(remote.address);
    const address = isWildcard(local.address)
      ? sourceFor(host, this.machine.address)
      : local.address;
    const port = local.port || network.ephemeralPort();
    const endpoint = network.connect(this.waker.process, host, remote.port, port);
    this.#attach(endpoint, { address, port }, remote);
    this.#isConnecting = true;
    this.#hasReportedError = false;
    return endpoint;
  }

  #admit(endpoint: Endpoint, host: string, remote: Address): void {
    const socket = new TcpSocket(this.waker, this.family, this.type);
    const local = isWildcard(this.local.address) ? { ...this.local, address: host } : this.local;
    socket.options = new Map(this.options);
    socket.#attach(endpoint, local, { ...remote, address: sourceFor(host, remote.address) });
    this.backlog?.push(socket);
    this.onNetworkChange();
  }

  #attach(endpoint: Endpoint, local: Address, remote: Address): void {
    this.#endpoint = endpoint;
    this.local = local;
    this.remote = remote;
    for (const [name, value] of this.options) this.setOption(name, value);
    endpoint.onPending = () => this.invalidate();
    endpoint.onChange = () => this.onNetworkChange();
  }

  #stopListening(): void {
    const port = this.#port;
    if (this.backlog === undefined || port === undefined) return;
    for (const socket of this.backlog) socket.#endpoint?.close(true);
    this.backlog = undefined;
    this.notify();
    if (port.sockets.values().some((one) => one.backlog)) return;
    port.binding?.close();
    port.binding = undefined;
  }
}
