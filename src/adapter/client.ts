/**
 * A `Connection` over an adapter's client, with redirects and timeouts. Outcomes of a request:
 *
 * - A result is `ok`.
 * - After `refused()`, a node that is down or a failure to connect, the request was not executed.
 *   Other nodes are tried until the timeout, and then it is `fail`.
 * - `aborted()` is `fail`, without a retry.
 * - Any other error or a timeout is indeterminate. The client is closed, and the request is never
 *   resent.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { type Connection, clientTimeout, type Outcome } from '#packages/core/client/connection';
import { retryPauseMs } from '#packages/core/client/retries';
import { redact } from '#packages/core/credentials';
import { abortTag } from '#packages/core/history/refusal';
import {
  describeWithStack,
  Inapplicable,
  isAdapterBug,
  Mistake,
  messageOf,
  SuspectResponse,
  UnexplainedResponse,
} from './mistakes.ts';
import { isAborted, isRefusal } from './system.ts';

/** A native or key-value client, reduced to what a connection needs. */
export interface Invoker<Request> {
  invoke(request: Request): Promise<unknown>;
  lastResponse?(): string | undefined;
  close?(): unknown;
}

export interface Dialler<Request> {
  readonly nodes: readonly string[];
  /** Whether a node can serve clients, even if it is not a confirmed member. */
  readonly isServer?: ((node: string) => boolean) | undefined;
  /** Whether its process runs, as far as the harness knows. */
  isUp(node: string): boolean;
  connect(node: string): Promise<Invoker<Request>>;
  /** Reports a bug in the adapter's code. */
  onAdapterBug(what: string): void;
  /** Receives the description of a response that the adapter cannot classify. */
  onUnexplained(what: string, isSuspect: boolean): void;
  /** Overrides the pause after every node has refused a request. */
  readonly retryPauseMs?: number | undefined;
  /**
   * For clients that are processes: whether `connect` would have to start one, which must count as
   * neither latency nor a timeout.
   */
  readonly needsStart?: ((node: string) => boolean) | undefined;
  /**
   * Set it if a client may refuse every request because its own socket is dead. Clients are then
   * replaced when no node has served one for a while, and that call has this outcome.
   */
  readonly whenStuck?: 'fail' | 'unknown' | undefined;
}

type Attempt =
  | Outcome
  /** Definitely not executed. `next` is the redirect target, if any. */
  | { readonly kind: 'refused'; readonly error: string; readonly next: string | undefined };

const shortestAttemptMs = 100;

const stuckMs = 2000;

const longestTimerMs = 2 ** 31 - 1;

const closedError = 'the connection was closed';
/** Shared, because a new error captures a stack. */
const closed = new Error(closedError);

/** The common reason, or each node's if they differ. */
function summarizeRefusals(refusals: ReadonlyMap<string, string>): string {
  const reasons = new Set(refusals.values());
  if (reasons.size === 1) return [...reasons].join('');
  return [...refusals].map(([node, error]) => `${node}: ${error}`).join('; ');
}

const close = async (client: Invoker<never>): Promise<void> => {
  await client.close?.();
};

class TimedOut extends Error {}

class UserConnection<Request extends { readonly f: string }> implements Connection<Request> {
  readonly #home: string;
  readonly #dialler: Dialler<Request>;
  readonly #clients = new Map<string, Invoker<Request>>();
  #isClosed = false;
  /** Rejects each pending wait. */
  readonly #waits = new Set<(reason: unknown) => void>();
  /** Defined once the caller uses `prepare`: the nodes for which calls found no client process. */
  #wanted: Set<string> | undefined;
  /** Why the latest start of a client process for a node failed. */
  readonly #startErrors = new Map<string, string>();
  /** Since when every attempt has been refused. */
  #refusedSinceMs: number | undefined;

  constructor(home: string, dialler: Dialler<Request>) {
    this.#home = home;
    this.#dialler = dialler;
  }

