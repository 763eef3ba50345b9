/**
 * The clients of the step loop. A request goes to the client's own node first. After a refusal it
 * goes to a node that believes that it leads, or to the next leader as soon as there is one: a
 * leader's first steps are when most stale reads happen.
 */

import {
  type Call,
  type Connection,
  clientTimeout,
  type Outcome,
} from '#packages/core/client/connection';
import type { SimTimeline } from '../../../sim/timeline.ts';
import { perform } from '../../kv/requests.ts';
import { Inapplicable, Mistake, NotServed } from '../../mistakes.ts';
import { type Client, isRefusal } from '../../system.ts';
import { refusedByNode } from '../commands.ts';

export interface ClientParts {
  readonly timeline: SimTimeline;
  readonly maxValueSize: number | undefined;
  /** Without a new leader, the pause after every candidate has refused. */
  readonly retryPauseMs: number;
  /** After this long without a response, most further requests avoid a node. */
  readonly overdueMs: number;
  /** Its requests end with an error once it is closed. */
  open(node: string): Client;
  /** The running nodes that may serve a request that another has refused. */
  readonly servers: () => readonly string[];
  readonly isUp: (node: string) => boolean;
  /** Whether the final checks need each node's own response. */
  readonly isCalm: () => boolean;
  onMistake(problem: string): void;
}

/** What all clients have learnt since the last election. */
interface Term {
  /**
   * By node and operation. The next request skips that node, which saves a round trip. Later ones
   * do not, because a follower may forward requests once it knows its leader.
   */
  readonly refusals: Map<string, string>;
  readonly retries: (() => void)[];
}

/**
 * These go even to a node with an overdue request. If all did, an isolated leader would hold every
 * client, and its successor would commit nothing.
 */
const insistentOneIn = 3;

export class LoopClients {
  readonly #parts: ClientParts;
  #term: Term = { refusals: new Map(), retries: [] };
  readonly #pending = new Set<Request>();
  /** By node: the time of its first request since its last response or election. */
  readonly #silentSinceNs = new Map<string, number>();
  #opened = 0;
  #requests = 0;

  constructor(parts: ClientParts) {
    this.#parts = parts;
  }

  onNewLeader(node: string): void {
    const { retries } = this.#term;
    this.#silentSinceNs.delete(node);
    this.#term = { refusals: new Map(), retries: [] };
    for (const retry of retries) retry();
  }

