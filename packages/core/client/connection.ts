/** What a workload needs from a system: a connection of one client process to one node. */

import type { Command, Query } from '../kv/command.ts';

/** A key-value command: the default request type. */
export type Call = Command | Query;

/** Begins the error of a request to an adapter that Dissent has timed out. Histories store it. */
export const timeoutTag = 'no response';

/** The whole error of a client's request that has timed out. */
export const clientTimeout = `${timeoutTag} in time`;

export type Outcome = (
  | { readonly kind: 'ok'; readonly result: unknown }
  /** Definitely did not take effect. */
  | { readonly kind: 'fail'; readonly error: string }
  /** Indeterminate: may have taken effect, or may still. */
  | { readonly kind: 'unknown'; readonly error: string }
) & {
  /** The node that handled the request, if it was redirected away from the connection's own. */
  readonly node?: string;
  /** With `node`: why the connection's own node refused it. */
  readonly refusal?: string;
  /** An excerpt of the response that the result was decoded from. */
  readonly rawResponse?: string;
};

/**
 * `call` never throws and settles within about `timeoutMs`. It reports `fail` only if the request
 * had and will have no effect. Only one call runs at a time. `close` is idempotent and ends a
 * pending call as `unknown`.
 */
export interface Connection<Request = Call> {
  call(call: Request, timeoutMs: number): Promise<Outcome>;
  /** `call` without a promise, which costs as much as several simulated messages. */
  start?(call: Request, timeoutMs: number, settle: (outcome: Outcome) => void): void;
  /**
   * Starts the client processes that the next call needs. Once it has been used, a call fails
   * rather than wait for one. Never rejects.
   */
  prepare?(): Promise<void>;
  close(): void;
}