  async prepare(): Promise<void> {
    const nodes = [...new Set(this.#wanted).add(this.#preferredNode)];
    this.#wanted = new Set();
    await Promise.all(
      nodes.filter((node) => this.#lacksClient(node)).map((node) => this.#start(node)),
    );
  }

  async call(call: Request, timeoutMs: number): Promise<Outcome> {
    let deadlineMs = performance.now() + timeoutMs;
    let tried = new Set<string>();
    /** Each node's latest refusal. */
    const refusals = new Map<string, string>();
    let node = this.#preferredNode;
    for (;;) {
      if (this.#isClosed) return { kind: 'fail', error: closedError };
      if (this.#needsStart(node)) {
        if (this.#wanted === undefined) deadlineMs += await this.#start(node);
        else if (!this.#startErrors.has(node)) {
          this.#wanted.add(node);
          if (!refusals.has(node)) refusals.set(node, 'the client program has to be started first');
          return { kind: 'fail', error: summarizeRefusals(refusals) };
        }
      }
      const attempt = await this.#attempt(node, call, deadlineMs - performance.now());
      if (attempt.kind !== 'refused') {
        this.#refusedSinceMs = undefined;
        const refusal = refusals.get(this.#home);
        return node === this.#home ? attempt : { ...attempt, node, ...(refusal && { refusal }) };
      }
      const { error, next } = attempt;
      this.#refusedSinceMs ??= performance.now();
      tried.add(node);
      refusals.set(node, error);
      const other = this.#nextNode(tried, node, next);
      if (other === undefined) {
        tried = new Set();
        const pauseMs = this.#dialler.retryPauseMs ?? retryPauseMs;
        await delay(Math.max(0, Math.min(pauseMs, deadlineMs - performance.now())));
      }
      node = other ?? this.#preferredNode;
      if (deadlineMs - performance.now() < shortestAttemptMs) {
        return { kind: this.#replaceStuckClients() ?? 'fail', error: summarizeRefusals(refusals) };
      }
    }
  }

  #replaceStuckClients(): Dialler<Request>['whenStuck'] {
    const { whenStuck } = this.#dialler;
    if (!whenStuck || performance.now() - (this.#refusedSinceMs ?? Infinity) < stuckMs)
      return undefined;
    const stuck = [...this.#clients.keys()].filter((node) => this.#dialler.isUp(node));
    if (stuck.length === 0) return undefined;
    this.#refusedSinceMs = undefined;
    for (const node of stuck) this.#disconnect(node);
    return whenStuck;
  }

  /** The home node, as long as it is a member. */
  get #preferredNode(): string {
    const { nodes } = this.#dialler;
    return nodes.includes(this.#home) ? this.#home : (nodes[0] ?? this.#home);
  }

  close(): void {
    this.#isClosed = true;
    for (const reject of this.#waits) reject(closed);
    for (const node of this.#clients.keys()) this.#disconnect(node);
  }

  /**
   * The redirect target, or else the next running node; undefined once all have been tried. A
   * client does not fail over while its home node is down.
   */
  #nextNode(
    tried: ReadonlySet<string>,
    node: string,
    hint: string | undefined,
  ): string | undefined {
    const { nodes } = this.#dialler;
    const isCandidate = (one: string): boolean => !tried.has(one) && this.#dialler.isUp(one);
    if (hint !== undefined && nodes.includes(hint)) return isCandidate(hint) ? hint : undefined;
    // Some designs let a demoted, removed or joining node lead.
    if (hint !== undefined && this.#dialler.isServer?.(hint) && isCandidate(hint)) return hint;
    if (!this.#dialler.isUp(this.#preferredNode)) return undefined;
    const at = nodes.indexOf(node);
    return [...nodes.slice(at + 1), ...nodes.slice(0, at)].find(isCandidate);
  }

  #lacksClient(node: string): boolean {
    return !this.#clients.has(node) && this.#dialler.isUp(node);
  }

  #needsStart(node: string): boolean {
    return this.#dialler.needsStart?.(node) === true && this.#lacksClient(node);
  }

  /** Returns how long a successful start took, in ms. The dialler has its own timeout. */
  async #start(node: string): Promise<number> {
    const startedMs = performance.now();
    try {
      await this.#open(node, longestTimerMs);
      return performance.now() - startedMs;
    } catch (error) {
      this.#startErrors.set(node, messageOf(error));
      return 0;
    }
  }

  async #attempt(node: string, call: Request, leftMs: number): Promise<Attempt> {
    if (this.#needsStart(node)) {
      const error = `no connection to ${node}: ${this.#startErrors.get(node)}`;
      this.#startErrors.delete(node);
      return { kind: 'refused', error, next: node };
    }
    if (!this.#dialler.isUp(node)) {
      return { kind: 'refused', error: `${node} is down`, next: undefined };
    }
    const startedMs = performance.now();
    let client: Invoker<Request>;
    try {
      client = this.#clients.get(node) ?? (await this.#open(node, leftMs));
    } catch (error) {
      if (isAdapterBug(error)) return this.#adapterBug('connect', error);
      return {
        kind: 'refused',
        error: `no connection to ${node}: ${messageOf(error)}`,
        next: node,
      };
    }
    try {
      const response = client.invoke(call);
      const result = await this.#withTimeout(response, leftMs - (performance.now() - startedMs));
      const raw = client.lastResponse?.();
      return raw ? { kind: 'ok', result, rawResponse: redact(raw) } : { kind: 'ok', result };
    } catch (error) {
      return this.#classifyError(node, call, error);
    }
  }

  #classifyError(node: string, call: Request, error: unknown): Attempt {
    if (isRefusal(error)) return { kind: 'refused', error: messageOf(error), next: error.node };
    if (isAborted(error)) return { kind: 'fail', error: `${abortTag} ${messageOf(error)}` };
    if (error instanceof Inapplicable) return { kind: 'fail', error: error.message };
    if (error instanceof Error && error.name === 'NotServed') {
      this.#dialler.onAdapterBug(error.message);
      return { kind: 'fail', error: error.message };
    }
    this.#disconnect(node);
    if (this.#isClosed) return { kind: 'unknown', error: closedError };
    if (error instanceof UnexplainedResponse)
      this.#dialler.onUnexplained(messageOf(error), error instanceof SuspectResponse);
    if (error instanceof TimedOut) return { kind: 'unknown', error: clientTimeout };
    if (isAdapterBug(error)) return this.#adapterBug(call.f, error);
    return { kind: 'unknown', error: messageOf(error) };
  }

  #adapterBug(where: string, error: unknown): Outcome {
    // A Mistake is thrown by the harness, not by the adapter.
    const prefix = error instanceof Mistake ? `in ${where}: ` : `${where} threw `;
    this.#dialler.onAdapterBug(`${prefix}${describeWithStack(error)}`);
    return { kind: 'unknown', error: messageOf(error) };
  }

  async #open(node: string, leftMs: number): Promise<Invoker<Request>> {
    const dialled = this.#dialler.connect(node);
    try {
      const client = await this.#withTimeout(dialled, leftMs);
      this.#clients.set(node, client);
      return client;
    } catch (error) {
      // Close the client if it connects after the timeout.
      dialled.then(close).catch(() => undefined);
      throw error instanceof TimedOut ? new Error(clientTimeout) : error;
    }
  }

  /** Rejects with TimedOut after `ms`, and also when the connection is closed. */
  async #withTimeout<T>(work: Promise<T>, ms: number): Promise<T> {
    const first = Promise.withResolvers<T>();
    Promise.resolve(work).then(first.resolve, first.reject);
    // Deferred, so that a result that has just arrived wins. `Promise.race` would cost more.
    const reject = (reason: unknown): void => void Promise.reject(reason).catch(first.reject);
    const timer = setTimeout(() => reject(new TimedOut()), Math.max(0, ms));
    if (this.#isClosed) reject(closed);
    this.#waits.add(reject);
    try {
      return await first.promise;
    } finally {
      clearTimeout(timer);
      this.#waits.delete(reject);
    }
  }

  #disconnect(node: string): void {
    const client = this.#clients.get(node);
    this.#clients.delete(node);
    if (client !== undefined) close(client).catch(() => undefined);
  }
}

/** Opens the connection of a client process that is bound to the node `home`. */
export const connectUser = <Request extends { readonly f: string }>(
  home: string,
  dialler: Dialler<Request>,
): Connection<Request> => new UserConnection(home, dialler);
