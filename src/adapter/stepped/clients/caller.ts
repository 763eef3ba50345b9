/** One of a program's own clients in the step loop or the precise simulator. */

import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import { commonStartMs, missedTimeoutsMax } from '../clock.ts';
import type { Effect, Input, Request } from '../contract.ts';
import type { Exchange, Receiver } from '../exchange.ts';
import type { Payload } from '../payload.ts';
import { Connection, type Server } from './connection.ts';
import { isReturn, type Return } from './contract.ts';
import { returnText } from './outcome.ts';
import type { ClientEvent } from './trail.ts';

export interface CallerParts {
  readonly network: ClientNetwork;
  readonly servers: readonly Server[];
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
  nowNs(): number;
  /** Returns when a message that is sent now arrives. */
  arrivalNs(): number;
  /** Has `advance` called at that time, or sooner. */
  wakeAt(ns: number): void;
  note(event: ClientEvent): void;
  /** Gets a line of a client's log, or its panic. */
  report(effect: Extract<Effect, { type: 'log' | 'panic' }>): void;
}

export interface Call {
  readonly request: Request;
  readonly sinceNs: number;
  /** Undefined once the workload has stopped waiting. `server` has sent the last message. */
  onReturn: ((effect: Return, server: string | undefined) => void) | undefined;
}

/** A network of calls reports a silent node after this many election timeouts. */
const patience = 2;

export class Caller implements Receiver {
  readonly name: string;
  readonly connections: ReadonlyMap<string, Connection>;
  call: Call | undefined;
  /** See `OpenCall`. */
  switches = 0;
  #target: string | undefined;
  /** These three are on its own clock. */
  skewMs = 0;
  nextTickMs: number;
  timerMs = Infinity;
  lastNow: number;
  readonly #parts: CallerParts;
  readonly #exchange: Exchange;
  #unsent: Request | undefined;
  #server: string | undefined;
  #received: Effect[] = [];
  /** Whether the program has yet to respond to its inputs. */
  #isStepping = false;

  constructor(name: string, exchange: Exchange, parts: CallerParts) {
    this.name = name;
    this.connections = new Map(parts.servers.map((one) => [one.name, new Connection(one)]));
    this.#parts = parts;
    this.#exchange = exchange;
    this.lastNow = this.#now;
    this.nextTickMs = this.lastNow + parts.tickMs;
    exchange.attach(name, this);
  }

  get #now(): number {
    return Math.floor(commonStartMs + this.#parts.nowNs() / 1e6 + this.skewMs);
  }

  submit(input: Input): void {
    this.#isStepping = true;
    this.lastNow = input.now;
    this.#exchange.submit(input);
  }

  begin(call: Call): void {
    [this.call, this.#unsent, this.#server] = [call, call.request, undefined];
    this.#parts.note({ kind: 'requested', client: this.name, request: call.request });
    this.#parts.wakeAt(0);
  }

  receive(effect: Effect): void {
    this.#received.push(effect);
  }

  wake(): void {
    if (!this.#isStepping || this.#exchange.queued.some(({ node }) => node === this.name)) return;
    this.#isStepping = false;
    this.#parts.wakeAt(0);
  }

  send(node: string, isReply: boolean, body: Payload): void {
    if (!isReply && node !== this.#target) {
      this.#target = node;
      this.switches += 1;
    }
    const dueNs = this.#parts.arrivalNs();
    this.connections.get(node)?.send(isReply ? 'replies' : 'requests', body, dueNs);
    this.#parts.note({ kind: 'sent', client: this.name, node, isReply, body });
    this.#parts.wakeAt(dueNs);
  }

  /** Performs its effects, delivers its requests, and submits the inputs that are due. */
  advance(): void {
    const parts = this.#parts;
    const nowNs = parts.nowNs();
    if (!this.#isStepping) for (const effect of this.#received.splice(0)) this.#perform(effect);
    for (const [node, connection] of this.connections) {
      for (const body of connection.take('requests', nowNs)) {
        this.#arrived(node, false, body);
        connection.server.receive(this.name, body);
      }
      for (const { dueNs } of [...connection.requests, ...connection.replies])
        if (dueNs > nowNs) parts.wakeAt(dueNs);
    }
    if (this.#isStepping || this.#disconnects()) return;
    this.#submitDue();
    const dueMs = Math.ceil(Math.min(this.nextTickMs, this.timerMs));
    parts.wakeAt(1 + (dueMs - commonStartMs - this.skewMs) * 1e6);
  }

  /** The input comes alone and at the client's last time, for the same reason as in an episode. */
  #disconnects(): boolean {
    const { network, electionTimeoutMs } = this.#parts;
    const [nowNs, patienceNs] = [this.#parts.nowNs(), patience * electionTimeoutMs * 1e6];
    for (const [from, connection] of this.connections) {
      if (!connection.isBroken(network, nowNs, patienceNs)) continue;
      connection.close();
      if (network === 'datagram') continue;
      this.#parts.note({ kind: 'disconnected', client: this.name, node: from });
      this.submit({ type: 'disconnected', node: this.name, now: this.lastNow, from });
      return true;
    }
    return false;
  }

  #submitDue(): void {
    const { tickMs, electionTimeoutMs } = this.#parts;
    const [node, now] = [this.name, this.#now];
    const due = Math.floor((now - this.nextTickMs) / tickMs) + 1;
    const most = Math.ceil((missedTimeoutsMax * electionTimeoutMs) / tickMs);
    this.nextTickMs += due * tickMs;
    for (let left = Math.min(due, most); left > 0; left -= 1)
      this.submit({ type: 'tick', node, now });
    if (now >= this.timerMs) {
      this.timerMs = Infinity;
      this.submit({ type: 'wake', node, now });
    }
    for (const [from, connection] of this.connections) {
      for (const body of connection.take('replies', this.#parts.nowNs())) {
        this.#server = from;
        this.#arrived(from, true, body);
        this.submit({ type: 'message', node, now, from, body });
      }
    }
    if (this.#unsent) this.submit({ type: 'request', node, now, body: this.#unsent });
    this.#unsent = undefined;
  }

  #arrived(node: string, isReply: boolean, body: Payload): void {
    const letter = { client: this.name, node, isReply, body };
    this.#parts.note({ kind: 'arrived', arrival: 'ordinary', ...letter });
  }

  #perform(effect: Effect): void {
    const { call } = this;
    if (effect.type === 'send') this.send(effect.to, false, effect.body);
    else if (effect.type === 'timer') this.timerMs = Math.ceil(effect.at);
    else if (effect.type === 'log' || effect.type === 'panic') this.#parts.report(effect);
    else if (isReturn(effect) && effect.id === call?.request.id) {
      this.call = undefined;
      this.#parts.note({ kind: 'returned', client: this.name, text: returnText(effect) });
      call.onReturn?.(effect, this.#server);
    }
  }
}
