/**
 * The replicated service: the state machine, its sessions, and the last reply to each client. As in
 * the paper, the reply cache ensures that a request is executed once, even if it is ordered twice
 * or replayed.
 */

import { asRepeated, type ClientResponse } from '../../../packages/core/kv/command.ts';
import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { Executor, outcomeOf, sessionOf } from '../../../src/builtin/consensus/executor.ts';
import { hashJson } from '../../../src/builtin/consensus/hash.ts';
import type { ReplicaSetup } from '../../../src/builtin/consensus/replica.ts';
import { belowFloor, firstFloor } from '../../../src/builtin/consensus/request-floor.ts';
import { defaultMaxSessions } from '../../../src/builtin/consensus/state-machine/sessions.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type { Application } from './core.ts';
import type { Batch, Call } from './messages.ts';

interface CachedReply {
  readonly number: number;
  readonly response: ClientResponse;
}

interface Waiting {
  readonly number: number;
  readonly call: Call;
  /**
   * Every submitter gets the reply, so that replaying a request cannot divert the reply from its
   * client.
   */
  readonly requests: RequestId[];
}

type Reply = (request: RequestId, response: ClientResponse) => void;

export class Store implements Application {
  readonly #executor: Executor;
  readonly #trace: TraceSink;
  readonly #reply: Reply;
  readonly #clientsMax: number;
  /** By client, least recently used first. Identical on all replicas. */
  #lastReplies = new Map<string, CachedReply>();
  /** See request-floor.ts. 0 until it takes effect. */
  #floor = 0;
  /** The outstanding request of each client of this replica. */
  readonly #waiting = new Map<string, Waiting>();
  /** The number of submissions that await a reply. */
  #pendingCount = 0;

  constructor(setup: ReplicaSetup, trace: TraceSink, reply: Reply) {
    this.#executor = new Executor(setup, trace, true);
    this.#trace = trace;
    this.#reply = reply;
    this.#clientsMax = setup.config.limits.maxSessions ?? defaultMaxSessions;
  }

  get lastIndex(): number {
    return this.#executor.applied;
  }

  get waiting(): number {
    return this.#pendingCount;
  }

  /** Replies from the cache, or once the request is executed. */
  await(request: RequestId, call: Call): void {
    const { client, number } = call.signed;
    const before = this.#waiting.get(client);
    const pending = { number, call, requests: [request] };
    this.#pendingCount += 1;
    if (before?.number === number) before.requests.push(request);
    else if (before !== undefined && before.number > number) this.#rejectSuperseded(pending);
    else {
      if (before !== undefined) this.#rejectSuperseded(before);
      this.#waiting.set(client, pending);
    }
    this.#replyIfDone(client);
  }

  /** Serves a read from local state, without ordering it. */
  answerNow(request: RequestId, call: Extract<Call, { readonly kind: 'query' }>): void {
    this.#sendReply(request, call, this.#executor.query(call.query));
  }

