/**
 * Simulated connections for the real client library (src/builtin/node/session-client.ts). Each is
 * dialled on demand and carries one request at a time. As over TCP, a refused connection yields
 * `not-sent`, and a reset or timeout after sending yields `no-answer`.
 */

import type { CutStyle, Node } from '#nemesis/world/world';
import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import { draw, mix, type Spread } from '../../sim/mix.ts';
import type { Due } from '../../sim/queue.ts';
import { Deadline, type SimTimeline } from '../../sim/timeline.ts';
import type { TraceHash } from '../../sim/trace-hash.ts';
import type { Answer, Transport } from '../node/line.ts';

export interface Server {
  readonly id: Node;
  readonly isListening: boolean;
  nextRequest(): number;
  client(request: number, body: ClientRequest): void;
}

export interface ClientPortParts {
  readonly seed: number;
  readonly timeline: SimTimeline;
  readonly latencyMs: Spread;
  readonly hash: TraceHash | undefined;
}

/** All client connections to one node, and their partition state. */
export class ClientPort {
  readonly node: Server;
  /** Those that a program's own clients have sent to the node. They bypass its lines. */
  messages = 0;
  readonly #parts: ClientPortParts;
  readonly #lines = new Set<SimLine>();
  /** Pending requests, by the node's request id. */
  readonly #pending = new Map<number, { readonly line: SimLine; readonly connection: number }>();
  #cut: CutStyle | undefined;
  #opened = 0;

  constructor(node: Server, parts: ClientPortParts) {
    this.node = node;
    this.#parts = parts;
  }

