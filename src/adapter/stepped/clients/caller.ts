/**
 * Drives one client that the tested program implements itself, outside an episode. It passes the
 * workload's request, the nodes' replies and the due timers to the client as inputs, and performs
 * the client's effects. It submits nothing further until the program has responded to the last
 * inputs.
 */

import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import { commonStartMs } from '../clock.ts';
import type { Effect, Input, Request } from '../contract.ts';
import type { Exchange, Receiver } from '../exchange.ts';
import type { Payload } from '../payload.ts';
import { NodeTimer, type Timing } from '../timer.ts';
import { Connection, type Server } from './connection.ts';
import { isReturn, type Return } from './contract.ts';
import { returnText } from './outcome.ts';
import type { ClientEvent } from './trail.ts';

export interface CallerParts extends Timing {
  readonly network: ClientNetwork;
  readonly servers: readonly Server[];
  nowNs(): number;
  /** Returns when a message that is sent now arrives. */
  arrivalNs(): number;
  /** Arranges for `advance` to be called at that time, or sooner. */
  wakeAt(ns: number): void;
  note(event: ClientEvent): void;
  /** Called with a client's log lines and with its panic. */
  report(effect: Extract<Effect, { type: 'log' | 'panic' }>): void;
}

export interface Call {
  readonly request: Request;
  readonly sinceNs: number;
  /**
   * Called with the client's result, and with the node that sent it the last message. It is
   * undefined once the workload has stopped waiting.
   */
  onReturn: ((effect: Return, server: string | undefined) => void) | undefined;
}

/** An `rpc` network reports a silent node after this many election timeouts. */
const rpcSilenceTimeouts = 2;

export class Caller implements Receiver {
  readonly name: string;
  readonly connections: ReadonlyMap<string, Connection>;
  call: Call | undefined;
  /** How often the client has sent a message to another node than its previous one. */
  switches = 0;
  #target: string | undefined;
  /** The skew of the client's clock. The timer follows that clock. */
  skewMs = 0;
  readonly timer: NodeTimer;
  lastNow: number;
  readonly #parts: CallerParts;
  readonly #exchange: Exchange;
  #unsubmittedRequest: Request | undefined;
  #server: string | undefined;
  #received: Effect[] = [];
  /** Whether the program has yet to respond to this client's inputs. */
  #isStepping = false;

  constructor(name: string, exchange: Exchange, parts: CallerParts) {
    this.name = name;
    this.connections = new Map(parts.servers.map((one) => [one.name, new Connection(one)]));
    this.#parts = parts;
    this.#exchange = exchange;
    this.lastNow = this.#now;
    this.timer = new NodeTimer(name, parts);
    this.timer.nextTickMs = this.lastNow + parts.tickMs;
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
    [this.call, this.#unsubmittedRequest, this.#server] = [call, call.request, undefined];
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

  /** Performs the client's effects, delivers its requests, and submits the inputs that are due. */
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
    if (this.#isStepping || this.#reportBrokenConnection()) return;
    this.#submitDue();
    const dueMs = Math.ceil(this.timer.dueMs);
    parts.wakeAt(1 + (dueMs - commonStartMs - this.skewMs) * 1e6);
  }

  /**
   * Tells the client of one broken connection, and returns whether it did. The input comes without
   * ticks or timers, and has the client's previous time. Otherwise a timer could send a request
   * first, which the client would then consider failed although its new connection delivers it.
   */
  #reportBrokenConnection(): boolean {
    const { network, electionTimeoutMs } = this.#parts;
    const [nowNs, patienceNs] = [this.#parts.nowNs(), rpcSilenceTimeouts * electionTimeoutMs * 1e6];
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
    const [node, now] = [this.name, this.#now];
    this.timer.fire(now, now, this);
    for (const [from, connection] of this.connections) {
      for (const body of connection.take('replies', this.#parts.nowNs())) {
        this.#server = from;
        this.#arrived(from, true, body);
        this.submit({ type: 'message', node, now, from, body });
      }
    }
    if (this.#unsubmittedRequest)
      this.submit({ type: 'request', node, now, body: this.#unsubmittedRequest });
    this.#unsubmittedRequest = undefined;
  }

  #arrived(node: string, isReply: boolean, body: Payload): void {
    const packet = { client: this.name, node, isReply, body };
    this.#parts.note({ kind: 'arrived', arrival: 'ordinary', ...packet });
  }

  #perform(effect: Effect): void {
    const { call } = this;
    if (effect.type === 'send') this.send(effect.to, false, effect.body);
    else if (effect.type === 'timer') this.timer.set(effect.at);
    else if (effect.type === 'log' || effect.type === 'panic') this.#parts.report(effect);
    else if (isReturn(effect) && effect.id === call?.request.id) {
      this.call = undefined;
      this.#parts.note({ kind: 'returned', client: this.name, text: returnText(effect) });
      call.onReturn?.(effect, this.#server);
    }
  }
}
