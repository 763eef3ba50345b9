/** Joins the writes of each direction of a connection, if its end delimits the only message. */

import type { WriteListener } from '../../sim/runtime/net/capture.ts';
import { messageBytesMax } from './backlog.ts';
import type { Direction } from './decoder-program.ts';
import { isHttp1 } from './http1.ts';
import { isHttp2 } from './http2.ts';

/** A message whose sender has not ended it yet. */
interface Open {
  readonly direction: Direction;
  readonly chunks: Buffer[];
  bytes: number;
  /** Whether its latest write has begun to arrive. */
  hasArrived: boolean;
  /** Defined once it has ended: tells the listener that it arrives. */
  arrive?: () => void;
}

export class WholeConnections {
  readonly #listener: WriteListener;
  readonly #onEarly: (direction: Direction) => void;
  /** By dialler: its request and its response. HTTP delimits its messages itself. */
  readonly #open = new WeakMap<object, (Open | undefined)[] | 'http'>();

  /**
   * `listener` gets each message as one write. `onEarly` is called if a receiver could read all
   * that was written before the message has ended, and so before the listener knows of it.
   */
  constructor(listener: WriteListener, onEarly: (direction: Direction) => void) {
    this.#listener = listener;
    this.#onEarly = onEarly;
  }

  readonly onWrite: WriteListener = (route, written, dialler, isResponse = false) => {
    const chunk = Buffer.from(written);
    const sides = dialler && this.#sidesOf(dialler, chunk);
    if (dialler === undefined || !Array.isArray(sides))
      return this.#listener(route, written, dialler, isResponse);
    // A node that responds has found the end of the request without a shutdown.
    if (isResponse) this.onEnd(dialler, false);
    const direction = { from: route.from, to: route.to, isResponse };
    const open = sides[Number(isResponse)] ?? {
      direction,
      chunks: [],
      bytes: 0,
      hasArrived: false,
    };
    sides[Number(isResponse)] = open;
    open.bytes += chunk.length;
    if (open.bytes <= messageBytesMax) open.chunks.push(chunk);
    open.hasArrived = false;
    const bytes = open.bytes;
    return () => {
      if (open.bytes > bytes) return;
      open.hasArrived = true;
      if (open.arrive === undefined) this.#onEarly(direction);
      else open.arrive();
    };
  };

  /** The sender has closed the connection, or shut down its direction. */
  onEnd(dialler: object, isResponse: boolean): void {
    const sides = this.#open.get(dialler);
    const open = Array.isArray(sides) ? sides[Number(isResponse)] : undefined;
    if (!Array.isArray(sides) || open === undefined) return;
    sides[Number(isResponse)] = undefined;
    // A longer message stays open, and so its arrival counts as undecoded traffic.
    if (open.bytes > messageBytesMax) return;
    const arrive = this.#listener(open.direction, Buffer.concat(open.chunks), dialler, isResponse);
    open.arrive = () => arrive?.();
    if (open.hasArrived) open.arrive();
  }

  #sidesOf(dialler: object, first: Buffer): (Open | undefined)[] | 'http' {
    const sides =
      this.#open.get(dialler) ?? (isHttp1(first) || isHttp2(first, first) ? 'http' : []);
    this.#open.set(dialler, sides);
    return sides;
  }
}