  /** What its clients have done so far, as evidence for a fault. */
  get reading(): Readonly<Record<string, number>> {
    const sent = this.messages > 0 && { 'messages sent': this.messages };
    return { 'connection attempts': this.#opened, ...sent };
  }

  get cut(): CutStyle | undefined {
    return this.#cut;
  }

  /** The number of requests that the node has not responded to, including abandoned ones. */
  get owed(): number {
    return this.#pending.size;
  }

  open(): Transport {
    this.#opened += 1;
    const line = new SimLine(this, this.#parts, mix(this.#parts.seed, this.#opened));
    this.#lines.add(line);
    return line;
  }

  forget(line: SimLine): void {
    this.#lines.delete(line);
  }

  setCut(cut: CutStyle | undefined): void {
    const before = this.#cut;
    if (cut === before) return;
    this.#cut = cut;
    for (const line of this.#lines) {
      if (cut === 'refuse' || before === 'drop') line.breakOff('connection closed');
      else if (before === 'hold' && cut === undefined) line.release();
    }
  }

  /** A request has reached the node. */
  arrive(line: SimLine, connection: number, body: ClientRequest): void {
    const { hash, timeline } = this.#parts;
    hash?.number(timeline.nowNs());
    hash?.json(body);
    const request = this.node.nextRequest();
    this.#pending.set(request, { line, connection });
    this.node.client(request, body);
  }

  /** Delivers the node's response. Returns false if the request is not pending. */
  reply(request: number, response: ClientResponse): boolean {
    const pending = this.#pending.get(request);
    if (pending === undefined) return false;
    this.#pending.delete(request);
    pending.line.respond(pending.connection, response);
    return true;
  }

  /** The node's process is gone. */
  gone(): void {
    this.#pending.clear();
    for (const line of this.#lines) line.breakOff('connection closed');
  }
}

interface Waiting {
  readonly body: ClientRequest;
  readonly settle: (reply: Answer) => void;
  readonly timeoutMs: number;
  sent: boolean;
}

/** A scheduled delivery on a connection. */
class Delivery implements Due {
  readonly #line: SimLine;
  readonly #connection: number;
  readonly #act: () => void;

  constructor(line: SimLine, connection: number, act: () => void) {
    this.#line = line;
    this.#connection = connection;
    this.#act = act;
  }

  fire(): void {
    this.#line.arrived(this.#connection, this.#act);
  }
}

class SimLine implements Transport {
  readonly #port: ClientPort;
  readonly #parts: ClientPortParts;
  readonly #key: number;
  #connection = 0;
  #state: 'none' | 'dialling' | 'connected' = 'none';
  #sequence = 0;
  #waiting: Waiting | undefined;
  /** Deliveries buffered by a `hold` partition. */
  #held: (() => void)[] = [];
  #lastArrivalNs = 0;
  #closed = false;
  readonly #deadline: Deadline;

  constructor(port: ClientPort, parts: ClientPortParts, key: number) {
    this.#port = port;
    this.#parts = parts;
    this.#key = key;
    // A timed-out request may still be in flight on this connection, so the next one uses a new
    // connection.
    this.#deadline = new Deadline(parts.timeline, () => this.#timeOut());
  }

  ask(body: ClientRequest, timeoutMs: number, settle: (reply: Answer) => void): void {
    if (this.#closed) return settle({ kind: 'not-sent', error: 'the connection was closed' });
    this.#deadline.set(this.#parts.timeline.nowNs() + timeoutMs * 1e6);
    this.#waiting = { body, settle, timeoutMs, sent: false };
    if (this.#state === 'connected') this.#transmit();
    else if (this.#state === 'none') this.#dial();
  }

  close(): void {
    this.#closed = true;
    this.#disconnect('the connection was closed');
    this.#port.forget(this);
  }

  /** The node or the network reset the connection. */
  breakOff(why: string): void {
    if (this.#state !== 'none') this.#disconnect(`${this.#port.node.id}: ${why}`);
  }

  release(): void {
    for (const act of this.#held.splice(0)) this.#travel(act);
  }

  respond(connection: number, response: ClientResponse): void {
    if (connection !== this.#connection) return;
    this.#travel(() => this.#settle({ kind: 'answered', response }));
  }

  /** Completes a delivery, unless the connection is stale or partitioned. */
  arrived(connection: number, act: () => void): void {
    if (connection !== this.#connection) return;
    const { cut } = this.#port;
    if (cut === 'hold') this.#held.push(act);
    else if (cut !== 'drop') act();
  }

  #dial(): void {
    this.#state = 'dialling';
    this.#connection += 1;
    this.#travel(() => {
      if (!this.#port.node.isListening || this.#port.cut === 'refuse') {
        return this.#disconnect(`${this.#port.node.id}: connection refused`);
      }
      this.#state = 'connected';
      this.#transmit();
    });
  }

  #transmit(): void {
    const { waiting } = { waiting: this.#waiting };
    if (waiting === undefined) return;
    waiting.sent = true;
    const connection = this.#connection;
    const { body } = waiting;
    this.#travel(() => this.#port.arrive(this, connection, body));
  }

  /** Schedules a FIFO delivery after the one-way latency. */
  #travel(act: () => void): void {
    const { timeline, latencyMs } = this.#parts;
    this.#sequence += 1;
    const ms = draw(latencyMs, mix(this.#key ^ timeline.course, this.#sequence));
    this.#lastArrivalNs = Math.max(this.#lastArrivalNs, timeline.nowNs() + Math.round(ms * 1e6));
    timeline.push(this.#lastArrivalNs, new Delivery(this, this.#connection, act));
  }

  #timeOut(): void {
    const ms = Math.round(this.#waiting?.timeoutMs ?? 0);
    this.#disconnect(`no response from ${this.#port.node.id} within ${ms} ms`);
  }

  #disconnect(error: string): void {
    this.#state = 'none';
    this.#connection += 1;
    this.#held = [];
    this.#settle({ kind: this.#waiting?.sent === true ? 'no-answer' : 'not-sent', error });
  }

  #settle(reply: Answer): void {
    const waiting = this.#waiting;
    if (waiting === undefined) return;
    this.#waiting = undefined;
    this.#deadline.clear();
    waiting.settle(reply);
  }
}

export const portOf = (ports: ReadonlyMap<Node, ClientPort>, node: Node): ClientPort => {
  const port = ports.get(node);
  if (port === undefined) throw new RangeError(`no such node: ${node}`);
  return port;
};
