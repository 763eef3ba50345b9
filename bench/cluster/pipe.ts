/**
 * A connection that many clients share. The requests of one event loop turn are sent in one write.
 */

import { connect, type Socket } from 'node:net';
import type { Address } from '#packages/core/address';

export interface Pipe {
  /**
   * Clients are numbered from 0, and have one request in flight each. The callback receives whether
   * it succeeded.
   */
  put(client: number, key: string, value: string, answered: Answered): void;
  /** Linearizable. */
  get(client: number, key: string, answered: Answered): void;
  close(): void;
}

export type Answered = (isDone: boolean) => void;

export async function dial({ host, port }: Address): Promise<Socket> {
  const socket = connect({ host, port, noDelay: true });
  await new Promise<void>((resolve, reject) => {
    socket.once('connect', resolve);
    socket.once('error', reject);
  });
  return socket;
}

/** Collects parts until the turn ends. */
export class Writer<Part> {
  readonly #write: (parts: readonly Part[]) => void;
  #parts: Part[] = [];

  constructor(write: (parts: readonly Part[]) => void) {
    this.#write = write;
  }

  push(part: Part): void {
    if (this.#parts.length === 0) setImmediate(() => this.#flush());
    this.#parts.push(part);
  }

  #flush(): void {
    const parts = this.#parts;
    this.#parts = [];
    this.#write(parts);
  }
}
