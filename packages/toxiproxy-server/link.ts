/**
 * One direction of a connection: a pipeline from a source socket to a sink, with one stage per
 * toxic, in the order in which they were added.
 *
 *     source --> [latency] --> [bandwidth] --> sink
 *            <-- drain --- <-- drain ----- <--
 *
 * Each stage buffers what it may not forward yet. The source is paused while the first stage is
 * full.
 */

import type { Socket } from 'node:net';
import { Sink } from './sink.ts';
import { type Feeder, nowMs, type Outlet, Stage } from './stage.ts';
import type { Behaviour, CloseHow, Toxic } from './toxic.ts';
import type { Traffic } from './traffic.ts';

/** What a link needs to know from its connection. */
export interface LinkOwner {
  /** Creates the toxic's state for this connection, with its own random stream. */
  behaviour(toxic: Toxic): Behaviour;
  close(how: CloseHow): void;
}

export class Link implements Feeder {
  readonly #source: Socket;
  readonly #sink: Sink;
  readonly #owner: LinkOwner;
  readonly #traffic: Traffic;
  #stages: Stage[] = [];
  #first: Outlet;
  #ended = false;
  #stopped = false;

  constructor(source: Socket, destination: Socket, owner: LinkOwner, traffic: Traffic) {
    this.#source = source;
    this.#sink = new Sink(destination, traffic);
    this.#traffic = traffic;
    this.#first = this.#sink;
    this.#owner = owner;
    source.on('data', (data: Buffer) => this.#onData(data));
    source.on('end', () => this.end());
    this.#sink.feeder = this;
  }

  #onData(data: Buffer): void {
    if (this.#stopped) return;
    this.#traffic.received += data.length;
    if (this.#stages.length === 0) this.#sink.write(data);
    else this.#first.push({ data, receivedMs: nowMs(), enteredMs: 0 });
    if (!this.#first.hasRoom) this.#source.pause();
  }

  /** Propagates the end of the stream, after all buffered data. */
  end(): void {
    if (this.#ended || this.#stopped) return;
    this.#ended = true;
    this.#first.end();
  }

  onDrain(): void {
    if (this.#source.isPaused() && this.#first.hasRoom) this.#source.resume();
  }

  /**
   * Rebuilds the pipeline for `toxics`, without blocking. Remaining stages keep their state and
   * buffers. A removed stage flushes into its successor, or closes the connection.
   */
  apply(toxics: readonly Toxic[]): void {
    if (this.#stopped) return;
    if (this.#stages.some((s) => !toxics.includes(s.toxic) && s.toxic.kind.onRemove === 'close')) {
      this.#owner.close('fin');
      return;
    }
    this.#removeStages(toxics);
    const stages: Stage[] = [];
    for (const toxic of toxics) stages.push(this.#stageOf(toxic, stages));
    this.#stages = stages;
    this.#wire();
    // Last stage first, so that each makes room for its predecessor.
    for (const stage of this.#stages.toReversed()) stage.pump();
    this.onDrain();
  }

  /** Call after a toxic's attributes have changed. */
  update(toxic: Toxic): void {
    this.#stages.find((s) => s.toxic === toxic)?.update();
  }

  /** Stops forwarding, cancels the timers and drops buffered data. */
  stop(): void {
    this.#stopped = true;
    for (const stage of this.#stages) stage.stop();
  }

  /** Removes the stages not in `keep`, last first, because later stages hold older data. */
  #removeStages(keep: readonly Toxic[]): void {
    for (const stage of this.#stages.toReversed()) {
      if (keep.includes(stage.toxic)) continue;
      stage.flush();
      const before = this.#stages[this.#stages.indexOf(stage) - 1];
      if (before !== undefined) before.next = stage.next;
      this.#stages = this.#stages.filter((s) => s !== stage);
    }
  }

  #stageOf(toxic: Toxic, before: readonly Stage[]): Stage {
    const existing = this.#stages.find((s) => s.toxic === toxic);
    if (existing !== undefined) return existing;
    const stage = new Stage(toxic, this.#owner.behaviour(toxic), this.#sink, (how) =>
      this.#owner.close(how),
    );
    // The end of the stream has already passed this position, so the stage must not act or time
    // out.
    if (this.#ended && before.every((s) => s.done)) stage.stop();
    return stage;
  }

  #wire(): void {
    const feeders: readonly Feeder[] = [this, ...this.#stages];
    const outlets: readonly Outlet[] = [...this.#stages, this.#sink];
    for (const [i, outlet] of outlets.entries()) outlet.feeder = feeders[i] ?? this;
    for (const [i, stage] of this.#stages.entries()) stage.next = outlets[i + 1] ?? this.#sink;
    this.#first = outlets[0] ?? this.#sink;
  }
}
