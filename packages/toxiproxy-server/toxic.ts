/**
 * The interface of toxics. A toxic is a state machine without I/O: given the oldest buffered chunk,
 * it returns the next step. Its `Stage` owns the queue and the timer, so a toxic never blocks and
 * can be removed at any time without losing data.
 */

import type { Random } from '../seeded-random/random.ts';

/** Bytes as they were read from a socket, or a part of them. */
export interface Chunk {
  data: Buffer;
  /**
   * The arrival time on the monotonic clock. A delaying toxic advances it, so that delays add up.
   */
  receivedMs: number;
  /** When it entered the stage that holds it now. */
  enteredMs: number;
}

/** Poll again at `untilMs`, or with Infinity at the next event. */
export interface Wait {
  readonly kind: 'wait';
  readonly untilMs: number;
}

/** Close the whole connection, with FIN or RST. */
export interface Close {
  readonly kind: 'close';
  readonly how: CloseHow;
}
export type CloseHow = 'fin' | 'reset';

export type ChunkStep =
  /**
   * Forward the first `bytes`; the rest stays queued. `receivedMs`, if set, replaces the chunk's.
   */
  | { readonly kind: 'pass'; readonly bytes: number; readonly receivedMs?: number }
  | { readonly kind: 'drop' }
  | Wait
  | Close;
export type EndStep = { readonly kind: 'pass' } | Wait | Close;
export type IdleStep = Wait | Close;

/** A toxic's state for one direction of one connection. A returned `pass` is always executed. */
export interface Behaviour {
  onChunk(head: Chunk, nowMs: number): ChunkStep;
  /**
   * Called when the sender has closed and the queue is empty. By default, the close is forwarded
   * immediately.
   */
  onEnd?(nowMs: number): EndStep;
  /** Called when the queue is empty. */
  onIdle?(nowMs: number): IdleStep;
  /** Called when the attributes change, to discard derived state. */
  onUpdate?(nowMs: number): void;
}

export type Attributes<Name extends string = string> = Readonly<Record<Name, number>>;

/**
 * A toxic type, with upstream's name and attributes. Attributes are non-negative integers and
 * default to 0.
 */
export interface ToxicKind<Name extends string = string> {
  readonly type: string;
  readonly attributes: readonly Name[];
  /** False for toxics that forward nothing, and therefore run despite backpressure. */
  readonly needsRoom: boolean;
  /** Bytes buffered before reading pauses. */
  readonly heldBytes: number;
  /** Whether removal flushes the buffered data or closes the connection. */
  readonly onRemove: 'flush' | 'close';
  /** `attributes` is updated in place. */
  create(attributes: Attributes<Name>, random: Random, name?: string): Behaviour;
  /** Called when a toxic of this name is added to a proxy. */
  onAdd?(name: string): void;
}

export type Stream = 'upstream' | 'downstream';

/** A toxic as installed on a proxy. Attributes and toxicity change in place. */
export interface Toxic {
  readonly name: string;
  readonly kind: ToxicKind;
  readonly stream: Stream;
  /** The fraction of connections that it affects, from 0 to 1. */
  toxicity: number;
  readonly attributes: Record<string, number>;
}

export const waitForever: Wait = { kind: 'wait', untilMs: Number.POSITIVE_INFINITY };
export const passAll = (chunk: Chunk): ChunkStep => ({ kind: 'pass', bytes: chunk.data.length });
