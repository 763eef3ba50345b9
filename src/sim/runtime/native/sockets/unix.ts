/** A Unix socket of any type. Data passes at once, and no network fault applies. */

import type { Call } from '../call.ts';
import { POLL } from '../descriptors/flags.ts';
import { joined, noBytes } from '../descriptors/structs.ts';
import { errno, fail } from '../errors.ts';
import { bufferBytes, type Message, SOCK, Socket } from './socket.ts';
import { bindName, findName, unnamed } from './unix-names.ts';

export class UnixSocket extends Socket {
  declare backlog: UnixSocket[] | undefined;
  readonly #inbox: Message[] = [];
  /** The senders that have found or left the inbox full. */
  readonly #throttled = new Set<UnixSocket>();
  #inboxBytes = 0;
  #name: Buffer | undefined;
  #peer: UnixSocket | undefined;
  /** The process that connected or listened. */
  #pid = 0;
  #isClosed = false;

  get peerPid(): number {
    return this.#peer === undefined ? 0 : this.#peer.#pid;
  }

  pairWith(peer: UnixSocket, pid: number): void {
    [this.#peer, peer.#peer] = [peer, this];
    this.#pid = pid;
    peer.#pid ||= pid;
  }

  override events(): number {
    if (this.backlog) return this.stateEvents() | (this.backlog.length > 0 ? POLL.IN : 0);
    const peer = this.#peer;
    const input = this.stateEvents() | (this.#inbox.length > 0 ? POLL.IN : 0);
    if (peer === undefined) return input | POLL.OUT | (this.#isDatagram ? 0 : POLL.HUP);
    return input | (peer.#throttles(this) ? 0 : POLL.OUT);
  }

  localName(): Buffer {
    return this.#name ?? unnamed;
  }

  peerName(): Buffer | undefined {
    return this.#peer?.localName();
  }

  bind(address: Buffer, call: Call): void {
    this.#name = this.#name === undefined ? bindName(call, address, this) : fail('EINVAL');
  }

  override listen(call: Call): void {
    if (this.#isDatagram) fail('EOPNOTSUPP');
    if (this.#name === undefined || this.#peer !== undefined) fail('EINVAL');
    this.#pid = call.task.pid;
    this.backlog ??= [];
  }

  connect(address: Buffer, call: Call): number {
    const target = findName(call, address, this.type);
    if (this.#isDatagram) {
      this.#peer = target;
      return 0;
    }
    if (target.backlog === undefined || target.isShutDown.read) return errno.ECONNREFUSED;
    if (this.#peer !== undefined) return errno.EISCONN;
    const accepted = new UnixSocket(target.waker, this.family, this.type);
    accepted.#name = target.#name;
    accepted.#pid = target.#pid;
    this.pairWith(accepted, call.task.pid);
    target.backlog.push(accepted);
    this.#announce(target, POLL.IN);
    return 0;
  }

  send({ bytes, address, rights }: Message, call: Call): number | undefined {
    const target =
      address && this.#isDatagram
        ? findName(call, address, this.type)
        : (this.#peer ?? fail('ENOTCONN'));
    if (this.#isDatagram && target.#isClosed) fail('ECONNREFUSED');
    if (this.isShutDown.write || target.isShutDown.read) fail('EPIPE');
    if (!this.isStream && bytes.length > bufferBytes) fail('EMSGSIZE');
    if (this.isStream && bytes.length === 0) return 0;
    if (target.#throttles(this)) return undefined;
    const part = bytes.subarray(0, bufferBytes);
    target.#inbox.push({
      bytes: part,
      address: this.#name,
      rights: rights?.map((one) => one.retain()),
    });
    target.#inboxBytes += part.length;
    this.#announce(target, POLL.IN);
    return part.length;
  }

  receive(size: number, peeks: boolean): Message | undefined {
    if (this.#peer === undefined && !this.#isDatagram) fail(this.isStream ? 'EINVAL' : 'ENOTCONN');
    const [first] = this.#inbox;
    if (first === undefined) {
      this.throwError();
      return this.isShutDown.read ? { bytes: noBytes } : undefined;
    }
    const parts = this.isStream ? this.#leading(size) : [first];
    const { rights } = parts.at(-1) as Message;
    if (peeks) for (const description of rights ?? []) description.retain();
    else this.#consume(parts);
    return { bytes: joined(parts.map(({ bytes }) => bytes)), address: first.address, rights };
  }

  override unreadBytes(): number {
    return this.#isDatagram ? (this.#inbox[0]?.bytes.length ?? 0) : this.#inboxBytes;
  }

  override shutdown(read: boolean, write: boolean): void {
    super.shutdown(read, write);
    const peer = this.#peer;
    if (peer === undefined || this.#isDatagram) return;
    peer.isShutDown.read ||= write;
    peer.isShutDown.write ||= read;
    this.#announce(peer, ~0);
  }

  protected override close(): void {
    this.#isClosed = true;
    const unread = [...this.#inbox];
    if (this.#peer && unread.length > 0 && !this.#isDatagram) this.#peer.error = 'ECONNRESET';
    this.shutdown(true, true);
    this.#consume(unread);
    for (const description of unread.flatMap(({ rights }) => rights ?? [])) description.release();
    for (const socket of this.backlog?.splice(0) ?? []) socket.close();
  }

  get #isDatagram(): boolean {
    return this.type === SOCK.DGRAM;
  }

  /** If the inbox is full, the sender is notified when that changes. */
  #throttles(sender: UnixSocket): boolean {
    if (this.#inboxBytes < bufferBytes) return false;
    this.#throttled.add(sender);
    return true;
  }

  /** The first `size` bytes of a stream. Passed descriptors end a read. */
  #leading(size: number): Message[] {
    const parts: Message[] = [];
    let left = size;
    for (const { bytes, rights } of this.#inbox) {
      parts.push({ bytes: bytes.subarray(0, left), rights });
      left -= bytes.length;
      if (left <= 0 || rights?.length) break;
    }
    return parts;
  }

  /** `parts` are the first messages, of which the last may be cut short. */
  #consume(parts: readonly Message[]): void {
    const rest = this.#inbox
      .splice(0, parts.length)
      .at(-1)
      ?.bytes.subarray(parts.at(-1)?.bytes.length);
    if (rest?.length) this.#inbox.unshift({ bytes: rest });
    for (const { bytes } of parts) this.#inboxBytes -= bytes.length;
    if (this.#inboxBytes >= bufferBytes) return;
    for (const sender of this.#throttled) this.#announce(sender, POLL.OUT);
    this.#throttled.clear();
  }

  #announce(other: UnixSocket, events: number): void {
    other.notify(events);
    if (other.waker !== this.waker) other.waker.schedule();
  }
}
