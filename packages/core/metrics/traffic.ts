/** The messages, bytes and fsyncs of a run by cause. */

import type { SentByType } from '../node-status.ts';
import type { Parts } from './phases.ts';
import type { Span } from './waits.ts';

const counters = ['messages', 'bytes', 'fsyncs'] as const;
export type TrafficCounter = (typeof counters)[number];

/**
 * One line of `traffic.jsonl`: what all nodes did in the `trafficBinMs` from `timeNs` on. Messages
 * and bytes are by message type, and fsyncs by the input that led to their write.
 */
export type TrafficBin = { readonly timeNs: number } & Readonly<Record<TrafficCounter, Parts>>;

export const trafficBinMs = 100;
const binNs = trafficBinMs * 1e6;

/** The names of parts that are no message type. */
export const untyped = {
  undecoded: 'undecoded',
  framing: 'framing',
  unexplained: 'unexplained',
  noMessage: 'no message',
  queued: 'another fsync',
} as const;

/** A simulated step takes microseconds, so a later write has another cause. */
const reactionNs = 50_000;

type Counts = Record<TrafficCounter, Map<string, number>>;

/** Must be told of the events in chronological order. */
export class TrafficTally {
  readonly #bins = new Map<number, Counts>();
  /** By node. */
  readonly #lastInput = new Map<string, { readonly timeNs: number; readonly cause: string }>();
  /** By node: the cause of its first unsynced write. */
  readonly #unsynced = new Map<string, string>();

  /** `count` is 0 for bytes that end no message. */
  sent(timeNs: number, type: string, bytes: number, count = 1): void {
    if (count > 0) this.#add(timeNs, 'messages', type, count);
    this.#add(timeNs, 'bytes', type, bytes);
  }

  received(timeNs: number, node: string, type: string): void {
    this.#lastInput.set(node, { timeNs, cause: type });
  }

  wrote(timeNs: number, node: string): void {
    if (this.#unsynced.has(node)) return;
    const input = this.#lastInput.get(node);
    const isReaction = input !== undefined && timeNs - input.timeNs <= reactionNs;
    this.#unsynced.set(node, isReaction ? input.cause : untyped.noMessage);
  }

  synced(timeNs: number, node: string): void {
    this.#add(timeNs, 'fsyncs', this.#unsynced.get(node) ?? untyped.noMessage, 1);
    this.#unsynced.delete(node);
    this.#lastInput.set(node, { timeNs, cause: untyped.queued });
  }

  crashed(node: string): void {
    this.#unsynced.delete(node);
  }

  bins(): TrafficBin[] {
    return [...this.#bins].map(([bin, { messages, bytes, fsyncs }]) => ({
      timeNs: bin * binNs,
      messages: Object.fromEntries(messages),
      bytes: Object.fromEntries(bytes),
      fsyncs: Object.fromEntries(fsyncs),
    }));
  }

  #add(timeNs: number, counter: TrafficCounter, name: string, amount: number): void {
    const bin = Math.floor(timeNs / binNs);
    const counts = this.#bins.get(bin) ?? {
      messages: new Map(),
      bytes: new Map(),
      fsyncs: new Map(),
    };
    this.#bins.set(bin, counts);
    counts[counter].set(name, (counts[counter].get(name) ?? 0) + amount);
  }
}

interface SentSample {
  readonly timeNs: number;
  readonly node: string;
  readonly pid: number;
  readonly counters: { readonly sentByType?: SentByType | undefined };
}

/**
 * The traffic of real nodes, from the chronological samples of their counters. Each increase is
 * spread evenly over the time since the node's previous sample. A new process counts from zero,
 * since the previous sample of any node.
 */
export function trafficOfSamples(samples: readonly SentSample[]): TrafficBin[] {
  const tally = new TrafficTally();
  const previous = new Map<
    string,
    { readonly timeNs: number; readonly sent: Map<string, SentByType[string]> }
  >();
  let lastNs = samples[0]?.timeNs ?? 0;
  for (const [toNs, batch] of Map.groupBy(samples, ({ timeNs }) => timeNs)) {
    for (const { node, pid, counters } of batch) {
      const before = previous.get(`${node}/${pid}`);
      const sent = new Map(Object.entries(counters.sentByType ?? {}));
      previous.set(`${node}/${pid}`, { timeNs: toNs, sent });
      for (const [timeNs, share] of binShares({ fromNs: before?.timeNs ?? lastNs, toNs })) {
        for (const [type, [messages, bytes]] of sent) {
          const [oldMessages, oldBytes] = before?.sent.get(type) ?? [0, 0];
          if (messages > oldMessages)
            tally.sent(timeNs, type, share * (bytes - oldBytes), share * (messages - oldMessages));
        }
      }
    }
    lastNs = toNs;
  }
  return tally.bins();
}

/** Divides a span at the boundaries of bins. */
function* binShares({ fromNs, toNs }: Span): Generator<[timeNs: number, share: number]> {
  for (let timeNs = fromNs; timeNs < toNs;) {
    const endNs = Math.min(toNs, (Math.floor(timeNs / binNs) + 1) * binNs);
    yield [timeNs, (endNs - timeNs) / (toNs - fromNs)];
    timeNs = endNs;
  }
}

/** The totals in a span. A bin that lies partly in it counts in proportion. */
export function trafficIn(
  bins: readonly TrafficBin[],
  counter: TrafficCounter,
  { fromNs, toNs }: Span,
): Map<string, number> {
  const totals = new Map<string, number>();
  for (const bin of bins) {
    const share = (Math.min(toNs, bin.timeNs + binNs) - Math.max(fromNs, bin.timeNs)) / binNs;
    if (share <= 0) continue;
    for (const [name, amount] of Object.entries(bin[counter]))
      totals.set(name, (totals.get(name) ?? 0) + share * amount);
  }
  return totals;
}
