/** One stage of a link's pipeline: the queue and timer that drive a toxic's behaviour. */

import { limits } from './limits.ts';
import type { Behaviour, Chunk, CloseHow, Toxic } from './toxic.ts';

/** Where bytes go: the next stage, or the socket at the end. */
export interface Outlet {
  /** The previous element of the pipeline, notified when there is room again. */
  feeder: Feeder;
  /** False signals backpressure. Pushes are still accepted, so that a flush never blocks. */
  readonly hasRoom: boolean;
  push(chunk: Chunk): void;
  /** Signals the end of the stream. */
  end(): void;
}

export interface Feeder {
  onDrain(): void;
}

export const nowMs = (): number => performance.now();

export class Stage implements Outlet, Feeder {
  readonly toxic: Toxic;
  next: Outlet;
  feeder: Feeder = { onDrain: () => {} };
  readonly #behaviour: Behaviour;
  readonly #close: (how: CloseHow) => void;
  readonly #queue: Chunk[] = [];
  #heldBytes = 0;
  #ended = false;
  #done = false;
  #pumping = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(toxic: Toxic, behaviour: Behaviour, next: Outlet, close: (how: CloseHow) => void) {
    this.toxic = toxic;
    this.next = next;
    this.#behaviour = behaviour;
    this.#close = close;
  }

  /** Whether the stream has ended here, or the stage was removed. */
  get done(): boolean {
    return this.#done;
  }

  get hasRoom(): boolean {
    return this.#heldBytes < this.toxic.kind.heldBytes && this.#queue.length < limits.heldChunks;
  }

  push(chunk: Chunk): void {
    chunk.enteredMs = nowMs();
    this.#queue.push(chunk);
    this.#heldBytes += chunk.data.length;
    this.pump();
  }

  end(): void {
    this.#ended = true;
    this.pump();
  }

  onDrain(): void {
    this.pump();
  }

  /** Call after the toxic's attributes have changed. */
  update(): void {
    this.#behaviour.onUpdate?.(nowMs());
    this.pump();
  }

  /**
   * Executes steps until the behaviour waits or the next outlet is full. Safe to call at any time.
   */
  pump(): void {
    if (this.#pumping || this.#done) return;
    this.#pumping = true;
    clearTimeout(this.#timer);
    const hadRoom = this.hasRoom;
    try {
      while (!this.#done && (this.next.hasRoom || !this.toxic.kind.needsRoom)) {
        const untilMs = this.#step();
        if (untilMs === undefined) continue;
        if (!this.#done) this.#wakeAt(untilMs);
        break;
      }
    } finally {
      this.#pumping = false;
    }
    if (!hadRoom && this.hasRoom) this.feeder.onDrain();
  }

  /** On removal: forwards all buffered data immediately, ahead of newer data. */
  flush(): void {
    this.stop();
    for (const chunk of this.#queue.splice(0)) this.next.push(chunk);
    if (this.#ended) this.next.end();
  }

  /** Stops forwarding and cancels the timer. */
  stop(): void {
    this.#done = true;
    clearTimeout(this.#timer);
  }

  /** Returns the time of the next step, or undefined to continue immediately. */
  #step(): number | undefined {
    const now = nowMs();
    const head = this.#queue[0];
    if (head !== undefined) return this.#stepChunk(head, now);
    if (this.#ended) return this.#stepEnd(now);
    const step = this.#behaviour.onIdle?.(now);
    if (step === undefined) return Number.POSITIVE_INFINITY;
    if (step.kind === 'wait') return step.untilMs;
    return this.#closeNow(step.how);
  }

  #stepChunk(head: Chunk, now: number): number | undefined {
    const step = this.#behaviour.onChunk(head, now);
    switch (step.kind) {
      case 'wait':
        return step.untilMs;
      case 'close':
        return this.#closeNow(step.how);
      case 'drop':
        this.#queue.shift();
        this.#heldBytes -= head.data.length;
        return undefined;
      case 'pass':
        head.receivedMs = step.receivedMs ?? head.receivedMs;
        this.next.push(this.#take(head, step.bytes));
        return undefined;
      default:
        return step satisfies never;
    }
  }

  #stepEnd(now: number): number | undefined {
    const step = this.#behaviour.onEnd?.(now) ?? { kind: 'pass' };
    if (step.kind === 'wait') return step.untilMs;
    if (step.kind === 'close') return this.#closeNow(step.how);
    this.stop();
    this.next.end();
    return undefined;
  }

  #closeNow(how: CloseHow): number {
    this.stop();
    this.#close(how);
    return Number.POSITIVE_INFINITY;
  }

  #take(head: Chunk, bytes: number): Chunk {
    this.#heldBytes -= bytes;
    if (bytes >= head.data.length) {
      this.#queue.shift();
      return head;
    }
    const part: Chunk = { ...head, data: head.data.subarray(0, bytes) };
    head.data = head.data.subarray(bytes);
    return part;
  }

  #wakeAt(untilMs: number): void {
    if (untilMs === Number.POSITIVE_INFINITY) return;
    const delayMs = Math.min(limits.timerMs, Math.max(1, Math.ceil(untilMs - nowMs())));
    this.#timer = setTimeout(() => this.pump(), delayMs);
  }
}
