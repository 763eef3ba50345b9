/** Keeps the bytes that nodes send to each other. It has no effect on the run. */

import type { LoggedEvent } from '#reports/trace/event-log';

/** A stream can only be decoded from its start, so the earliest writes are kept. */
export const captureLimits = { bytes: 64 * 2 ** 20, writes: 250_000 };

/** A write to a TCP connection, or a datagram. */
export interface CapturedWrite {
  readonly from: string;
  readonly to: string;
  /** Undefined for a datagram. */
  readonly connection: number | undefined;
  /** Whether the sender accepted the connection. */
  readonly isResponse: boolean;
  readonly bytes: Uint8Array;
  deliveredBytes: number;
  /** How many writes had been captured when its first bytes arrived. */
  deliveredAfter?: number;
}

export interface Captured {
  readonly writes: readonly CapturedWrite[];
  /** Whether later writes exceeded a limit. */
  readonly isFull: boolean;
}

/**
 * Sees each write between nodes. `dialler` is the end that connected, unless it is a datagram. The
 * result is called whenever a part of the write arrives.
 */
export type WriteListener = (
  route: Pick<CapturedWrite, 'from' | 'to'>,
  bytes: Uint8Array,
  dialler?: object,
  isResponse?: boolean,
) => (() => void) | undefined;

/** How the event of a write refers to its bytes. It has none of these if the capture is full. */
export type WriteReference = Pick<LoggedEvent, 'write' | 'bytes' | 'wireBytes'>;

export class MessageCapture implements Captured {
  readonly writes: CapturedWrite[] = [];
  isFull = false;
  readonly #logsDatagrams: boolean;
  readonly #connections = new WeakMap<object, number>();
  #lastConnection = 0;
  #bytes = 0;

  /**
   * With `logsDatagrams`, the bytes of a datagram go into its event instead of `writes`. A datagram
   * can be decoded alone, so a long run need not hold them all at once.
   */
  constructor(logsDatagrams = false) {
    this.#logsDatagrams = logsDatagrams;
  }

  /** `dialler` is the end that connected, unless the write is a datagram. */
  add(
    { from, to, wireBytes }: Pick<CapturedWrite, 'from' | 'to'> & WriteReference,
    bytes: Uint8Array,
    dialler?: object,
    isResponse = false,
  ): WriteReference {
    this.#bytes += bytes.length;
    this.isFull ||= this.#bytes > captureLimits.bytes || this.writes.length >= captureLimits.writes;
    if (this.isFull) return {};
    const size = wireBytes === undefined ? {} : { wireBytes };
    if (this.#logsDatagrams && !dialler) {
      const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      return { bytes: view.toString('base64'), ...size };
    }
    if (dialler && !this.#connections.has(dialler)) {
      this.#connections.set(dialler, ++this.#lastConnection);
    }
    const connection = dialler && this.#connections.get(dialler);
    // The receiver may change its buffer, and Buffer's pool is shared with Node programs.
    const copy = new Uint8Array(bytes);
    const write = { from, to, connection, isResponse, bytes: copy, deliveredBytes: 0 };
    return { write: this.writes.push(write) - 1, ...size };
  }

  delivered(index: number, bytes: number): void {
    const write = this.writes[index] as CapturedWrite;
    write.deliveredBytes += bytes;
    write.deliveredAfter ??= this.writes.length;
  }
}
