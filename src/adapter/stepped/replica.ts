/**
 * A stepped node as a `Replica`, which the step loop runs, and in both worlds the driver, transport
 * and write-ahead log of the built-in algorithms. Its program responds later and in batches, so a
 * step only submits its input. The effects are returned by the tick that `wake` asks for.
 */

import type { ClientResponse } from '#packages/core/kv/command';
import type { RequestId, Status } from '../../builtin/consensus/algorithm.ts';
import type {
  PeerMessage,
  Replica,
  ReplicaEffect,
  ReplicaInput,
  ReplicaSetup,
} from '../../builtin/consensus/replica.ts';
import type { Goroutines } from '../../sim/options.ts';
import { isClientName } from './clients/contract.ts';
import { missedTimeoutsMax } from './clock.ts';
import { contractVersion, type Effect, type Request } from './contract.ts';
import type { EventEffect } from './events.ts';
import type { Exchange, Receiver } from './exchange.ts';
import type { StackCounts } from './go/stacks.ts';
import type { Payload } from './payload.ts';
import type { RoleReader } from './sent-roles.ts';
import type { StepDetector } from './step-detector.ts';

/** JSON omits the function, and a simulated link passes it on. */
type Envelope = Extract<PeerMessage, { kind: 'algorithm' }> & {
  readonly onArrival?: (() => void) | undefined;
};

export interface ReplicaParts {
  readonly exchange: Exchange;
  readonly detector?: StepDetector;
  /** Has the driver tick, unless the node is paused or down. */
  wake(): void;
  /** Whether the node may ask for a `wake` input. */
  readonly hasTimers: boolean;
  /**
   * Has `wake` called after this delay, for a driver whose own ticks are too coarse for a timer.
   */
  wakeAfter?(ms: number): void;
  /** Only for a glue that can stall its goroutines. `current` is undefined while it must not. */
  readonly stalls?: { current(): Goroutines | undefined; readonly fifo: boolean } | undefined;
  onStall?(site: string, ms: number): void;
  log(line: string): void;
  onEvent(event: EventEffect): void;
  /** Only for a node that reports no roles. */
  readonly roleIn?: RoleReader | undefined;
  /** Before the write is durable, because a crash may keep it all the same. */
  onReplace?(): void;
  onStacks?(stacks: StackCounts): void;
  /** Only for a program with its own clients: takes a message to one. */
  readonly reply?: ((client: string, body: Payload) => void) | undefined;
  /** The result is called whenever the message arrives. */
  onSend?(to: string, body: Payload): Envelope['onArrival'];
}

type Setup = Pick<ReplicaSetup, 'options' | 'durable' | 'random' | 'nowMs'> & {
  readonly config: Pick<ReplicaSetup['config'], 'self' | 'members' | 'timing'>;
};

/** A process that is already running, because an episode has started it. */
export interface Running extends Pick<Status, 'role' | 'term'> {
  readonly members: readonly string[] | undefined;
  /** On its clock. */
  readonly nextTickMs: number;
  readonly timerMs: number;
  /** Those that have not been performed yet. */
  readonly effects: readonly Effect[];
  /** The `synced` inputs that it has yet to get. */
  readonly owedSyncs: number;
}

type Output = Exclude<Effect, { type: 'write' | 'log' | 'panic' | 'stacks' | 'stall' | 'timer' }>;

/** Whether a peer or a client may rely on the effect. */
const isVisible = (effect: ReplicaEffect): boolean =>
  effect.kind === 'send' || (effect.kind === 'reply' && effect.response.kind === 'ok');

/** The crash of a node, which `step` throws for a `panic` effect. */
export class Panic extends Error {}

export class SteppedReplica implements Replica, Receiver {
  readonly #parts: ReplicaParts;
  readonly #node: string;
  readonly #tickMs: number;
  readonly #ticksMax: number;
  #nextTickMs: number;
  /** When the node wants a `wake` input, on its clock. */
  #timerMs = Infinity;
  #now: number;
  #status: Status;
  /** By `id`: each request with the driver's number for it. */
  readonly #pending = new Map<number, { readonly request: RequestId; readonly body: Request }>();
  #received: Effect[] = [];
  /** The outputs that follow a blocking write, until that is durable. */
  readonly #held: { readonly after: number; readonly output: Output }[] = [];
  readonly #asyncWrites: number[] = [];
  #lastWrite = 0;
  #lastBlockingWrite = 0;
  #durable = 0;
  /** The rates that the glue has. */
  #goroutines: Goroutines | null | undefined;

