/** What all kinds of socket share. Addresses are passed as `sockaddr` bytes. */

import type { ErrorCode } from '../../system-error.ts';
import type { Call } from '../call.ts';
import { Description, type Direction, memoryInode } from '../descriptors/description.ts';
import { O, POLL, S } from '../descriptors/flags.ts';
import { durationNs } from '../descriptors/structs.ts';
import type { Waker } from '../descriptors/waker.ts';
import { fail } from '../errors.ts';
import type { OptionName } from './option-calls.ts';

export const AF = { UNSPEC: 0, UNIX: 1, INET: 2, INET6: 10, NETLINK: 16 } as const;
export const SOCK = { STREAM: 1, DGRAM: 2, RAW: 3, SEQPACKET: 5 } as const;
export const IPPROTO = { TCP: 6, UDP: 17, MPTCP: 262 } as const;

/** Linux's default for both buffers. */
export const bufferBytes = 212_992;

export interface ControlMessage {
  readonly level: number;
  readonly type: number;
  readonly data: Buffer;
}

export interface Message {
  readonly bytes: Buffer;
  /** The destination when it is sent, and the source when it is received. */
  readonly address?: Buffer | undefined;
  /** Passed descriptors. A received message holds a reference to each. */
  readonly rights?: readonly Description[] | undefined;
  /** The other control messages. Only for UDP. */
  readonly control?: readonly ControlMessage[];
}

export abstract class Socket extends Description {
  readonly waker: Waker;
  readonly family: number;
  readonly type: number;
  readonly protocol: number = 0;
  readonly isShutDown = { read: false, write: false };
  options = new Map<OptionName, Buffer>();
  /** The connections that `accept` has yet to return. Undefined unless it listens. */
  backlog: Socket[] | undefined;
  protected error: ErrorCode | undefined;

  constructor(waker: Waker, family: number, type: number) {
    super(memoryInode(S.IFSOCK | 0o777, 'socket:'), O.RDWR);
    this.waker = waker;
    this.family = family;
    this.type = type;
  }

  abstract localName(): Buffer;
  abstract peerName(): Buffer | undefined;
  abstract bind(address: Buffer, call: Call): void;
  /** Returns the result of the system call. */
  abstract connect(address: Buffer, call: Call): number | undefined;
  abstract send(message: Message, call: Call): number | undefined;
  /** A datagram is returned whole, even if it is longer than `size`. */
  abstract receive(size: number, peeks: boolean): Message | undefined;

  listen(_call: Call): void {
    fail('EOPNOTSUPP');
  }

  shutdown(read: boolean, write: boolean): void {
    this.isShutDown.read ||= read;
    this.isShutDown.write ||= write;
    this.notify();
  }

  /** An error is reported once. */
  takeError(): ErrorCode | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }

  setOption(name: OptionName, value: Buffer): void {
    this.options.set(name, value);
  }

  isSet(name: OptionName): boolean {
    return (this.options.get(name)?.readInt32LE() ?? 0) !== 0;
  }

  override get isStream(): boolean {
    return this.type === SOCK.STREAM;
  }

  override timeoutNs(direction: Direction): number {
    const value = this.options.get(direction === 'read' ? 'SO_RCVTIMEO' : 'SO_SNDTIMEO');
    return (value && durationNs(value, 1000)) || Infinity;
  }

  override read(size: number): Buffer | undefined {
    return this.#receiveBytes(size, false);
  }

  override peek(size: number): Buffer | undefined {
    return this.#receiveBytes(size, true);
  }

  override write(bytes: Buffer, call: Call): number | undefined {
    return this.send({ bytes }, call);
  }

  protected throwError(): void {
    const error = this.takeError();
    if (error !== undefined) fail(error);
  }

  /** The poll events for errors and shutdowns. */
  protected stateEvents(hasInputEnded = this.isShutDown.read): number {
    const ended = POLL.IN | POLL.RDHUP | (this.isShutDown.write ? POLL.HUP : 0);
    return (hasInputEnded ? ended : 0) | (this.error === undefined ? 0 : POLL.ERR);
  }

  #receiveBytes(size: number, peeks: boolean): Buffer | undefined {
    const message = this.receive(size, peeks);
    if (message === undefined) return undefined;
    const { bytes, rights } = message;
    if (rights) for (const description of rights) description.release();
    return bytes.length > size ? bytes.subarray(0, size) : bytes;
  }
}

export function socketOf(call: Call, fd: number): Socket {
  const description = call.io.table.get(fd);
  return description instanceof Socket ? description : fail('ENOTSOCK');
}
