/**
 * Adapts a stepped node to the `Replica` interface. The step loop runs it, and so do the driver,
 * transport and write-ahead log of the built-in algorithms, both real and simulated.
 *
 * The program responds later and in batches, so `step` only submits an input. When the effects
 * arrive, `wake` asks the driver for a tick, and the `step` of that tick returns them.
 *
 * No message or response leaves the node before the blocking writes that precede it are durable. In
 * this file a stall is an injected delay of a goroutine, which the program's glue (its SDK code)
 * performs.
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
import { contractVersion, type Effect, type Request } from './contract.ts';
import type { EventEffect } from './events.ts';
import type { Exchange, Receiver } from './exchange.ts';
import type { StackCounts } from './go/stacks.ts';
import type { Payload } from './payload.ts';
import type { RoleReader } from './sent-roles.ts';
import type { StepDetector } from './step-detector.ts';
import { type Deadlines, NodeTimer } from './timer.ts';

/**
 * A message with a callback for its arrival. A simulated link keeps the callback, and JSON on a
 * real link drops it.
 */
type Envelope = Extract<PeerMessage, { kind: 'algorithm' }> & {
  readonly onArrival?: (() => void) | undefined;
};

export interface ReplicaParts {
  readonly exchange: Exchange;
  readonly detector?: StepDetector;
  /** Asks the driver for a tick, unless the node is paused or down. */
  wake(): void;
  /**
   * Asks for a call of `wake` after this delay. A driver needs it if its own ticks are too coarse
   * for a timer.
   */
  wakeAfter?(ms: number): void;
  /**
   * The settings for delaying goroutines, if the glue supports that. `current` returns undefined
   * while delays are disabled.
   */
  readonly stalls?: { current(): Goroutines | undefined; readonly fifo: boolean } | undefined;
  onStall?(site: string, ms: number): void;
  log(line: string): void;
  onEvent(event: EventEffect): void;
  /** Infers the node's role from its messages. It is set only if the node reports no roles. */
  readonly roleIn?: RoleReader | undefined;
  /**
   * Called for a write that replaces all records. It is called before that write is durable,
   * because a crash may keep the write all the same.
   */
  onReplace?(): void;
  onStacks?(stacks: StackCounts): void;
  /** Sends a message to one of the program's own clients. It is set only if the program has any. */
  readonly reply?: ((client: string, body: Payload) => void) | undefined;
  /**
   * Called when a message is sent. The function that it returns is called at each of its arrivals.
   */
  onSend?(to: string, body: Payload): Envelope['onArrival'];
}

type Setup = Pick<ReplicaSetup, 'options' | 'durable' | 'random' | 'nowMs'> & {
  readonly config: Pick<ReplicaSetup['config'], 'self' | 'members' | 'timing'>;
};

/** The state of a node that is already running, because an episode has started it. */
export interface Running extends Pick<Status, 'role' | 'term'> {
  readonly members: readonly string[] | undefined;
  readonly deadlines: Deadlines;
  /** The effects that the node has returned, and that have not been performed yet. */
  readonly effects: readonly Effect[];
  /** The number of `synced` inputs that the node has yet to receive. */
  readonly unreportedSyncs: number;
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
  readonly #timer: NodeTimer;
  #now: number;
  #status: Status;
  /** The pending requests by `id`, each with the driver's own number for it. */
  readonly #pending = new Map<number, { readonly request: RequestId; readonly body: Request }>();
  #received: Effect[] = [];
  /** The outputs that wait for a blocking write. `after` is the sequence number of that write. */
  readonly #held: { readonly after: number; readonly output: Output }[] = [];
  readonly #asyncWrites: number[] = [];
  #lastWrite = 0;
  #lastBlockingWrite = 0;
  #lastDurableWrite = 0;
  /** The rates of goroutine delays that were last sent to the glue, or null if they are unknown. */
  #sentDelayRates: Goroutines | null | undefined;

