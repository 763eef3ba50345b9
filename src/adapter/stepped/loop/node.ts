/**
 * One node in the step loop, the scheduler that advances stepped nodes at fixed intervals. It owns
 * what outlives a crash: the disk, the clock and the clients' port. Each start creates a
 * `SteppedReplica`, to which it passes the inputs, and whose writes, messages and replies it
 * performs. A paused node queues its inputs, and loses none.
 */

import { crc32 } from 'node:zlib';
import type { Unsynced } from '#nemesis/world/world';
import type { ClientRequest } from '#packages/core/kv/command';
import type { PeerMessage, ReplicaInput } from '../../../builtin/consensus/replica.ts';
import { ClientPort } from '../../../builtin/sim/clients.ts';
import { NodeClock } from '../../../sim/clock.ts';
import { countingRandom, mix, mixName } from '../../../sim/mix.ts';
import type { Network } from '../../../sim/network.ts';
import type { NodeEnd, SimProcess } from '../../../sim/process.ts';
import type { SimOptions } from '../../../sim/test-options.ts';
import type { SimProgram } from '../../../system-kind/sim-program.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import { commonStartMs } from '../clock.ts';
import { runningOf } from '../episode/running.ts';
import type { EventEffect } from '../events.ts';
import type { EpisodeNode } from '../explorer/node.ts';
import type { Reports } from '../explorer/node-reporter.ts';
import type { NodeObserver } from '../observer.ts';
import { summaryOf } from '../panic.ts';
import { type Payload, textOf } from '../payload.ts';
import { Panic, type ReplicaParts, type Running, SteppedReplica } from '../replica.ts';
import { LoopDisk } from './disk.ts';
import { LateDuplicates, type Occasion } from './late-duplicates.ts';
import type { RoundTrips } from './round-trips.ts';

export interface NodeParts {
  readonly id: string;
  readonly index: number;
  /** The seed of the node's random numbers. */
  readonly key: number;
  readonly program: SimProgram;
  readonly context: LoopContext;
  readonly options: SimOptions;
  readonly network: Network<PeerMessage>;
  readonly roundTrips: RoundTrips;
  readonly observer: NodeObserver;
  /** Returns the simulation options that apply in the current phase. */
  readonly conditions: () => SimOptions;
  /** The settings for delaying goroutines. */
  readonly stalls: ReplicaParts['stalls'];
  /** Sends a message to one of the program's own clients. It is set only if the program has any. */
  readonly reply: ((node: string, client: string, body: Payload) => void) | undefined;
}

interface Delivery {
  readonly from: string;
  readonly message: PeerMessage;
}

/**
 * An input that has arrived. It gets its time only when the node handles it, which a pause delays.
 */
type Arrival = (nowMs: number) => ReplicaInput;

const tick: Arrival = (nowMs) => ({ kind: 'tick', nowMs });

export class LoopNode implements SimProcess {
  readonly id: string;
  readonly clock: NodeClock;
  readonly disk: LoopDisk;
  readonly port: ClientPort;
  /** The settings with which the node will start next. */
  program: SimProgram;
  end: NodeEnd | undefined;
  starts = 0;
  replica: SteppedReplica | undefined;
  readonly #parts: NodeParts;
  readonly #duplicates: LateDuplicates<Delivery> | undefined;
  /** The inputs that have arrived during a pause. It is undefined unless the node is paused. */
  #backlog: Arrival[] | undefined;
  #lastRequest = 0;
  /** Whether the node joins an existing cluster, and so starts without initial members. */
  #joins: boolean;

  constructor(parts: NodeParts) {
    const { id, key, context, options } = parts;
    const { timeline } = context;
    this.#parts = parts;
    this.id = id;
    this.#joins = !context.nodes.includes(id);
    this.program = parts.program;
    this.clock = new NodeClock(commonStartMs);
    this.disk = new LoopDisk({
      key: mix(key, 2),
      timeline,
      fsyncMs: () => parts.conditions().disk.fsyncMs,
      onSynced: (sequence, hasReplaced) => this.#onSynced(sequence, hasReplaced),
    });
    this.#duplicates = options.network.lateDuplicates ? new LateDuplicates(mix(key, 0)) : undefined;
    const latencyMs = options.network.clientLatencyMs;
    this.port = new ClientPort(this, { seed: mix(key, 3), timeline, latencyMs, hash: undefined });
  }