  /** The setup's `heartbeatMs` is the interval of ticks. */
  constructor(setup: Setup, parts: ReplicaParts, running?: Running) {
    const { self: node, timing } = setup.config;
    this.#parts = parts;
    this.#node = node;
    this.#tickMs = timing.heartbeatMs;
    this.#ticksMax = Math.ceil((missedTimeoutsMax * timing.electionTimeoutMs) / this.#tickMs);
    this.#nextTickMs = setup.nowMs + 1 + setup.random.below(Math.ceil(this.#tickMs));
    this.#now = Math.floor(setup.nowMs);
    this.#status = {
      role: 'follower',
      term: 0,
      leader: undefined,
      commitIndex: 0,
      lastIndex: 0,
      tickMs: this.#tickMs,
    };
    parts.exchange.attach(node, this);
    if (running) this.#resume(running);
    else this.#start(setup);
    this.#updateSchedule();
  }

  receive(effect: Effect): void {
    this.#received.push(effect);
  }

  wake(): void {
    if (this.#received.length > 0) this.#parts.wake();
  }

  /** Takes a message of one of the program's own clients. The node must not be paused. */
  receiveFromClient(from: string, body: Payload, nowMs: number): void {
    this.#now = Math.floor(nowMs);
    this.#tick(nowMs);
    this.#parts.exchange.submit({ type: 'message', node: this.#node, now: this.#now, from, body });
  }

  status(): Status {
    return this.#status;
  }

  /** Whether the program waits for a `synced`. */
  get awaitsSync(): boolean {
    return this.#asyncWrites.length > 0;
  }

  quietUntilMs(): number {
    return this.#received.length > 0 ? -Infinity : Math.min(this.#nextTickMs, this.#timerMs);
  }

  step(input: ReplicaInput): readonly ReplicaEffect[] {
    const { exchange } = this.#parts;
    const [node, now] = [this.#node, Math.floor(input.nowMs)];
    const effects: ReplicaEffect[] = [];
    this.#now = now;
    this.#updateSchedule();
    // Before any input, so that a node that counts ticks knows how much time has passed.
    this.#tick(input.nowMs);
    if (input.kind === 'peer' && input.message.kind === 'algorithm') {
      const { message: body, onArrival }: Envelope = input.message;
      onArrival?.();
      exchange.submit({ type: 'message', node, now, from: input.from, body });
    } else if (input.kind === 'client' && input.body.kind === 'command') {
      const { sequence: id, session: client, command } = input.body;
      const body: Request = { id, client, ...command };
      this.#pending.set(id, { request: input.request, body });
      this.#parts.detector?.requested(node, body);
      exchange.submit({ type: 'request', node, now, body });
    } else if (input.kind === 'durable') this.#onDurable(input.sequence, effects);
    if (this.#received.length === 0) return effects;
    const received = this.#received;
    this.#received = [];
    for (const effect of received) {
      if (effect.type === 'timer') this.#setTimer(Math.ceil(effect.at), input.nowMs);
      else this.#perform(effect, effects);
    }
    if (effects.some(isVisible)) this.#parts.detector?.sent(node, this.#lastWrite > this.#durable);
    return effects;
  }

  #start({ config, durable, options, random }: Setup): void {
    this.#parts.exchange.submit({
      type: 'start',
      node: this.#node,
      now: this.#now,
      version: contractVersion,
      nodes: config.members,
      records: durable,
      options,
      seed: random.below(2 ** 31),
      timers: this.#parts.hasTimers,
    });
  }

  #resume({ role, term, members, nextTickMs, timerMs, effects, owedSyncs }: Running): void {
    this.#status = { ...this.#status, role, term, ...(members && { configuration: { members } }) };
    [this.#nextTickMs, this.#timerMs, this.#received] = [nextTickMs, timerMs, [...effects]];
    // The glue has the episode's rates, until it is told otherwise.
    this.#goroutines = null;
    for (let left = owedSyncs; left > 0; left -= 1)
      this.#parts.exchange.submit({ type: 'synced', node: this.#node, now: this.#now });
  }

  #updateSchedule(): void {
    const { stalls, exchange } = this.#parts;
    const goroutines = stalls?.current();
    if (stalls === undefined || goroutines === this.#goroutines) return;
    this.#goroutines = goroutines;
    const body = { ...goroutines, fifo: stalls.fifo };
    exchange.submit({ type: 'schedule', node: this.#node, now: this.#now, body });
  }

  #tick(nowMs: number): void {
    // Negative after the clock was set back.
    const due = Math.floor((nowMs - this.#nextTickMs) / this.#tickMs) + 1;
    this.#nextTickMs += due * this.#tickMs;
    for (let left = Math.min(due, this.#ticksMax); left > 0; left -= 1)
      this.#parts.exchange.submit({ type: 'tick', node: this.#node, now: this.#now });
    if (nowMs < this.#timerMs) return;
    this.#timerMs = Infinity;
    this.#parts.exchange.submit({ type: 'wake', node: this.#node, now: this.#now });
  }

  #setTimer(atMs: number, nowMs: number): void {
    this.#timerMs = atMs;
    if (this.#status.tickMs !== undefined) this.#status = { ...this.#status, tickMs: undefined };
    this.#parts.wakeAfter?.(Math.max(0, atMs - nowMs));
  }

  #onDurable(sequence: number, effects: ReplicaEffect[]): void {
    this.#durable = sequence;
    const released = this.#held.findLastIndex(({ after }) => after <= sequence) + 1;
    for (const { output } of this.#held.splice(0, released)) this.#release(output, effects);
    while ((this.#asyncWrites[0] ?? Infinity) <= sequence) {
      this.#asyncWrites.shift();
      this.#parts.exchange.submit({ type: 'synced', node: this.#node, now: this.#now });
    }
  }

  #perform(effect: Exclude<Effect, { type: 'timer' }>, effects: ReplicaEffect[]): void {
    if (effect.type === 'write') {
      const sequence = ++this.#lastWrite;
      if (effect.async) this.#asyncWrites.push(sequence);
      else this.#lastBlockingWrite = sequence;
      const write = { kind: 'persist', sequence, records: [effect.record] } as const;
      if (effect.replace) this.#parts.onReplace?.();
      effects.push(effect.replace ? { ...write, supersedes: 'installed' } : write);
    } else if (effect.type === 'log' || effect.type === 'panic') {
      for (const line of effect.text.trimEnd().split(/\r?\n/)) this.#parts.log(line);
      if (effect.type === 'panic') throw new Panic(effect.text);
    } else if (effect.type === 'stacks') this.#parts.onStacks?.(effect.stacks);
    else if (effect.type === 'stall') this.#parts.onStall?.(effect.site, effect.ms);
    else if (this.#lastBlockingWrite <= this.#durable) this.#release(effect, effects);
    else this.#held.push({ after: this.#lastBlockingWrite, output: effect });
  }

  #release(output: Output, effects: ReplicaEffect[]): void {
    if (output.type === 'send') this.#send(output.to, output.body, effects);
    else if (output.type === 'respond')
      this.#respond(output.id, { kind: 'ok', result: output.value ?? null }, effects);
    else if (output.type === 'refuse') {
      const hint = typeof output.leader === 'string' && { detail: output.leader };
      this.#respond(output.id, { kind: 'error', code: 'no-leader', ...hint }, effects);
    } else if (output.type !== 'client' && output.type !== 'indeterminate') this.#onEvent(output);
  }

  #send(to: string, body: Payload, effects: ReplicaEffect[]): void {
    if (to === this.#node) {
      this.#parts.exchange.submit({ type: 'message', node: to, now: this.#now, from: to, body });
      return;
    }
    if (this.#parts.reply && isClientName(to)) return this.#parts.reply(to, body);
    const role = this.#parts.roleIn?.(this.#node, this.#status, body);
    if (role) this.#onEvent(role);
    const onArrival = this.#parts.onSend?.(to, body);
    const message: Envelope = { kind: 'algorithm', message: body, onArrival };
    effects.push({ kind: 'send', to, message, afterDurable: 0 });
  }

  /** Every replica may respond when it applies a request. Only its recipient has a client. */
  #respond(id: number, response: ClientResponse, effects: ReplicaEffect[]): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    if (response.kind === 'ok') this.#parts.detector?.responded(pending.body);
    effects.push({ kind: 'reply', request: pending.request, response });
  }

  #onEvent(event: EventEffect): void {
    const status = this.#status;
    if (event.type === 'role') {
      if (event.role === status.role && event.term === status.term) return;
      this.#status = { ...status, role: event.role, term: event.term };
    } else if (event.type === 'members')
      this.#status = { ...status, configuration: { members: event.members } };
    this.#parts.onEvent(event);
  }
}
