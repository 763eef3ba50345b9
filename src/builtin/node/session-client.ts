/**
 * The client of the built-in nodes: one connection to one node, with a session that deduplicates
 * retried commands.
 *
 * Until the call times out, a command is retried with the same (session, sequence) after a lost
 * connection, a rejection or an attempt timeout. The outcome depends on all attempts:
 *
 *     a result arrived                          -> ok, or fail for bad-command
 *     every attempt was rejected or never sent  -> fail
 *     otherwise                                 -> unknown (indeterminate)
 *
 * Queries have no effect, so they fail if no response arrives.
 */

import type { Call, Connection, Outcome } from '#packages/core/client/connection';
import {
  type ClientRequest,
  type ClientResponse,
  type Command,
  errorCodes,
} from '#packages/core/kv/command';
import { attemptTimeoutMs, retryPauseMs, shortestAttemptMs } from './limits.ts';
import type { Answer, Time, Transport } from './line.ts';

export interface RetryPolicy {
  /** The timeout of one attempt. */
  readonly attemptTimeoutMs?: number;
  /** The pause between attempts. */
  readonly retryPauseMs?: number;
  /** No further attempt is made with less time left than this, in ms. */
  readonly shortestAttemptMs?: number;
}

export const defaultRetryPolicy: Required<RetryPolicy> = {
  attemptTimeoutMs,
  retryPauseMs,
  shortestAttemptMs,
};

/** The combined outcome of the attempts so far. */
interface Attempts {
  /** No attempt can have had, or can still have, an effect. */
  readonly definite: boolean;
  readonly error: string;
}

const noAttempts: Attempts = { definite: true, error: 'there was no time to ask' };

type Settle = (outcome: Outcome) => void;

type Query = Extract<ClientRequest, { readonly kind: 'query' }>['query'];

/** The `f` of the queries of the key-value store. */
export const storeQueries: readonly string[] = ['read', 'read-many'];

const classifyFailure = (reply: Exclude<Answer, { readonly kind: 'answered' }>): Attempts => {
  switch (reply.kind) {
    case 'not-sent':
      return { definite: true, error: reply.error };
    case 'no-answer':
      return { definite: false, error: reply.error };
  }
};

const errorText = (response: Extract<ClientResponse, { readonly kind: 'error' }>): string =>
  response.detail === undefined ? response.code : `${response.code}: ${response.detail}`;

const closedError = 'the connection was closed';

class NodeConnection implements Required<Omit<Connection, 'prepare'>> {
  readonly #wire: Transport;
  readonly #time: Time;
  readonly #timeouts: Required<RetryPolicy>;
  readonly #queries: readonly string[];
  readonly #closing = new AbortController();
  #isClosed = false;
  #session: number | undefined;
  #sequence = 0;
  #busy = false;

  constructor(
    line: Transport,
    time: Time,
    patience: Required<RetryPolicy>,
    queries: readonly string[],
  ) {
    this.#queries = queries;
    this.#wire = line;
    this.#time = time;
    this.#timeouts = patience;
  }

  call(call: Call, timeoutMs: number): Promise<Outcome> {
    return new Promise((settle) => this.start(call, timeoutMs, settle));
  }

