/**
 * The change function f, which maps a register's state and queued requests to the next state and
 * the responses.
 *
 * A preempted proposer retries its change, but another proposer may meanwhile have adopted the
 * first attempt from an acceptor. To apply each request at most once, the state caches the last
 * response of every session.
 */

import type { ClientRequest, ClientResponse, Value } from '../../../packages/core/kv/command.ts';
import { createKv } from '../../../packages/core/kv/kv.ts';
import { nodesMax } from './limits.ts';

/** Immutable JSON. */
export interface RegisterState {
  /** How many changes led here. Of all states with the same version at most one is ever chosen. */
  readonly version: number;
  /** Null: nothing was written. */
  readonly value: Value;
  /** Cached responses, least recently used first. */
  readonly answers: readonly CachedResponse[];
  /** By node: the highest session id whose response was evicted. */
  readonly forgotten: Readonly<Record<number, number>>;
}

export interface CachedResponse {
  readonly session: number;
  readonly sequence: number;
  readonly response: ClientResponse;
}

export type RegisterRequest = Extract<ClientRequest, { readonly kind: 'command' | 'query' }>;

export const emptyRegister: RegisterState = { version: 0, value: null, answers: [], forgotten: {} };

export interface Changed {
  /** The same object when nothing changed. */
  readonly state: RegisterState;
  /** In the order of the requests. */
  readonly responses: readonly ClientResponse[];
}

/** Applies the requests in order, caching at most `answersMax` responses. */
export function change(
  key: string,
  before: RegisterState,
  requests: readonly RegisterRequest[],
  answersMax: number,
): Changed {
  let state = before;
  const responses = requests.map((request) => {
    const changed = changeOnce(key, state, request);
    state = evictOldest(changed.state, answersMax);
    return changed.response;
  });
  return { state, responses };
}

function changeOnce(
  key: string,
  state: RegisterState,
  request: RegisterRequest,
): { readonly state: RegisterState; readonly response: ClientResponse } {
  const store = createKv();
  store.restore([[key, state.value]]);
  if (request.kind === 'query') return { state, response: store.query(request.query) };
  const { session, sequence, command } = request;
  const known = state.answers.find((cached) => cached.session === session);
  if (known?.sequence === sequence) return { state, response: known.response };
  if (known !== undefined && known.sequence > sequence) {
    return { state, response: { kind: 'error', code: 'sequence-stale' } };
  }
  // The response may have been evicted, and the command must not be applied twice.
  if (known === undefined && session <= (state.forgotten[session % nodesMax] ?? 0)) {
    return { state, response: { kind: 'error', code: 'session-unknown' } };
  }
  const response = store.apply(command);
  const read = store.query({ f: 'read', key });
  const value = read.kind === 'ok' ? read.result : null;
  // Failures are cached too, or a retry might succeed after the client saw a definite failure.
  const answers = [
    ...state.answers.filter((cached) => cached !== known),
    { session, sequence, response },
  ];
  return { state: { ...state, version: state.version + 1, value, answers }, response };
}

function evictOldest(state: RegisterState, answersMax: number): RegisterState {
  const [oldest, ...answers] = state.answers;
  if (oldest === undefined || state.answers.length <= answersMax) return state;
  const node = oldest.session % nodesMax;
  const newest = Math.max(oldest.session, state.forgotten[node] ?? 0);
  return { ...state, answers, forgotten: { ...state.forgotten, [node]: newest } };
}
