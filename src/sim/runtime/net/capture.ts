/** Keeps the bytes that nodes send to each other. It has no effect on the run. */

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
  /** The size on the network, if Dissent's transport wraps `bytes` in an envelope. */
  readonly wireBytes?: number;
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

export class MessageCapture implements Captured {
  readonly writes: CapturedWrite[] = [];
  isFull = false;
  readonly #connections = new WeakMap<object, number>();
  #lastConnection = 0;
  #bytes = 0;

  /** Returns the index in `writes`, unless it is full. `dialler` is the end that connected. */
  add(
    { from, to, wireBytes }: Pick<CapturedWrite, 'from' | 'to' | 'wireBytes'>,
    bytes: Uint8Array,
    dialler?: object,
    isResponse = false,
  ): number | undefined {
    this.#bytes += bytes.length;
    this.isFull ||= this.#bytes > captureLimits.bytes || this.writes.length >= captureLimits.writes;
    if (this.isFull) return undefined;
    if (dialler && !this.#connections.has(dialler)) {
      this.#connections.set(dialler, ++this.#lastConnection);
    }
    const connection = dialler && this.#connections.get(dialler);
    // The receiver may change its buffer, and Buffer's pool is shared with Node programs.
    const copy = new Uint8Array(bytes);
    const write = { from, to, connection, isResponse, bytes: copy, deliveredBytes: 0 };
    return this.writes.push(wireBytes === undefined ? write : { ...write, wireBytes }) - 1;
  }

  delivered(index: number, bytes: number): void {
    const write = this.writes[index] as CapturedWrite;
    write.deliveredBytes += bytes;
    write.deliveredAfter ??= this.writes.length;
  }
}