  start(call: Call, timeoutMs: number, settle: Settle): void {
    if (this.#isClosed) return settle({ kind: 'fail', error: closedError });
    if (this.#busy) return settle({ kind: 'fail', error: 'a call is in progress; one at a time' });
    this.#busy = true;
    const end = (outcome: Outcome): void => {
      this.#busy = false;
      settle(outcome);
    };
    const deadlineMs = this.#time.nowMs() + timeoutMs;
    if (this.#queries.includes(call.f)) this.#query(call as Query, deadlineMs, end);
    else this.#command(call as Command, deadlineMs, end);
  }

  close(): void {
    this.#isClosed = true;
    // Pass a reason, because the default one captures a stack trace, which would dominate a short
    // call.
    this.#closing.abort(closedError);
    this.#wire.close();
  }

  #query(query: Query, deadlineMs: number, end: Settle): void {
    this.#retryUntil(deadlineMs, { kind: 'query', query }, acceptOfQuery, (ended) => {
      if (this.#isClosed) end({ kind: 'unknown', error: closedError });
      else if (ended.kind === 'ok') end(ended);
      else end({ kind: 'fail', error: ended.kind === 'tried' ? ended.error : errorText(ended) });
    });
  }

  #command(command: Command, deadlineMs: number, end: Settle): void {
    if (this.#session !== undefined) {
      this.#inSession(this.#session, command, deadlineMs, end);
      return;
    }
    this.#openSession(deadlineMs, (opened) => {
      if (typeof opened === 'number') this.#inSession(opened, command, deadlineMs, end);
      else end(opened);
    });
  }

  #inSession(session: number, command: Command, deadlineMs: number, end: Settle): void {
    this.#sequence += 1;
    const body = { kind: 'command', session, sequence: this.#sequence, command } as const;
    this.#retryUntil(deadlineMs, body, acceptOfCommand, (ended, before) => {
      if (ended.kind === 'ok') return end(ended);
      if (this.#isClosed) return end({ kind: 'unknown', error: closedError });
      if (ended.kind === 'tried') {
        return end({ kind: ended.definite ? 'fail' : 'unknown', error: ended.error });
      }
      // A definite failure: the session caches this rejection as the command's only result.
      if (ended.code === 'bad-command') return end({ kind: 'fail', error: errorText(ended) });
      // The session has expired or is out of sync, so discard it.
      this.#session = undefined;
      const { definite } = before;
      if (ended.code === 'session-unknown' && definite && this.#time.nowMs() < deadlineMs) {
        return this.#command(command, deadlineMs, end);
      }
      const kind = definite && errorCodes[ended.code].definite ? 'fail' : 'unknown';
      end({ kind, error: errorText(ended) });
    });
  }

  /** Retrying after a lost response is harmless: the first session is never used. */
  #openSession(deadlineMs: number, opened: (session: number | Outcome) => void): void {
    this.#retryUntil(deadlineMs, { kind: 'open-session' }, acceptOfOpening, (ended) => {
      if (this.#isClosed) return opened({ kind: 'unknown', error: closedError });
      const why = ended.kind === 'tried' ? ended.error : 'the answer was not a number';
      if (ended.kind !== 'ok' || typeof ended.result !== 'number') {
        // The command itself has not been sent yet.
        return opened({ kind: 'fail', error: `no session: ${why}` });
      }
      this.#session = ended.result;
      this.#sequence = 0;
      opened(ended.result);
    });
  }

  /**
   * Retries until `accept` takes a response or the deadline passes. `ended` also receives the
   * outcome of the earlier attempts.
   */
  #retryUntil<Accepted extends ClientResponse>(
    deadlineMs: number,
    body: ClientRequest,
    accept: (response: ClientResponse) => Accepted | undefined,
    ended: (how: Accepted | ({ readonly kind: 'tried' } & Attempts), before: Attempts) => void,
  ): void {
    let tried = noAttempts;
    const attempt = (leastMs: number): void => {
      const leftMs = deadlineMs - this.#time.nowMs();
      if (leftMs < leastMs || this.#isClosed) return ended({ kind: 'tried', ...tried }, tried);
      this.#wire.ask(body, Math.min(leftMs, this.#timeouts.attemptTimeoutMs), settle);
    };
    const settle = (reply: Answer): void => {
      const accepted = reply.kind === 'answered' ? accept(reply.response) : undefined;
      if (accepted !== undefined) return ended(accepted, tried);
      const last =
        reply.kind === 'answered' ? classifyResponse(reply.response) : classifyFailure(reply);
      tried = { definite: tried.definite && last.definite, error: last.error };
      this.#pause(Math.min(this.#timeouts.retryPauseMs, deadlineMs - this.#time.nowMs()), () =>
        attempt(this.#timeouts.shortestAttemptMs),
      );
    };
    attempt(0);
  }

  #pause(ms: number, then: () => void): void {
    if (ms > 0) void this.#time.sleep(ms, this.#closing.signal).then(then);
    else then();
  }
}

/** Each `accept` function returns undefined for a retryable response. */
const acceptOfQuery = (response: ClientResponse) =>
  response.kind === 'ok' || response.code === 'bad-command' ? response : undefined;

const acceptOfOpening = (response: ClientResponse) =>
  response.kind === 'ok' ? response : undefined;

const acceptOfCommand = (response: ClientResponse) => (isFinal(response) ? response : undefined);

/** Whether retrying with the same sequence would return the same error. */
const isFinalError = (response: Extract<ClientResponse, { readonly kind: 'error' }>): boolean =>
  response.code === 'bad-command' ||
  response.code === 'session-unknown' ||
  response.code === 'sequence-stale';

/** Whether the response is an execution result rather than a retryable rejection. */
export const isFinal = (response: ClientResponse): boolean =>
  response.kind === 'ok' || isFinalError(response);

/** An unknown error code is indeterminate. */
function classifyResponse(response: ClientResponse): Attempts {
  if (response.kind === 'ok') return { definite: false, error: 'an answer of no use' };
  const known = Object.hasOwn(errorCodes, response.code) && errorCodes[response.code].definite;
  return { definite: known, error: errorText(response) };
}

/**
 * Creates a lazy connection over a real or simulated transport and clock. Later changes to
 * `patience` apply immediately. `queries` lists the read-only `f` values.
 */
export const connectOver = (
  line: Transport,
  time: Time,
  patience: Required<RetryPolicy> = defaultRetryPolicy,
  queries: readonly string[] = storeQueries,
): Required<Omit<Connection, 'prepare'>> => new NodeConnection(line, time, patience, queries);