  abandonAll(): void {
    for (const request of this.#pending) request.abandon(clientTimeout);
  }

  connect(home: string): Connection {
    const [turn, clients] = [this.#opened++, new Map<string, Client>()];
    const term = (): Term => this.#term;
    const silentSinceNs = this.#silentSinceNs;
    let pending: Request | undefined;
    return {
      call: (call, timeoutMs) =>
        new Promise((resolve) => {
          const settle = (outcome: Outcome): void => {
            this.#pending.delete(request);
            resolve(outcome);
          };
          const isInsistent = ++this.#requests % insistentOneIn === 0;
          const avoids = (node: string): boolean => !isInsistent && this.#isOverdue(node);
          const own = { home, turn, clients, call, settle, term, avoids, silentSinceNs };
          const request = new Request(this.#parts, own);
          pending = request;
          this.#pending.add(request);
          request.start(timeoutMs);
        }),
      close() {
        pending?.abandon('the connection was closed');
        for (const client of clients.values()) void client.close?.();
        clients.clear();
      },
    };
  }

  #isOverdue(node: string): boolean {
    const { timeline, overdueMs, isCalm } = this.#parts;
    const sinceNs = this.#silentSinceNs.get(node) ?? Infinity;
    return !isCalm() && timeline.nowNs() - sinceNs > overdueMs * 1e6;
  }
}

interface RequestParts {
  readonly home: string;
  /** Spreads the clients over the leaders, deposed ones included. */
  readonly turn: number;
  readonly clients: Map<string, Client>;
  readonly call: Call;
  settle(outcome: Outcome): void;
  readonly term: () => Term;
  readonly silentSinceNs: Map<string, number>;
  avoids(node: string): boolean;
}

class Request {
  readonly #parts: ClientParts;
  readonly #own: RequestParts;
  /** The node that has the request, if any. */
  #at: string | undefined;
  /** Since the last pause. */
  #tried: string[] = [];
  #refusal = '';
  #homeRefusal: string | undefined;
  #timeout: { cancel(): void } | undefined;
  #isOver = false;

  constructor(parts: ClientParts, own: RequestParts) {
    this.#parts = parts;
    this.#own = own;
  }

  start(timeoutMs: number): void {
    const { timeline } = this.#parts;
    const expire = (): void => this.abandon(clientTimeout);
    this.#timeout = timeline.at(timeline.nowNs() + timeoutMs * 1e6, expire);
    this.#sendHome();
  }

  abandon(error: string): void {
    if (this.#at === undefined) return this.#end({ kind: 'fail', error: this.#refusal });
    const { clients } = this.#own;
    const client = clients.get(this.#at);
    clients.delete(this.#at);
    this.#end({ kind: 'unknown', error });
    void client?.close?.();
  }

  #sendHome(): void {
    const { isUp, isCalm, servers } = this.#parts;
    const { home, call, term } = this.#own;
    const known = term().refusals.get(`${home} ${call.f}`);
    term().refusals.delete(`${home} ${call.f}`);
    if (!isUp(home)) this.#onRefused(home, `${home} is down`);
    else if (known === undefined || isCalm() || servers().includes(home)) this.#send(home);
    else this.#onRefused(home, known);
  }

  #send(node: string): void {
    const { clients, call, silentSinceNs } = this.#own;
    const client = clients.get(node) ?? this.#parts.open(node);
    clients.set(node, client);
    this.#at = node;
    if (!silentSinceNs.has(node)) silentSinceNs.set(node, this.#parts.timeline.nowNs());
    Promise.try(perform, client, call, this.#parts.maxValueSize).then(
      (result) => {
        silentSinceNs.delete(node);
        this.#end({ kind: 'ok', result });
      },
      (error: Error) => this.#onError(node, error),
    );
  }

  #onError(node: string, error: Error): void {
    const { call, term } = this.#own;
    if (this.#isOver) return;
    this.#own.silentSinceNs.delete(node);
    if (isRefusal(error)) {
      if (error.message === refusedByNode) term().refusals.set(`${node} ${call.f}`, error.message);
      return this.#onRefused(node, error.message, error.node);
    }
    if (error instanceof Mistake || error instanceof NotServed)
      this.#parts.onMistake(`in ${call.f}: ${error.message}`);
    if (error instanceof Inapplicable) this.#end({ kind: 'fail', error: error.message });
    else this.abandon(error.message);
  }

  #onRefused(node: string, refusal: string, hint?: string): void {
    const { timeline, servers, isUp, isCalm, retryPauseMs } = this.#parts;
    [this.#at, this.#refusal] = [undefined, refusal];
    if (node === this.#own.home) this.#homeRefusal = refusal;
    this.#tried.push(node);
    // A node may serve before it reports that it leads.
    const hinted = hint !== undefined && isCalm() && isUp(hint) ? [hint] : [];
    if (this.#sendToAnother(servers()) || this.#sendToAnother(hinted)) return;
    const waited = this.#tried;
    const retry = (): void => {
      if (this.#isOver || this.#tried !== waited) return;
      this.#tried = [];
      if (!this.#sendToAnother(servers())) this.#sendHome();
    };
    this.#own.term().retries.push(retry);
    timeline.at(timeline.nowNs() + retryPauseMs * 1e6, retry);
  }

  #sendToAnother(candidates: readonly string[]): boolean {
    const left = candidates.filter((one) => !this.#tried.includes(one) && !this.#own.avoids(one));
    const node = left[this.#own.turn % left.length];
    if (node !== undefined) this.#send(node);
    return node !== undefined;
  }

  #end(outcome: Outcome): void {
    if (this.#isOver) return;
    const [node, refusal] = [this.#at, this.#homeRefusal];
    const isRedirected = node !== undefined && node !== this.#own.home;
    this.#isOver = true;
    this.#at = undefined;
    this.#timeout?.cancel();
    this.#own.settle(isRedirected ? { ...outcome, node, ...(refusal && { refusal }) } : outcome);
  }
}