  get isDown(): boolean {
    return this.replica === undefined;
  }

  get isListening(): boolean {
    return this.replica !== undefined;
  }

  get isResponsive(): boolean {
    return this.replica !== undefined && this.#backlog === undefined;
  }

  get #stamp(): { readonly timeNs: number; readonly node: string } {
    return { timeNs: this.#parts.context.timeline.nowNs(), node: this.id };
  }

  async start(): Promise<void> {
    if (this.replica !== undefined) return;
    const { observer } = this.#parts;
    this.starts += 1;
    this.end = undefined;
    this.#connect(observer.started(this.id));
    const started = { incarnation: this.starts, records: this.disk.records.length };
    observer.witness({ kind: 'started', ...this.#stamp, ...started });
    this.#redeliver('start');
  }

  /**
   * Continues with the disk, the clock and the process that the test's main phase, an episode, has
   * left.
   */
  takeOver(node: EpisodeNode, reports: Reports | undefined): void {
    this.starts = node.starts;
    this.program = { ...this.program, options: { ...node.options } };
    this.#joins ||= node.wasReplaced;
    this.disk.restore(node.disk.durable);
    this.clock.jump(this.#stamp.timeNs, node.skewMs);
    if (node.isUp && reports) this.#connect(reports, runningOf(node));
  }

  #connect(reports: Reports, running?: Running): void {
    const { id, key, index, context, network, roundTrips, reply } = this.#parts;
    const { timing, options } = this.program;
    // Nodes that start in one step get different times, because a library may use that as its seed.
    const headStartMs = running ? 0 : index;
    this.replica = new SteppedReplica(
      {
        config: { self: id, members: this.#joins ? [] : context.nodes, timing },
        options,
        durable: this.disk.records,
        random: countingRandom(mix(key, 3 + this.starts), context.timeline),
        nowMs: this.clock.nowMs(context.timeline.nowNs()) - headStartMs,
      },
      {
        ...reports,
        onEvent: (event) => {
          reports.onEvent(event);
          this.#onEvent(event);
        },
        exchange: roundTrips.attach(id, options),
        wake: () => undefined,
        stalls: this.#parts.stalls,
        reply: reply && ((client, body) => reply(id, client, body)),
      },
      running,
    );
    network.started(index, this.starts);
  }

  kill(unsynced: Unsynced): string | undefined {
    const discarded = this.disk.crash(unsynced);
    if (this.replica === undefined) return discarded;
    this.#disconnect();
    const loss = discarded !== undefined && { discarded };
    this.#parts.observer.witness({ kind: 'crash', ...this.#stamp, unsynced, ...loss });
    return discarded;
  }

  pause(): void {
    if (!this.isResponsive) return;
    this.#backlog = [];
    this.#parts.observer.witness({ kind: 'paused', ...this.#stamp });
  }

  resume(): void {
    const backlog = this.#backlog;
    if (backlog === undefined) return;
    this.#backlog = undefined;
    this.#parts.observer.witness({ kind: 'resumed', ...this.#stamp });
    for (const arrival of backlog) this.#handle(arrival);
  }

  setClock(set: (clock: NodeClock, trueNs: number) => void): void {
    set(this.clock, this.#parts.context.timeline.nowNs());
    // Handling a tick now reschedules the next tick, which would otherwise be late if the clock was
    // set back.
    this.#handle(tick);
  }

  /** Performs the effects with which the program has responded to the inputs of a step. */
  perform(): void {
    this.#duplicates?.beginStep();
    this.tick();
  }

  /** Submits the ticks that are due, and performs the effects that have been received. */
  tick(): void {
    const { replica } = this;
    if (replica === undefined || this.#backlog !== undefined) return;
    const nowMs = this.clock.nowMs(this.#parts.context.timeline.nowNs());
    if (nowMs >= replica.quietUntilMs()) this.#handle(tick);
  }

  peer(from: string, message: PeerMessage): void {
    this.#duplicates?.arrived({ from, message });
    this.#handle((nowMs) => ({ kind: 'peer', nowMs, from, message }));
  }

  nextRequest(): number {
    return ++this.#lastRequest;
  }

  client(request: number, body: ClientRequest): void {
    this.#handle((nowMs) => ({ kind: 'client', nowMs, request, body }));
    this.#redeliver('request');
  }

  #onEvent({ type }: EventEffect): void {
    if (type === 'role' || type === 'snapshot') this.#duplicates?.caused(type);
    if (type === 'role' || type === 'apply') this.#redeliver(type);
  }

  #redeliver(occasion: Occasion): void {
    const { context, network, observer, conditions } = this.#parts;
    const rate = conditions().network.lateDuplicates;
    if (!rate) return;
    for (const { from, message } of this.#duplicates?.dueAt(occasion, rate) ?? []) {
      const fire = (): void => {
        if (this.isDown || network.link(from, this.id).isCut) return;
        if (network.filters.covers({ from, to: this.id })) return;
        network.traffic.duplicated += 1;
        if (message.kind === 'algorithm')
          observer.redelivered(from, this.id, textOf(message.message));
        this.#handle((nowMs) => ({ kind: 'peer', nowMs, from, message }));
      };
      context.timeline.push(context.timeline.nowNs(), { fire });
    }
  }

  #onSynced(sequence: number, hasReplaced: boolean): void {
    const { observer } = this.#parts;
    observer.witness({ kind: 'fsync', ...this.#stamp, batch: sequence });
    if (hasReplaced) observer.witness({ kind: 'rename', ...this.#stamp });
    this.#handle((nowMs) => ({ kind: 'durable', nowMs, sequence }));
  }

  #handle(arrival: Arrival): void {
    if (this.#backlog !== undefined) return void this.#backlog.push(arrival);
    const { index, context, network, observer } = this.#parts;
    const { hash, timeline } = context;
    for (const effect of this.#step(arrival(this.clock.nowMs(timeline.nowNs())))) {
      if (effect.kind === 'reply') {
        hash.json(effect.response);
        if (effect.response.kind === 'ok') this.#duplicates?.caused('response');
        this.port.reply(effect.request, effect.response);
      } else if (effect.kind === 'persist') {
        const { sequence, records, supersedes } = effect;
        hash.number(crc32(textOf(records[0])));
        this.#duplicates?.caused('write');
        this.disk.write({ sequence, record: records[0], replace: supersedes !== undefined });
        observer.witness({ kind: 'write', ...this.#stamp, batch: sequence, records: 1 });
      } else if (effect.kind === 'send' && effect.message.kind === 'algorithm') {
        hash.number(timeline.nowNs() + index);
        hash.number(crc32(textOf(effect.message.message), mixName(0, effect.to)));
        network.send(index, effect.to, effect.message);
      }
    }
  }

  #step(input: ReplicaInput) {
    try {
      return this.replica?.step(input) ?? [];
    } catch (panic) {
      if (!(panic instanceof Panic)) throw panic;
      const error = summaryOf(panic.message);
      this.disk.crash('kept');
      this.#disconnect();
      this.end = { ...this.#stamp, error, cause: 'system', isForGood: false };
      this.#parts.observer.witness({ kind: 'ended', ...this.#stamp, error });
      this.#parts.context.onEnd(this.end);
      return [];
    }
  }

  #disconnect(): void {
    const { id, index, network, roundTrips } = this.#parts;
    [this.replica, this.#backlog] = [undefined, undefined];
    roundTrips.detach(id);
    network.ended(index);
    this.port.gone();
  }
}
