/**
 * The workload's clients in the step loop, the scheduler that advances stepped nodes at fixed
 * intervals. Each connection belongs to one node, its home, to which a request goes first. After a
 * refusal it goes to a node that claims to lead, or to the next leader as soon as there is one,
 * because most stale reads happen in a leader's first steps.
 *
 * A request is sent again only after a definite refusal, so it takes effect at most once.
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
  /** The pause before a retry once every candidate node has refused. A new leader ends it early. */
  readonly retryPauseMs: number;
  /** After this long without a response, most further requests avoid a node. */
  readonly overdueMs: number;
  /** Opens a client for one node. Closing it ends its pending requests with an error. */
  open(node: string): Client;
  /** Returns the running nodes that may serve a request which another node has refused. */
  readonly servers: () => readonly string[];
  readonly isUp: (node: string) => boolean;
  /**
   * Returns whether the test is outside its phase of faults. The final checks need each node's own
   * response, so no node is skipped then.
   */
  readonly isFaultFree: () => boolean;
  onMistake(problem: string): void;
}

/** What all clients have learnt since the last election. */
interface Term {
  /**
   * The latest refusals, by node and operation. The next request for that operation skips the node,
   * which saves a round trip. Later requests try it again, because a follower may forward requests
   * once it knows its leader.
   */
  readonly refusals: Map<string, string>;
  readonly retries: (() => void)[];
}

/**
 * One in this many requests may go even to a node that is overdue with a response. If all did, an
 * isolated leader would tie up every client, and its successor would commit nothing.
 */
const ignoresOverdueOneIn = 3;

export class LoopClients {
  readonly #parts: ClientParts;
  #term: Term = { refusals: new Map(), retries: [] };
  readonly #pending = new Set<Request>();
  /**
   * For each node, the time of the first request that it got since it last responded or was
   * elected.
   */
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
    const [connectionNumber, clients] = [this.#opened++, new Map<string, Client>()];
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
          const ignoresOverdue = ++this.#requests % ignoresOverdueOneIn === 0;
          const avoids = (node: string): boolean => !ignoresOverdue && this.#isOverdue(node);
          const own = {
            home,
            connectionNumber,
            clients,
            call,
            settle,
            term,
            avoids,
            silentSinceNs,
          };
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
    const { timeline, overdueMs, isFaultFree } = this.#parts;
    const sinceNs = this.#silentSinceNs.get(node) ?? Infinity;
    return !isFaultFree() && timeline.nowNs() - sinceNs > overdueMs * 1e6;
  }
}

interface RequestParts {
  readonly home: string;
  /**
   * The connection's number, which spreads the clients over the leaders, including deposed ones.
   */
  readonly connectionNumber: number;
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
  /** The node that currently has the request, if any. */
  #currentNode: string | undefined;
  /** The nodes that have refused the request since the last pause. */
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
    if (this.#currentNode === undefined) return this.#end({ kind: 'fail', error: this.#refusal });
    const { clients } = this.#own;
    const client = clients.get(this.#currentNode);
    clients.delete(this.#currentNode);
    this.#end({ kind: 'unknown', error });
    void client?.close?.();
  }

  #sendHome(): void {
    const { isUp, isFaultFree, servers } = this.#parts;
    const { home, call, term } = this.#own;
    const earlierRefusal = term().refusals.get(`${home} ${call.f}`);
    term().refusals.delete(`${home} ${call.f}`);
    // During faults, a node that has just refused this operation is skipped once.
    if (!isUp(home)) this.#onRefused(home, `${home} is down`);
    else if (earlierRefusal === undefined || isFaultFree() || servers().includes(home))
      this.#send(home);
    else this.#onRefused(home, earlierRefusal);
  }

  #send(node: string): void {
    const { clients, call, silentSinceNs } = this.#own;
    const client = clients.get(node) ?? this.#parts.open(node);
    clients.set(node, client);
    this.#currentNode = node;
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
    const { timeline, servers, isUp, isFaultFree, retryPauseMs } = this.#parts;
    [this.#currentNode, this.#refusal] = [undefined, refusal];
    if (node === this.#own.home) this.#homeRefusal = refusal;
    this.#tried.push(node);
    // A refusal's hint is followed too, because a node may serve before it reports that it leads.
    const hinted = hint !== undefined && isFaultFree() && isUp(hint) ? [hint] : [];
    if (this.#sendToAnother(servers()) || this.#sendToAnother(hinted)) return;
    const triedBeforePause = this.#tried;
    const retry = (): void => {
      if (this.#isOver || this.#tried !== triedBeforePause) return;
      this.#tried = [];
      if (!this.#sendToAnother(servers())) this.#sendHome();
    };
    this.#own.term().retries.push(retry);
    timeline.at(timeline.nowNs() + retryPauseMs * 1e6, retry);
  }

  #sendToAnother(candidates: readonly string[]): boolean {
    const left = candidates.filter((one) => !this.#tried.includes(one) && !this.#own.avoids(one));
    const node = left[this.#own.connectionNumber % left.length];
    if (node !== undefined) this.#send(node);
    return node !== undefined;
  }

  #end(outcome: Outcome): void {
    if (this.#isOver) return;
    const [node, refusal] = [this.#currentNode, this.#homeRefusal];
    const isRedirected = node !== undefined && node !== this.#own.home;
    this.#isOver = true;
    this.#currentNode = undefined;
    this.#timeout?.cancel();
    this.#own.settle(isRedirected ? { ...outcome, node, ...(refusal && { refusal }) } : outcome);
  }
}