  /**
   * The setup's `heartbeatMs` is the interval between ticks. If `running` is given, the replica
   * continues that node instead of starting one.
   */
  constructor(setup: Setup, parts: ReplicaParts, running?: Running) {
    const { self: node, timing } = setup.config;
    this.#parts = parts;
    this.#node = node;
    const { heartbeatMs: tickMs, electionTimeoutMs } = timing;
    this.#timer = new NodeTimer(node, { tickMs, electionTimeoutMs });
    this.#timer.nextTickMs = setup.nowMs + 1 + setup.random.below(Math.ceil(tickMs));
    this.#now = Math.floor(setup.nowMs);
    this.#status = {
      role: 'follower',
      term: 0,
      leader: undefined,
      commitIndex: 0,
      lastIndex: 0,
      tickMs,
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

  /** Submits a message from one of the program's own clients. The node must not be paused. */
  receiveFromClient(from: string, body: Payload, nowMs: number): void {
    this.#now = Math.floor(nowMs);
    this.#timer.fire(this.#now, nowMs, this.#parts.exchange);
    this.#parts.exchange.submit({ type: 'message', node: this.#node, now: this.#now, from, body });
  }

  status(): Status {
    return this.#status;
  }

  /** Whether the node waits for the `synced` input of an asynchronous write. */
  get awaitsSync(): boolean {
    return this.#asyncWrites.length > 0;
  }

  quietUntilMs(): number {
    return this.#received.length > 0 ? -Infinity : this.#timer.dueMs;
  }

  step(input: ReplicaInput): readonly ReplicaEffect[] {
    const { exchange } = this.#parts;
    const [node, now] = [this.#node, Math.floor(input.nowMs)];
    const effects: ReplicaEffect[] = [];
    this.#now = now;
    this.#updateSchedule();
    // Ticks precede the input, so that a node that counts them knows how much time has passed.
    this.#timer.fire(now, input.nowMs, exchange);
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
      if (effect.type === 'timer') this.#setTimer(effect.at, input.nowMs);
      else this.#perform(effect, effects);
    }
    if (effects.some(isVisible))
      this.#parts.detector?.sent(node, this.#lastWrite > this.#lastDurableWrite);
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
      timers: true,
    });
  }

  #resume({ role, term, members, deadlines, effects, unreportedSyncs }: Running): void {
    this.#status = { ...this.#status, role, term, ...(members && { configuration: { members } }) };
    this.#received = [...effects];
    Object.assign(this.#timer, deadlines);
    // The glue still has the episode's rates, so the next `#updateSchedule` must send new ones.
    this.#sentDelayRates = null;
    for (let left = unreportedSyncs; left > 0; left -= 1)
      this.#parts.exchange.submit({ type: 'synced', node: this.#node, now: this.#now });
  }

  #updateSchedule(): void {
    const { stalls, exchange } = this.#parts;
    const goroutines = stalls?.current();
    if (stalls === undefined || goroutines === this.#sentDelayRates) return;
    this.#sentDelayRates = goroutines;
    const body = { ...goroutines, fifo: stalls.fifo };
    exchange.submit({ type: 'schedule', node: this.#node, now: this.#now, body });
  }

  #setTimer(atMs: number, nowMs: number): void {
    this.#timer.set(atMs);
    if (this.#status.tickMs !== undefined) this.#status = { ...this.#status, tickMs: undefined };
    this.#parts.wakeAfter?.(Math.max(0, this.#timer.wakeAtMs - nowMs));
  }

  #onDurable(sequence: number, effects: ReplicaEffect[]): void {
    this.#lastDurableWrite = sequence;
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
    else if (this.#lastBlockingWrite <= this.#lastDurableWrite) this.#release(effect, effects);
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

  /**
   * Replies to a client. Every replica may respond when it applies a request, but only the response
   * of the node that received the request is passed on.
   */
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
