/**
 * The outbound, one-way connection to a peer. Messages are dropped while it is disconnected or its
 * buffer is full, but are never reordered or duplicated within a connection.
 */

import { connect, type Socket } from 'node:net';
import type { Address } from '#packages/core/address';
import type { NodeId } from '../consensus/algorithm.ts';
import type { PeerMessage } from '../consensus/replica.ts';
import { framesFor } from './fragments.ts';
import { encodeFrame, encodeFrames, frameBytes } from './frames.ts';
import {
  dialTimeoutMs,
  maxMessageLength,
  maxPeerBufferedBytes,
  redialMsMax,
  redialMsMin,
} from './limits.ts';
import type { PeerHello } from './peer-hello.ts';
import type { SentCounters } from './sent-counters.ts';

export interface PeerLinkParts {
  readonly peer: NodeId;
  readonly address: Address;
  /** The hello of the n-th connection, n from 1. */
  readonly hello: (connection: number) => PeerHello;
  /** Shared by all links of a node. */
  readonly counters: SentCounters;
  readonly log: (line: string) => void;
}

export class PeerLink {
  readonly #parts: PeerLinkParts;
  #socket: Socket | undefined;
  #connected = false;
  #queue: PeerMessage[] = [];
  #connections = 0;
  #redialMs = redialMsMin;
  #redialTimer: NodeJS.Timeout | undefined;
  #closed = false;
  #dropped = 0;

  constructor(parts: PeerLinkParts) {
    this.#parts = parts;
    this.#dial();
  }

  /** Messages dropped since the start. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Bytes buffered in the socket, excluding messages queued for the next `flush`. */
  get bufferedBytes(): number {
    return this.#socket?.writableLength ?? 0;
  }

  /** Queues the message for the next `flush`, or drops it. */
  send(message: PeerMessage): void {
    if (!this.#connected || this.bufferedBytes > maxPeerBufferedBytes) {
      this.#dropped += 1;
      return;
    }
    this.#queue.push(message);
  }

  /**
   * Sends the queue in one write. Serialization is deferred to here, so that no peer waits for the
   * others' messages to be encoded.
   */
  flush(): void {
    if (this.#queue.length === 0) return;
    const frames = this.#queue.flatMap((message) => {
      const text = JSON.stringify(message);
      if (!this.#fits(text)) return [];
      const own = framesFor(text);
      const bytes = own.reduce((sum, frame) => sum + frameBytes(frame), 0);
      this.#parts.counters.add(message, bytes);
      return own;
    });
    this.#queue = [];
    this.#socket?.write(encodeFrames(frames));
  }

  /** Closes the connection permanently. */
  close(): void {
    this.#closed = true;
    clearTimeout(this.#redialTimer);
    this.#socket?.destroy();
  }

  #fits(text: string): boolean {
    if (text.length <= maxMessageLength) return true;
    this.#dropped += 1;
    const size = `${text.length} characters; at most ${maxMessageLength}`;
    this.#parts.log(`ERROR a message to ${this.#parts.peer} is too long to be sent: ${size}`);
    return false;
  }

  #dial(): void {
    const socket = connect({ ...this.#parts.address, noDelay: true });
    this.#socket = socket;
    const dialTimer = setTimeout(() => socket.destroy(), dialTimeoutMs);
    let settledTimer: NodeJS.Timeout | undefined;
    let settled = false;
    let reason = 'closed by the other side';
    socket.once('connect', () => {
      clearTimeout(dialTimer);
      this.#connections += 1;
      socket.write(encodeFrame(this.#parts.hello(this.#connections)));
      this.#connected = true;
      // A proxy accepts and then closes at once if the peer is down, so reset the backoff only if
      // the connection lasts.
      settledTimer = setTimeout(() => {
        settled = true;
        this.#redialMs = redialMsMin;
        this.#parts.log(`connected to ${this.#parts.peer}`);
      }, redialMsMax);
    });
    socket.on('error', (error) => {
      reason = error.message;
    });
    // Nothing is received here, but the socket must be read to detect EOF.
    socket.resume();
    socket.once('close', () => {
      clearTimeout(dialTimer);
      clearTimeout(settledTimer);
      if (settled) this.#parts.log(`lost the connection to ${this.#parts.peer}: ${reason}`);
      this.#connected = false;
      this.#dropped += this.#queue.length;
      this.#queue = [];
      this.#redialLater();
    });
  }

  #redialLater(): void {
    if (this.#closed) return;
    this.#redialTimer = setTimeout(() => this.#dial(), this.#redialMs);
    this.#redialMs = Math.min(this.#redialMs * 2, redialMsMax);
  }
}
