/** The end of a link's pipeline: writes to a socket and signals backpressure. */

import type { Socket } from 'node:net';
import type { Feeder, Outlet } from './stage.ts';
import type { Chunk } from './toxic.ts';
import type { Traffic } from './traffic.ts';

export class Sink implements Outlet {
  feeder: Feeder = { onDrain: () => {} };
  hasRoom = true;
  readonly #socket: Socket;
  readonly #traffic: Traffic;

  constructor(socket: Socket, traffic: Traffic) {
    this.#socket = socket;
    this.#traffic = traffic;
    socket.on('drain', () => {
      this.hasRoom = true;
      this.feeder.onDrain();
    });
  }

  push(chunk: Chunk): void {
    this.write(chunk.data);
  }

  /** Drops the data if the socket has closed, since the connection is closing too. */
  write(data: Buffer): void {
    if (!this.#socket.writable) return;
    this.#traffic.sent += data.length;
    this.hasRoom = this.#socket.write(data);
  }

  end(): void {
    if (this.#socket.writable) this.#socket.end();
  }
}
