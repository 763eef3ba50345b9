/**
 * Runs a program's own clients behind the workload's connections, in the step loop and the precise
 * simulator. When an operation times out, its client keeps trying, and an idle or a new client
 * serves the next operation.
 *
 * The program implements these clients itself, with their retries and sessions. A `Caller` drives
 * each of them.
 */

import {
  type Connection,
  clientTimeout,
  type Outcome,
  type Call as WorkloadCall,
} from '#packages/core/client/connection';
import { draw, mix, type Spread } from '../../../sim/mix.ts';
import type { NodeEnd } from '../../../sim/process.ts';
import type { SimTimeline } from '../../../sim/timeline.ts';
import type { ClientNetwork } from '../../../system-kind/step-loop.ts';
import type { OpenCall, RunningSystem } from '../../../system-kind/system.ts';
import { perform } from '../../kv/requests.ts';
import { Inapplicable } from '../../mistakes.ts';
import type { Options } from '../../system.ts';
import { clientOver } from '../client.ts';
import { contractVersion, type Effect } from '../contract.ts';
import type { Exchange } from '../exchange.ts';
import type { ProgramOutput } from '../output.ts';
import { summaryOf } from '../panic.ts';
import type { Payload } from '../payload.ts';
import type { SteppedSystem } from '../system.ts';
import { type Call, Caller, type CallerParts } from './caller.ts';
import type { Server } from './connection.ts';
import { clientName } from './contract.ts';
import { failureOf } from './outcome.ts';
import type { ClientEvent } from './trail.ts';

export interface PoolParts {
  readonly stepped: SteppedSystem;
  readonly network: ClientNetwork;
  readonly options: Options;
  readonly seed: number;
  readonly timeline: SimTimeline;
  readonly latencyMs: Spread;
  readonly servers: readonly Server[];
  readonly output: ProgramOutput;
  /** Returns the exchange for a client that is starting. */
  attach(client: string): Exchange;
  detach(client: string): void;
  nextId(): number;
  note(event: ClientEvent): void;
  onEnd(end: NodeEnd): void;
  onMistake(problem: string): void;
}

/**
 * The limit for clients whose operation the workload has abandoned. Beyond it, the newest ones are
 * crashed. The oldest are kept, because they may be stuck.
 */
const abandonedMax = 8;

/** Ends an operation whose request has not succeeded, so that it makes no further request. */
class Failure extends Error {
  readonly outcome: Outcome;

  constructor(outcome: Outcome) {
    super();
    this.outcome = outcome;
  }
}

/** A connection of the workload, which owns at most one client at a time. */
interface Owner {
  readonly home: string;
  /**
   * Ends the connection's latest operation with an unknown outcome, unless it has already ended.
   */
  abandon: ((error: string) => void) | undefined;
}

/**
 * One operation of the workload. It makes several calls if the harness emulates it with simpler
 * operations.
 */
interface Operation {
  readonly owner: Owner;
  readonly calls: Call[];
  /** The node from which the operation's client last received a message. */
  server: string;
}

export class ClientPool {
  /** The number of client names that have been used. */
  started = 0;
  readonly #parts: PoolParts;
  readonly #shared: CallerParts;
  readonly #callers = new Map<string, Caller>();
  readonly #callerByOwner = new Map<Owner, Caller>();
  readonly #scheduledWakesNs = new Set<number>();
  #messages = 0;

  constructor(parts: PoolParts) {
    const { stepped, network, servers, timeline, latencyMs, seed, options } = parts;
    const { heartbeatMs: tickMs, electionTimeoutMs } = stepped.settings(options).timing;
    this.#parts = parts;
    this.#shared = {
      network,
      servers,
      tickMs,
      electionTimeoutMs,
      nowNs: () => timeline.nowNs(),
      arrivalNs: () =>
        timeline.nowNs() + Math.ceil(1 + 1e6 * draw(latencyMs, mix(seed, ++this.#messages))),
      wakeAt: (ns) => this.#wakeAt(Math.max(Math.ceil(ns), timeline.nowNs())),
      note: (event) => parts.note(event),
      report: (effect) => this.#report(effect),
    };
  }

  /** Adds a client that is already running in the program, or is about to be started. */
  add(name: string): Caller {
    const caller = new Caller(name, this.#parts.attach(name), this.#shared);
    this.#callers.set(name, caller);
    this.#shared.wakeAt(0);
    return caller;
  }

  /** Sends a node's message to a client. */
  reply(node: string, client: string, body: Payload): void {
    this.#callers.get(client)?.send(node, true, body);
  }

  /** The functions of a running system that the pool replaces. */
  get session(): Required<Pick<RunningSystem, 'connect' | 'openCalls'>> {
    return { connect: (node) => this.#connect(node), openCalls: () => this.#openCalls() };
  }

  #openCalls(): OpenCall[] {
    return this.#abandoned.flatMap(({ name: client, call, switches }) => {
      if (call === undefined) return [];
      return {
        client,
        f: call.request.f,
        key: String(call.request['key']),
        sinceNs: call.sinceNs,
        switches,
      };
    });
  }

  /**
   * Opens a connection for the workload. The history names the node `home`, unless another node has
   * served the operation.
   */
  #connect(home: string): Connection {
    const owner: Owner = { home, abandon: undefined };
    return {
      call: (call, timeoutMs) => this.#call(owner, call, timeoutMs),
      close: () => {
        owner.abandon?.('the connection was closed');
        this.#callerByOwner.delete(owner);
      },
    };
  }

