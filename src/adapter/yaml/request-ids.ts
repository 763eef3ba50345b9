/** `{clientId}` and `{requestNumber}`, for servers that deduplicate or order requests. */

import type { At } from '../system.ts';
import type { Values } from '../template.ts';
import { valuesIn } from './placeholders.ts';

/** Options of the same names take precedence. */
export const requestIdNames = ['clientId', 'requestNumber'] as const;

export class RequestIds {
  #clients: number | undefined;
  #requests = 0;

  /**
   * Returns a function that gives the values of a new connection's next request. A connection is a
   * client: it has one request at a time, and none after an indeterminate one.
   */
  open({ isSimulated }: At): () => Values {
    // A real cluster may remember the clients of an earlier run. The IDs still fit an int32.
    this.#clients ??= isSimulated ? 0 : Math.floor(Math.random() * 2 ** 30);
    const clientId = String(++this.#clients);
    return () => valuesIn({ clientId, requestNumber: String(++this.#requests) });
  }
}
