/**
 * The synchronous channel to one shim. Commands are queued, and sent with the next one that has a
 * response.
 */

import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import host from 'node:process';
import { getSystemErrorName } from 'node:util';
import { HarnessFailure } from '#packages/core/errors';
import { command, limit } from '#packages/syscall-shim/protocol';
import { type CallName, callNumber } from '../numbers.ts';
import { joinWord, words } from '../words.ts';

/** A buffer of 64-bit words. */
export class Message {
  readonly bytes: Buffer;
  readonly halves: Int32Array;

  constructor(size: number) {
    const memory = new ArrayBuffer(size);
    this.bytes = Buffer.from(memory);
    this.halves = new Int32Array(memory);
  }

  get(index: number): number {
    return joinWord(this.halves[2 * index] as number, this.halves[2 * index + 1] as number);
  }

  set(index: number, value: number): void {
    this.halves[2 * index] = value;
    this.halves[2 * index + 1] = Math.floor(value / 2 ** 32);
  }
}

/** Shared by all channels, because only one shim runs at a time. */
export const requests = new Message(limit.messageBytes);
const response = new Message(limit.messageBytes);

/** The most data in one command or response. */
export const chunkBytes = limit.messageBytes / 4;
const commandWords = 6;

const sixWords = (args: readonly number[]): Buffer => Buffer.concat([words(...args)], 48);

/** It stays valid in a copy of the worker. */
export const descriptorPath = (fd: number): string => `/proc/self/fd/${fd}`;

export const pathForShim = (hostPath: string): Buffer =>
  Buffer.from(`${hostPath.replace(/^\/proc\/self\//, `/proc/${host.pid}/`)}\0`);

/** Not a system error, which would become the result of the program's call. */
const lost = (cause: unknown): Error =>
  new HarnessFailure(`lost the real process of a simulated program: ${String(cause)}`);

export class Channel {
  realPid: number;
  #down: number;
  #up: number;
  queued = new Message(16_384);
  #words = 1;
  #isClosed = false;

  /** Takes over two descriptors of a real process. */
  constructor(realPid: number, down: number, up: number) {
    this.realPid = realPid;
    try {
      this.#down = openSync(`/proc/${realPid}/fd/${down}`, 'w');
      this.#up = openSync(`/proc/${realPid}/fd/${up}`, 'r');
    } catch (error) {
      // Otherwise the process would block forever, and so would the launcher that waits for it.
      host.kill(realPid, 'SIGKILL');
      throw lost(error);
    }
    // Close the shim's copies of these descriptors, or it would not notice when the simulator
    // closes its own.
    for (const fd of [down, up]) this.realCall('close', [fd]);
  }

  queue(kind: number, a = 0, b = 0, c = 0, d = 0, data?: Uint8Array): void {
    if (kind === command.write && 8 * this.#words > chunkBytes) this.flush();
    const at = this.reserve(kind, a, b, c, d, data === undefined ? 0 : data.length);
    if (data !== undefined) this.queued.bytes.set(data, at);
  }

  /** Queues a command, and returns the byte of `queued` at which its data begins. */
  reserve(kind: number, a: number, b: number, c: number, d: number, size: number): number {
    const at = this.#words;
    this.#words += commandWords + ((size + 7) >> 3);
    if (8 * this.#words > this.queued.bytes.length) {
      const { bytes } = this.queued;
      this.queued = new Message(16 * this.#words);
      this.queued.bytes.set(bytes);
    }
    const queued = this.queued;
    queued.set(at, kind);
    queued.set(at + 1, a);
    queued.set(at + 2, b);
    queued.set(at + 3, c);
    queued.set(at + 4, d);
    queued.set(at + 5, size);
    return 8 * (at + commandWords);
  }

  flush(): void {
    this.ask(command.read);
  }

  /** Returns the value of the response. */
  ask(kind: number, a = 0, b = 0, c = 0, data?: Uint8Array): number {
    this.queue(kind, a, b, c, 0, data);
    this.exchange(response);
    return response.get(1);
  }

  /** The data of the latest response, until the next one on any channel. */
  get data(): Buffer {
    return response.bytes.subarray(16, response.get(0));
  }

  /**
   * Makes a system call in the real process. One argument may be a buffer, whose new contents are
   * then in `data`.
   */
  realCall(name: CallName, args: readonly (number | Buffer)[]): number {
    const numbers = sixWords(args.map((one) => (typeof one === 'number' ? one : 0)));
    const index = args.findIndex((one) => typeof one !== 'number');
    const data = index < 0 ? numbers : Buffer.concat([numbers, args[index] as Buffer]);
    return this.ask(command.realCall, callNumber[name], index, 0, data);
  }

  /** `args` are those of `mmap`, whose descriptor is ignored. */
  mapFile(hostPath: string, access: number, args: readonly number[]): number {
    const data = Buffer.concat([sixWords(args), pathForShim(hostPath)]);
    return this.ask(command.mapFile, access, 0, 0, data);
  }

  exchange(into: Message): void {
    if (this.#isClosed) throw lost('its channel is closed');
    const size = 8 * this.#words;
    this.queued.set(0, size);
    this.#words = 1;
    try {
      for (let sent = 0; sent < size;) {
        sent += writeSync(this.#down, this.queued.bytes, sent, size - sent);
      }
      for (let received = 0; received < 8 || received < into.get(0);) {
        received += this.#read(into.bytes, received);
      }
    } catch (error) {
      throw lost(error);
    }
  }

  #read(into: Buffer, at: number): number {
    for (;;) {
      try {
        const count = readSync(this.#up, into, at, into.length - at, null);
        if (count === 0) throw new Error('it has exited, or was killed for lack of memory');
        return count;
      } catch (error) {
        if (Object(error).code !== 'EINTR') throw error;
      }
    }
  }

  fork(): Channel {
    const pid = this.ask(command.fork);
    if (pid < 0) throw lost(`fork failed with ${getSystemErrorName(pid)}`);
    return new Channel(pid, this.data.readInt32LE(0), this.data.readInt32LE(4));
  }

  /** In a copy of the worker: leaves the real process to the original, and takes over its fork. */
  moveTo(fork: Channel): void {
    closeSync(this.#down);
    closeSync(this.#up);
    [this.realPid, this.#down, this.#up] = [fork.realPid, fork.#down, fork.#up];
  }

  /** Ends the real process. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    closeSync(this.#down);
    closeSync(this.#up);
  }
}
