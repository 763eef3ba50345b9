/**
 * A program's own clients in the step loop and the precise simulator. After an operation's timeout,
 * its client goes on trying, and an idle or a new one takes over.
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
  /** Returns the exchange of a client that starts. */
  attach(client: string): Exchange;
  detach(client: string): void;
  nextId(): number;
  note(event: ClientEvent): void;
  onEnd(end: NodeEnd): void;
  onMistake(problem: string): void;
}

/** With more clients that nobody waits for, the last one crashes. The first may be stuck. */
const abandonedMax = 8;

/** Ends the requests of an operation that has not succeeded. */
class Failure extends Error {
  readonly outcome: Outcome;

  constructor(outcome: Outcome) {
    super();
    this.outcome = outcome;
  }
}

/** A connection of the workload. */
interface Owner {
  readonly home: string;
  /** Ends its latest operation, unless that has ended. */
  abandon: ((error: string) => void) | undefined;
}

/** An emulated operation makes several calls. */
interface Operation {
  readonly owner: Owner;
  readonly calls: Call[];
  /** The node from which its client has heard last. */
  server: string;
}

export class ClientPool {
  /** How many names have been used. */
  started = 0;
  readonly #parts: PoolParts;
  readonly #shared: CallerParts;
  readonly #callers = new Map<string, Caller>();
  readonly #owned = new Map<Owner, Caller>();
  readonly #wakes = new Set<number>();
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

  /** Adds a client whose program is running, or is about to be started. */
  add(name: string): Caller {
    const caller = new Caller(name, this.#parts.attach(name), this.#shared);
    this.#callers.set(name, caller);
    this.#shared.wakeAt(0);
    return caller;
  }

  /** Takes a node's message to a client. */
  reply(node: string, client: string, body: Payload): void {
    this.#callers.get(client)?.send(node, true, body);
  }

  /** What it replaces in a running system. */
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

  /** `home` is the node that the history names, unless another one has served. */
  #connect(home: string): Connection {
    const owner: Owner = { home, abandon: undefined };
    return {
      call: (call, timeoutMs) => this.#call(owner, call, timeoutMs),
      close: () => {
        owner.abandon?.('the connection was closed');
        this.#owned.delete(owner);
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

  /** A process keeps its client, because that may guarantee the order of a session. */
  #callerOf(owner: Owner): Caller {
    const own = this.#owned.get(owner);
    if (own && own.call === undefined) return own;
    const taken = new Set(this.#owned.values());
    const idle = this.#callers.values().find((one) => !one.call && !taken.has(one));
    const caller = idle ?? this.#start();
    this.#owned.set(owner, caller);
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
    if (this.#wakes.has(ns)) return;
    this.#wakes.add(ns);
    const fire = (): void => {
      this.#wakes.delete(ns);
      for (const caller of this.#callers.values()) caller.advance();
    };
    this.#parts.timeline.push(ns, { fire });
  }
}
