/**
 * The native client of the `watch` workload, over a system's change feed. A stream stays open
 * between the polls that consume it.
 */

import {
  type PollRequest,
  type PollResult,
  positionAfter,
  type ReadResult,
  type Values,
  type WatchEvent,
} from '#checkers/watch/operations';
import type { WorkloadClient } from './client-api.ts';

/** One message of a stream. */
export interface WatchBatch {
  /**
   * `[revision, key, value]`, with null for a deletion. A batch must hold all events of its
   * revisions.
   */
  readonly events?: readonly WatchEvent[];
  /**
   * For a stream from the current position, if the server says so: every event after this revision
   * will be delivered.
   */
  readonly start?: number;
  /** The next events were discarded, and this revision is still available. It ends the stream. */
  readonly compacted?: number;
  /**
   * A progress notification: with this batch, every event up to this revision has been delivered.
   */
  readonly progress?: number;
}

/** A key-value store with a change feed. */
export interface ChangeFeed extends Omit<WorkloadClient<'watch'>, 'invoke'> {
  /**
   * Applies all changes atomically, at one revision; null deletes a key. Returns the revision, or
   * null if it only deleted missing keys.
   */
  write(changes: Values): Promise<number | null>;
  /** Reads the keys from one snapshot. Missing keys may be omitted. */
  read(keys: readonly string[]): Promise<ReadResult>;
  /**
   * Streams the changes from the revision `from` on, or from now on if it is null, until `signal`
   * aborts. The first batch, which may be empty, confirms that the stream is established.
   */
  watch(from: number | null, signal: AbortSignal): AsyncIterable<WatchBatch>;
}

const pollMs = 25;
const eventsPerPoll = 1000;
/** Liveness probes write this key outside the history. */
const probeKey = 'progress';

class Stream {
  readonly #closing = new AbortController();
  readonly #number: number;
  readonly #iterator: AsyncIterator<WatchBatch>;
  /**
   * Requested but not yet consumed. Nothing more is read between polls, so a slow client exerts
   * backpressure.
   */
  #pending: Promise<WatchBatch> | undefined;
  #position: number | null;
  #start: number | undefined;
  #isEstablished = false;

  constructor(feed: ChangeFeed, { stream, from }: PollRequest) {
    this.#number = stream;
    this.#position = from;
    this.#iterator = feed.watch(from, this.#closing.signal)[Symbol.asyncIterator]();
  }

  /** The position differs if the previous poll went to another node. */
  continues({ stream, from }: PollRequest): boolean {
    return !this.#closing.signal.aborted && stream === this.#number && from === this.#position;
  }

  #next(): Promise<WatchBatch> {
    this.#pending ??= this.#iterator.next().then(({ done, value }) => {
      if (done === true) throw new Error('the server ended the stream');
      return value;
    });
    return this.#pending;
  }

  async poll(): Promise<PollResult> {
    const continued = this.#isEstablished;
    if (!continued) await this.#next();
    this.#isEstablished = true;
    const { batches, compacted, progress } = await this.#collect();
    const start = this.#position === null ? this.#start : undefined;
    const result = {
      batches,
      ...(continued && { continued }),
      ...(start !== undefined && { start }),
      ...(compacted !== undefined && { compacted }),
      ...(progress !== undefined && { progress }),
    };
    this.#position = positionAfter(this.#position, result);
    if (compacted !== undefined) this.close();
    return result;
  }

  async #collect(): Promise<PollResult> {
    const batches: WatchEvent[][] = [];
    const { promise: timeout, resolve } = Promise.withResolvers<undefined>();
    const timer = setTimeout(() => resolve(undefined), pollMs);
    try {
      for (let count = 0; count < eventsPerPoll;) {
        const batch = await Promise.race([timeout, this.#next()]);
        if (batch === undefined) break;
        this.#pending = undefined;
        this.#start ??= batch.start;
        const events = (batch.events ?? []).filter(([, key]) => key !== probeKey);
        if (events.length > 0) batches.push(events);
        if (batch.compacted !== undefined) return { batches, compacted: batch.compacted };
        // It ends the poll, so that the history shows which events preceded it.
        if (batch.progress !== undefined) return { batches, progress: batch.progress };
        count += Math.max(1, events.length);
      }
    } catch (error) {
      // Events that arrived must be checked. The rejection stays pending, and fails the next poll.
      if (batches.length === 0) throw error;
    } finally {
      clearTimeout(timer);
    }
    return { batches };
  }

  close(): void {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort();
    this.#iterator.return?.().catch(() => undefined);
  }
}

/**
 * Creates the client of the `watch` workload:
 * `clients: { watch: (address) => watchClient({ write, read, watch }) }`.
 */
export function watchClient(feed: ChangeFeed): WorkloadClient<'watch'> {
  let open: Stream | undefined;
  async function poll(request: PollRequest): Promise<PollResult> {
    if (open?.continues(request) !== true) {
      open?.close();
      open = new Stream(feed, request);
    }
    const stream = open;
    return stream.poll().catch((error: unknown) => {
      stream.close();
      throw error;
    });
  }
  return {
    ...(feed.setup && { setup: () => feed.setup?.() }),
    ...(feed.teardown && { teardown: () => feed.teardown?.() }),
    async invoke({ f, value }) {
      if (f === 'poll') return poll(value);
      if (f === 'commit') return { revision: await feed.write(value) };
      const keys = Object.keys(value);
      const { revision, values } = await feed.read(keys);
      return {
        revision,
        values: Object.fromEntries(keys.map((key) => [key, values[key] ?? null])),
      };
    },
    close() {
      open?.close();
      return feed.close?.();
    },
  };
}