  #call(owner: Owner, call: WorkloadCall, timeoutMs: number): Promise<Outcome> {
    const { timeline, stepped } = this.#parts;
    const { promise, resolve } = Promise.withResolvers<Outcome>();
    const operation: Operation = { owner, calls: [], server: owner.home };
    const end = (outcome: Outcome): void => {
      const { calls, server } = operation;
      timeout.cancel();
      for (const one of calls) one.onReturn = undefined;
      resolve(server === owner.home ? outcome : { ...outcome, node: server });
    };
    const abandon = (error: string): void => end({ kind: 'unknown', error });
    const timeout = timeline.at(timeline.nowNs() + timeoutMs * 1e6, () => abandon(clientTimeout));
    const request = (command: object) => this.#request(command, operation);
    const client = clientOver({ request, close() {} }, stepped.declared.operations);
    owner.abandon = abandon;
    Promise.try(perform, client, call, stepped.system.maxValueSize).then(
      (result) => end({ kind: 'ok', result }),
      (error: Error) => end(this.#outcomeOf(call.f, error)),
    );
    return promise;
  }

  get #abandoned(): Caller[] {
    return [...this.#callers.values()].filter(({ call }) => call && !call.onReturn);
  }

  #request(command: object, operation: Operation): Promise<unknown> {
    const { timeline } = this.#parts;
    const caller = this.#callerOf(operation.owner);
    const request = { id: this.#parts.nextId(), client: Number(caller.name.slice(1)), ...command };
    return new Promise((resolve, reject) => {
      const call: Call = {
        request: request as Call['request'],
        sinceNs: timeline.nowNs(),
        onReturn(effect, server) {
          timeline.touch();
          operation.server = server ?? operation.server;
          if (effect.type === 'respond') resolve(effect.value ?? null);
          else reject(new Failure(failureOf(effect)));
        },
      };
      operation.calls.push(call);
      caller.begin(call);
    });
  }

  #outcomeOf(f: string, error: Error): Outcome {
    if (error instanceof Failure) return error.outcome;
    if (error instanceof Inapplicable) return { kind: 'fail', error: error.message };
    this.#parts.onMistake(`in ${f}: ${error.message}`);
    return { kind: 'unknown', error: error.message };
  }

  /**
   * Returns the client for a connection's next request. A connection keeps its client if possible,
   * because that client may guarantee the order of its session.
   */
  #callerOf(owner: Owner): Caller {
    const own = this.#callerByOwner.get(owner);
    if (own && own.call === undefined) return own;
    const taken = new Set(this.#callerByOwner.values());
    const idle = this.#callers.values().find((one) => !one.call && !taken.has(one));
    const caller = idle ?? this.#start();
    this.#callerByOwner.set(owner, caller);
    return caller;
  }

  #start(): Caller {
    const { stepped, servers, options, seed } = this.#parts;
    for (const { name } of this.#abandoned.slice(abandonedMax)) this.#crash(name);
    const node = clientName(++this.started);
    this.#parts.note({ kind: 'started', client: node });
    const caller = this.add(node);
    caller.submit({
      type: 'start',
      node,
      now: caller.lastNow,
      version: contractVersion,
      nodes: servers.map(({ name }) => name),
      records: [],
      options: stepped.settings(options).options as object,
      seed: mix(seed, -this.started) >>> 1,
      timers: true,
      client: true,
      network: this.#parts.network,
    });
    return caller;
  }

  #crash(client: string): void {
    this.#parts.note({ kind: 'crashed', client });
    this.#callers.delete(client);
    this.#parts.detach(client);
  }

  #report({ type, node, text }: Extract<Effect, { type: 'log' | 'panic' }>): void {
    const { output, timeline } = this.#parts;
    output.log({ node, text });
    if (type === 'log') return;
    this.#callers.delete(node);
    const end = { timeNs: timeline.nowNs(), node, error: summaryOf(text) };
    this.#parts.onEnd({ ...end, cause: 'system', isForGood: false });
  }

  #wakeAt(ns: number): void {
    if (this.#scheduledWakesNs.has(ns)) return;
    this.#scheduledWakesNs.add(ns);
    const fire = (): void => {
      this.#scheduledWakesNs.delete(ns);
      for (const caller of this.#callers.values()) caller.advance();
    };
    this.#parts.timeline.push(ns, { fire });
  }
}
