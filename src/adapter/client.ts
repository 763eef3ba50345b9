/**
 * A connection over an adapter's client. How a request ends:
 *
 *     a result                                     ok
 *     refused(), a node that is down, no connection    not executed: other nodes are tried until the timeout, then fail
 *     aborted()                                    fail, without a retry
 *     any other error, or a timeout                indeterminate: the client is closed, and nothing is sent again
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { Connection, Outcome } from '#packages/core/client/connection';
import { retryPauseMs } from '#packages/core/client/retries';
import { Inapplicable, isMistake, messageOf, placeOf } from './mistakes.ts';
import { isAborted, isRefusal } from './system.ts';

/** A native or key-value client, reduced to what a connection needs. */
export interface Invoker<Request> {
  invoke(request: Request): Promise<unknown>;
  close?(): unknown;
}

export interface Dialler<Request> {
  readonly nodes: readonly string[];
  /** Whether its process runs, as far as the harness knows. */
  isUp(node: string): boolean;
  connect(node: string): Promise<Invoker<Request>>;
  /** Told of an error in the user's own code. */
  onMistake(what: string): void;
  /** The pause after every node has refused a request, if it is not the usual one. */
  readonly retryPauseMs?: number | undefined;
}

type Attempt =
  | Outcome
  /** It had no effect. `next`: whom to ask instead, if that is known. */
  | { readonly kind: 'refused'; readonly error: string; readonly next: string | undefined };

const shortestAttemptMs = 100;

const closedError = 'the connection was closed';

/** Each reason once, and by whom where they differ. */
function saidByAll(refusals: ReadonlyMap<string, string>): string {
  const reasons = new Set(refusals.values());
  if (reasons.size === 1) return [...reasons].join('');
  return [...refusals].map(([node, error]) => `${node}: ${error}`).join('; ');
}

const close = async (client: Invoker<never>): Promise<void> => {
  await client.close?.();
};

/** Rejects with TimedOut when the time is over, and with the reason of the signal when it is aborted. */
async function within<T>(work: Promise<T>, ms: number, signal: AbortSignal): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  const timer = setTimeout(() => reject(new TimedOut()), Math.max(0, ms));
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
  }
}

class TimedOut extends Error {}

class UserConnection<Request extends { readonly f: string }> implements Connection<Request> {
  readonly #home: string;
  readonly #dialler: Dialler<Request>;
  readonly #clients = new Map<string, Invoker<Request>>();
  readonly #closing = new AbortController();

  constructor(home: string, dialler: Dialler<Request>) {
    this.#home = home;
    this.#dialler = dialler;
  }

  async call(call: Request, timeoutMs: number): Promise<Outcome> {
    const deadlineMs = performance.now() + timeoutMs;
    let asked = new Set<string>();
    /** What each node said last. */
    const refusals = new Map<string, string>();
    let node = this.#where;
    for (;;) {
      if (this.#closing.signal.aborted) return { kind: 'fail', error: closedError };
      const attempt = await this.#attempt(node, call, deadlineMs - performance.now());
      if (attempt.kind !== 'refused') return node === this.#home ? attempt : { ...attempt, node };
      const { error, next } = attempt;
      asked.add(node);
      refusals.set(node, error);
      const other = this.#other(asked, node, next);
      if (other === undefined) {
        asked = new Set();
        const pauseMs = this.#dialler.retryPauseMs ?? retryPauseMs;
        await delay(Math.max(0, Math.min(pauseMs, deadlineMs - performance.now())));
      }
      node = other ?? this.#where;
      if (deadlineMs - performance.now() < shortestAttemptMs) {
        return { kind: 'fail', error: saidByAll(refusals) };
      }
    }
  }

  /** It stays with its node for as long as that is a member. */
  get #where(): string {
    const { nodes } = this.#dialler;
    return nodes.includes(this.#home) ? this.#home : (nodes[0] ?? this.#home);
  }

  close(): void {
    this.#closing.abort();
    for (const node of this.#clients.keys()) this.#hangUp(node);
  }

  /** The one that was named, else the next that runs; undefined when all were asked. A client stays with its node while that is down. */
  #other(asked: ReadonlySet<string>, node: string, named: string | undefined): string | undefined {
    const { nodes } = this.#dialler;
    const isOpen = (one: string): boolean => !asked.has(one) && this.#dialler.isUp(one);
    if (named !== undefined && nodes.includes(named)) return isOpen(named) ? named : undefined;
    if (!this.#dialler.isUp(this.#where)) return undefined;
    const at = nodes.indexOf(node);
    return [...nodes.slice(at + 1), ...nodes.slice(0, at)].find(isOpen);
  }

  async #attempt(node: string, call: Request, leftMs: number): Promise<Attempt> {
    if (!this.#dialler.isUp(node)) {
      return { kind: 'refused', error: `${node} is down`, next: undefined };
    }
    const startedMs = performance.now();
    const { signal } = this.#closing;
    let client: Invoker<Request>;
    try {
      client = this.#clients.get(node) ?? (await this.#open(node, leftMs));
    } catch (error) {
      if (isMistake(error)) return this.#mistaken('connect', error);
      return {
        kind: 'refused',
        error: `no connection to ${node}: ${messageOf(error)}`,
        next: node,
      };
    }
    try {
      const answer = client.invoke(call);
      const result = await within(answer, leftMs - (performance.now() - startedMs), signal);
      return { kind: 'ok', result };
    } catch (error) {
      return this.#failed(node, call, error);
    }
  }

  #failed(node: string, call: Request, error: unknown): Attempt {
    if (isRefusal(error)) return { kind: 'refused', error: messageOf(error), next: error.node };
    if (isAborted(error)) return { kind: 'fail', error: `aborted: ${messageOf(error)}` };
    if (error instanceof Inapplicable) return { kind: 'fail', error: error.message };
    if (error instanceof Error && error.name === 'NotServed') {
      this.#dialler.onMistake(error.message);
      return { kind: 'fail', error: error.message };
    }
    this.#hangUp(node);
    if (this.#closing.signal.aborted) return { kind: 'unknown', error: closedError };
    if (error instanceof TimedOut) return { kind: 'unknown', error: 'no response in time' };
    if (isMistake(error)) return this.#mistaken(call.f, error);
    return { kind: 'unknown', error: messageOf(error) };
  }

  #mistaken(where: string, error: unknown): Outcome {
    this.#dialler.onMistake(`${where} threw ${placeOf(error)}`);
    return { kind: 'unknown', error: messageOf(error) };
  }

  async #open(node: string, leftMs: number): Promise<Invoker<Request>> {
    const dialled = this.#dialler.connect(node);
    try {
      const client = await within(dialled, leftMs, this.#closing.signal);
      this.#clients.set(node, client);
      return client;
    } catch (error) {
      // One that comes too late is of no use.
      dialled.then(close).catch(() => undefined);
      throw error instanceof TimedOut ? new Error('no response in time') : error;
    }
  }

  #hangUp(node: string): void {
    const client = this.#clients.get(node);
    this.#clients.delete(node);
    if (client !== undefined) close(client).catch(() => undefined);
  }
}

/** The connection of a client process that lives beside this node. */
export const connectUser = <Request extends { readonly f: string }>(
  home: string,
  dialler: Dialler<Request>,
): Connection<Request> => new UserConnection(home, dialler);