  isOver({ signed: { client, number } }: Call): boolean {
    return number <= (this.#lastReplies.get(client)?.number ?? this.#floor);
  }

  /**
   * The response to a new client that has to raise its request number first. This starts before the
   * first eviction.
   */
  refusalOf({ signed: { client, number } }: Call): ClientResponse | undefined {
    // A small table has no room for a margin.
    const crowded = this.#clientsMax < 64 ? this.#clientsMax : this.#clientsMax / 2;
    if (this.#lastReplies.size < crowded || this.#lastReplies.has(client)) return undefined;
    const floor = Math.max(this.#floor, firstFloor);
    return number <= floor ? belowFloor(floor) : undefined;
  }

  execute(view: number, batch: Batch): void {
    const fresh = this.#freshOf(batch);
    const count = fresh.filter(({ kind }) => kind !== 'query').length;
    const index = this.lastIndex + count;
    if (count > 0) {
      this.#trace?.({ ev: 'commit', term: view, index, lastIndex: index, role: 'follower' });
    }
    for (const call of fresh) {
      const { client, number } = call.signed;
      const result = this.#perform(view, call);
      // A client that is not cached may have been evicted, so this may be a duplicate.
      const response = this.#lastReplies.has(client) ? result : asRepeated(result);
      this.#lastReplies.delete(client);
      this.#lastReplies.set(client, { number, response });
      this.#replyIfDone(client);
    }
    if (this.#lastReplies.size > this.#clientsMax) this.#evict();
  }

  #evict(): void {
    if (this.#floor === 0 && this.#lastReplies.values().some(({ number }) => number > firstFloor)) {
      this.#floor = firstFloor;
    }
    for (const [oldest, { number }] of this.#lastReplies) {
      if (this.#lastReplies.size <= this.#clientsMax) break;
      this.#lastReplies.delete(oldest);
      if (this.#floor > 0) this.#floor = Math.max(this.#floor, number);
    }
    for (const client of this.#waiting.keys()) this.#replyIfDone(client);
  }

  /** Filters out executed and superseded requests. */
  #freshOf(batch: Batch): Batch {
    const newest = new Map<string, number>();
    return batch.filter((call) => {
      const { client, number } = call.signed;
      if (this.isOver(call) || number <= (newest.get(client) ?? 0)) return false;
      newest.set(client, number);
      return true;
    });
  }

  #perform(term: number, call: Call): ClientResponse {
    if (call.kind === 'query') return this.#executor.query(call.query);
    if (call.kind !== 'command' && call.kind !== 'open-session') return unsupported;
    const { signed: _, ...command } = call;
    return this.#executor.apply({ index: this.lastIndex + 1, term, command }) ?? unsupported;
  }

  #replyIfDone(client: string): void {
    const waiting = this.#waiting.get(client);
    if (waiting === undefined || !this.isOver(waiting.call)) return;
    const cached = this.#lastReplies.get(client);
    this.#waiting.delete(client);
    if (cached === undefined) this.#replyAll(waiting, belowFloor(this.#floor));
    else if (cached.number > waiting.number) this.#rejectSuperseded(waiting);
    else this.#replyAll(waiting, cached.response);
  }

  /** The client has since sent a later request. */
  #rejectSuperseded(waiting: Waiting): void {
    this.#replyAll(waiting, { kind: 'error', code: 'refused-later' });
  }

  #replyAll({ requests, call }: Waiting, response: ClientResponse): void {
    this.#pendingCount -= requests.length;
    for (const request of requests) this.#sendReply(request, call, response);
  }

  #sendReply(request: RequestId, call: Call, response: ClientResponse): void {
    this.#trace?.({
      ev: 'replied',
      request,
      applied: this.lastIndex,
      outcome: outcomeOf(response),
      forwarded: false,
      result: hashJson(response),
      ...sessionOf(call),
    });
    this.#reply(request, response);
  }

  snapshot(): unknown {
    const { lastIndex: index } = this;
    const state = this.#executor.snapshot();
    this.#trace?.({ ev: 'compacted', index, state: hashJson(state) });
    const floor = this.#floor === 0 ? {} : { floor: this.#floor };
    return { index, answers: [...this.#lastReplies], state, ...floor };
  }

  restore(snapshot: unknown): void {
    const {
      index,
      answers,
      state,
      floor = 0,
    } = snapshot as {
      readonly index: number;
      readonly answers: readonly (readonly [string, CachedReply])[];
      readonly state: unknown;
      readonly floor?: number;
    };
    this.#lastReplies = new Map(answers);
    this.#floor = floor;
    // The index is unchanged if only reads were missed.
    if (index > this.lastIndex) this.#executor.restore(index, state);
    for (const client of this.#waiting.keys()) this.#replyIfDone(client);
  }
}

const unsupported: ClientResponse = {
  kind: 'error',
  code: 'bad-command',
  detail: 'pbft has no such request',
};
