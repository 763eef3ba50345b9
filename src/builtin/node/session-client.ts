/**
 * The client of our own nodes: one connection of one process to one node, with a session, so that a command that is asked for twice
 * happens once.
 *
 * Within a call's time a command is tried again, with the same (session, sequence), after a lost connection, a refusal, or an
 * attempt without an answer. What the call may say at its end follows from all attempts together:
 *
 *     an answer came                            -> ok, or fail when the command itself was refused (bad-command)
 *     every attempt was definitely refused,
 *     or never left this process                -> fail
 *     otherwise                                 -> unknown: one attempt may have been, or may still be, carried out
 *
 * Queries change nothing: without an answer they fail.
 */

import type { Call, Connection, Outcome } from '#packages/core/client/connection';
import {
  type ClientRequest,
  type ClientResponse,
  type Command,
  errorCodes,
} from '#packages/core/kv/command';
import { attemptTimeoutMs, retryPauseMs, shortestAttemptMs } from './limits.ts';
import type { Answer, Line, Time } from './line.ts';

export interface Patience {
  /** One attempt, in ms. */
  readonly attemptTimeoutMs?: number;
  /** Between attempts, in ms. */
  readonly retryPauseMs?: number;
  /** No further attempt is made with less time left than this, in ms. */
  readonly shortestAttemptMs?: number;
}

export const usualPatience: Required<Patience> = {
  attemptTimeoutMs,
  retryPauseMs,
  shortestAttemptMs,
};

/** What is known after some attempts. */
interface Tried {
  /** No attempt can have had, or can still have, an effect. */
  readonly definite: boolean;
  readonly error: string;
}

const notYet: Tried = { definite: true, error: 'there was no time to ask' };

type Settle = (outcome: Outcome) => void;

type Query = Extract<ClientRequest, { readonly kind: 'query' }>['query'];

/** The `f` of the queries of the key-value store. */
export const storeQueries: readonly string[] = ['read', 'read-many'];

const describe = (answer: Exclude<Answer, { readonly kind: 'answered' }>): Tried => {
  switch (answer.kind) {
    case 'not-sent':
      return { definite: true, error: answer.error };
    case 'no-answer':
      return { definite: false, error: answer.error };
  }
};

const errorText = (response: Extract<ClientResponse, { readonly kind: 'error' }>): string =>
  response.detail === undefined ? response.code : `${response.code}: ${response.detail}`;

const closedError = 'the connection was closed';

class NodeConnection implements Required<Omit<Connection, 'prepare'>> {
  readonly #wire: Line;
  readonly #time: Time;
  readonly #patience: Required<Patience>;
  readonly #queries: readonly string[];
  readonly #closing = new AbortController();
  #isClosed = false;
  #session: number | undefined;
  #sequence = 0;
  #busy = false;

  constructor(line: Line, time: Time, patience: Required<Patience>, queries: readonly string[]) {
    this.#queries = queries;
    this.#wire = line;
    this.#time = time;
    this.#patience = patience;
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
    // A reason of our own: the one that would be made has a stack, which costs more than all the rest of a short call.
    this.#closing.abort(closedError);
    this.#wire.close();
  }

  #query(query: Query, deadlineMs: number, end: Settle): void {
    this.#until(deadlineMs, { kind: 'query', query }, acceptOfQuery, (ended) => {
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
    this.#until(deadlineMs, body, acceptOfCommand, (ended, before) => {
      if (ended.kind === 'ok') return end(ended);
      if (this.#isClosed) return end({ kind: 'unknown', error: closedError });
      if (ended.kind === 'tried') {
        return end({ kind: ended.definite ? 'fail' : 'unknown', error: ended.error });
      }
      // The one execution that this sequence can have was refused, and the refusal is its remembered result.
      if (ended.code === 'bad-command') return end({ kind: 'fail', error: errorText(ended) });
      // The session is gone or does not fit any more: never use it again.
      this.#session = undefined;
      const { definite } = before;
      if (ended.code === 'session-unknown' && definite && this.#time.nowMs() < deadlineMs) {
        return this.#command(command, deadlineMs, end);
      }
      const kind = definite && errorCodes[ended.code].definite ? 'fail' : 'unknown';
      end({ kind, error: errorText(ended) });
    });
  }

  /** A session opened twice, because an answer was lost, does no harm: the first one is never used. */
  #openSession(deadlineMs: number, opened: (session: number | Outcome) => void): void {
    this.#until(deadlineMs, { kind: 'open-session' }, acceptOfOpening, (ended) => {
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

  /** Asks until `accept` takes a response, or time is up. `ended` is also told what the attempts before that amount to. */
  #until<Accepted extends ClientResponse>(
    deadlineMs: number,
    body: ClientRequest,
    accept: (response: ClientResponse) => Accepted | undefined,
    ended: (how: Accepted | ({ readonly kind: 'tried' } & Tried), before: Tried) => void,
  ): void {
    let tried = notYet;
    const attempt = (leastMs: number): void => {
      const leftMs = deadlineMs - this.#time.nowMs();
      if (leftMs < leastMs || this.#isClosed) return ended({ kind: 'tried', ...tried }, tried);
      this.#wire.ask(body, Math.min(leftMs, this.#patience.attemptTimeoutMs), settle);
    };
    const settle = (answer: Answer): void => {
      const accepted = answer.kind === 'answered' ? accept(answer.response) : undefined;
      if (accepted !== undefined) return ended(accepted, tried);
      const last = answer.kind === 'answered' ? judge(answer.response) : describe(answer);
      tried = { definite: tried.definite && last.definite, error: last.error };
      this.#pause(Math.min(this.#patience.retryPauseMs, deadlineMs - this.#time.nowMs()), () =>
        attempt(this.#patience.shortestAttemptMs),
      );
    };
    attempt(0);
  }

  #pause(ms: number, then: () => void): void {
    if (ms > 0) void this.#time.sleep(ms, this.#closing.signal).then(then);
    else then();
  }
}

/** `accept` of a call gives undefined for a response that is no reason not to try again. */
const acceptOfQuery = (response: ClientResponse) =>
  response.kind === 'ok' || response.code === 'bad-command' ? response : undefined;

const acceptOfOpening = (response: ClientResponse) =>
  response.kind === 'ok' ? response : undefined;

const acceptOfCommand = (response: ClientResponse) => (isFinal(response) ? response : undefined);

/** Whether trying the same command with the same sequence again cannot lead to anything else. */
const isLastWord = (response: Extract<ClientResponse, { readonly kind: 'error' }>): boolean =>
  response.code === 'bad-command' ||
  response.code === 'session-unknown' ||
  response.code === 'sequence-stale';

/** Whether this is what came of the request, and no refusal to look at it. */
export const isFinal = (response: ClientResponse): boolean =>
  response.kind === 'ok' || isLastWord(response);

/** A code that this client does not know says nothing, so it is not definite. */
function judge(response: ClientResponse): Tried {
  if (response.kind === 'ok') return { definite: false, error: 'an answer of no use' };
  const known = Object.hasOwn(errorCodes, response.code) && errorCodes[response.code].definite;
  return { definite: known, error: errorText(response) };
}

/**
 * A connection over any line, in any time. Nothing is sent before the first call. Changes of `patience` count at once. `queries`: the `f` of what
 * changes nothing.
 */
export const connectOver = (
  line: Line,
  time: Time,
  patience: Required<Patience> = usualPatience,
  queries: readonly string[] = storeQueries,
): Required<Omit<Connection, 'prepare'>> => new NodeConnection(line, time, patience, queries);
