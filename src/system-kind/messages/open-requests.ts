/** Requests that await a response, by whatever identifies them. */

import type { Receipt } from './message.ts';

/** Many requests never get a response. */
const openMax = 4096;

export class OpenRequests {
  #open = new Map<string, { count: number; receipt: Receipt | undefined }>();

  /** While different requests share a key, as after a restart, no response is paired with them. */
  add(key: string, receipt: Receipt | undefined): void {
    const open = this.#open.get(key) ?? { count: 0, receipt };
    open.count += 1;
    if (open.receipt !== receipt) open.receipt = undefined;
    this.#open.set(key, open);
    if (this.#open.size > 2 * openMax) this.#open = new Map(this.#open.entries().drop(openMax));
  }

  has(key: string): boolean {
    return this.#open.has(key);
  }

  take(key: string): Receipt | undefined {
    const open = this.#open.get(key);
    if (open !== undefined && --open.count === 0) this.#open.delete(key);
    return open?.receipt;
  }
}
