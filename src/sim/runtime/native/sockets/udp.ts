/** A UDP socket, on the simulated network. */

import { type Address, type Datagram, datagramBytesMax, UdpSocket } from '../../net/udp.ts';
import { POLL } from '../descriptors/flags.ts';
import { noBytes } from '../descriptors/structs.ts';
import { fail } from '../errors.ts';
import { encodeAddress, isLocalhost, isWildcard } from './addresses.ts';
import { InternetSocket, type Port, Ports, recipientOf, sourceFor } from './internet-socket.ts';
import { controlFor, sourceIn } from './ip-control.ts';
import { AF, bufferBytes, IPPROTO, type Message } from './socket.ts';

const ports = new Ports<DatagramSocket, UdpSocket>();

export class DatagramSocket extends InternetSocket {
  override readonly protocol = IPPROTO.UDP;
  readonly #inbox: Message[] = [];
  #inboxBytes = 0;
  #port: Port<DatagramSocket, UdpSocket> | undefined;

  override events(): number {
    return this.stateEvents() | POLL.OUT | (this.#inbox.length > 0 ? POLL.IN : 0);
  }

  override localName(): Buffer {
    if (this.remote === undefined || !isWildcard(this.local.address)) return super.localName();
    const address = sourceFor(this.remote.address, this.machine.address);
    return encodeAddress(this.family, { ...this.local, address });
  }

  /** It sends nothing, so any address is allowed: programs find their own address this way. */
  connect(address: Buffer): number {
    this.remote = address.readUInt16LE() === AF.UNSPEC ? undefined : this.destinationOf(address);
    if (this.#port === undefined) this.bindTo(this.local);
    return 0;
  }

  send({ bytes, address, control = [] }: Message): number {
    const to = address ? this.destinationOf(address) : (this.remote ?? fail('EDESTADDRREQ'));
    if (bytes.length > datagramBytesMax) fail('EMSGSIZE');
    const source = sourceIn(control);
    if (source && !this.network.isLocal(this.machine, source)) fail('ENETUNREACH');
    this.throwError();
    if (this.isShutDown.write) fail('EPIPE');
    if (this.#port === undefined) this.bindTo(this.local);
    const onRefused = (): void => {
      this.error = 'ECONNREFUSED';
      this.onNetworkChange();
    };
    const target = isLocalhost(to.address) ? { ...to, address: '127.0.0.1' } : to;
    this.#port?.binding?.send(
      bytes,
      target,
      source ?? this.#sourceFor(to),
      this.remote && onRefused,
    );
    return bytes.length;
  }

  receive(_size: number, peeks: boolean): Message | undefined {
    this.throwError();
    const [message] = this.#inbox;
    if (message === undefined)
      return this.isShutDown.read && !this.isNonblocking ? { bytes: noBytes } : undefined;
    if (!peeks) this.#inboxBytes -= this.#inbox.shift()?.bytes.length ?? 0;
    return message;
  }

  override unreadBytes(): number {
    return this.#inbox[0]?.bytes.length ?? 0;
  }

  /** As on Linux, it takes effect even if it fails. */
  override shutdown(read: boolean, write: boolean): void {
    super.shutdown(read, write);
    if (this.remote === undefined) fail('ENOTCONN');
  }

  /** An IPv6 socket also takes a `sockaddr_in`. */
  protected override destinationOf(bytes: Buffer): Address {
    return super.destinationOf(bytes, bytes.readUInt16LE() === AF.INET ? AF.INET : this.family);
  }

  protected occupy({ address, port: number }: Address): void {
    const port = ports.get(this.machine, number);
    this.requireFree(address, port.sockets);
    const onData = (): void => {
      while (port.binding?.hasData)
        this.#distribute([...port.sockets], port.binding.receive() as Datagram);
      this.waker.wake();
    };
    port.binding ??= UdpSocket.bind(this.waker.process, number, onData) ?? fail('EADDRINUSE');
    this.network.claimPort(this.machine, number);
    port.sockets.add(this);
    this.#port = port;
  }

  protected override close(): void {
    const port = this.#port;
    port?.sockets.delete(this);
    if (port?.sockets.size !== 0) return;
    port.binding?.close();
    port.binding = undefined;
  }

  #sourceFor({ address }: Address): string {
    const own = this.machine.address;
    return this.local.address === own ? own : sourceFor(address, own);
  }

  #distribute(sockets: readonly DatagramSocket[], { bytes, from }: Datagram): void {
    const connected = sockets.filter(({ remote }) => remote?.port === from.port);
    const candidates = connected.length > 0 ? connected : sockets.filter(({ remote }) => !remote);
    const host = sourceFor(from.address, this.machine.address);
    const socket = recipientOf(candidates, host, from.port);
    if (socket === undefined || socket.#inboxBytes + bytes.length > bufferBytes) return;
    socket.#inbox.push({
      bytes,
      address: encodeAddress(socket.family, socket.remote ?? from),
      control: controlFor(socket, host),
    });
    socket.#inboxBytes += bytes.length;
    socket.notify(POLL.IN);
  }
}
