/** An in-memory change feed, optionally with one bug. */

import type {
  PollRequest,
  PollResult,
  Values,
  WatchEvent,
  WriteResult,
} from '#checkers/watch/operations';
import type { Invocation } from '#packages/core/history/operation';

/** Each bug, and the anomaly that must expose it. */
export const bugs = {
  'swaps batches': 'reordered-event',
  'repeats a batch': 'duplicate-event',
  'resumes early': 'stale-event',
  'resumes late': 'missing-event',
  'drops a batch': 'missing-event',
  'drops deletions': 'missing-event',
  'compacts silently': 'missing-event',
  'reports progress early': 'premature-progress',
  'splits transactions': 'fractured-transaction',
  'corrupts values': 'garbage-event',
  'renumbers events': 'inconsistent-revision',
  'reuses revisions': 'inconsistent-revision',
  'rewinds revisions': 'nonmonotonic-revision',
  'reads old values': 'inconsistent-read',
} as const;

export type Bug = keyof typeof bugs;

/** Older transactions are compacted. */
const retained = 40;

export class Feed {
  readonly #bug: Bug | undefined;
  readonly #values = new Map<string, Values[string]>();
  readonly #previous = new Map<string, Values[string]>();
  #log: WatchEvent[][] = [];
  #revision = 1;
  #compacted = 0;

  constructor(bug?: Bug) {
    this.#bug = bug;
  }

  invoke({ f, value }: Invocation): unknown {
    if (f === 'commit') return this.#commit(value as Values);
    if (f === 'poll') return this.#poll(value as PollRequest);
    const source = this.#bug === 'reads old values' ? this.#previous : this.#values;
    const entries = Object.keys(value as Values).map((key) => [key, source.get(key) ?? null]);
    return { revision: this.#revision, values: Object.fromEntries(entries) };
  }

  #commit(changes: Values): WriteResult {
    const effective = Object.entries(changes).filter(
      ([key, value]) => value !== null || (this.#values.get(key) ?? null) !== null,
    );
    if (effective.length === 0) return { revision: null };
    const isDue = this.#log.length === 10;
    if (this.#bug === 'rewinds revisions' && isDue) this.#revision -= 7;
    else if (this.#bug !== 'reuses revisions' || !isDue) this.#revision += 2;
    for (const [key, value] of effective) {
      this.#previous.set(key, this.#values.get(key) ?? null);
      this.#values.set(key, value);
    }
    this.#log.push(effective.map(([key, value]) => [this.#revision, key, value]));
    if (this.#log.length > retained) {
      this.#log = this.#log.slice(retained / 2);
      this.#compacted = this.#log[0]?.[0]?.[0] ?? 0;
    }
    return { revision: this.#revision };
  }

  #poll({ from }: PollRequest): PollResult {
    // A new stream from the current position lags by one transaction, as on a follower.
    const start = from === null ? (this.#log.at(-1)?.[0]?.[0] ?? 1) - 1 : from - 1;
    if (start + 1 < this.#compacted && this.#bug !== 'compacts silently') {
      return { batches: [], compacted: this.#compacted };
    }
    const shift = this.#bug === 'resumes early' ? -1 : this.#bug === 'resumes late' ? 1 : 0;
    const batches = this.#log.filter(([event]) => Number(event?.[0]) > start + shift);
    const notifies = this.#revision % 3 === 0;
    return {
      batches: this.#distort(batches),
      ...(notifies && { progress: this.#revision }),
      ...(from === null && { start }),
    };
  }

  #distort(batches: WatchEvent[][]): WatchEvent[][] {
    const each = (change: (event: WatchEvent) => WatchEvent[]) =>
      batches.map((batch) => batch.flatMap(change));
    const distortions: Partial<Record<Bug, () => WatchEvent[][]>> = {
      'swaps batches': () => batches.toReversed(),
      'repeats a batch': () => [...batches, ...batches.slice(-1)],
      'reports progress early': () => batches.slice(0, -1),
      'drops a batch': () => batches.toSpliced(1, 1),
      'drops deletions': () => each((event) => (event[2] === null ? [] : [event])),
      'splits transactions': () => batches.flat().map((event) => [event]),
      'corrupts values': () =>
        each(([revision, key, value]) => [[revision, key, value && -Number(value)]]),
      'renumbers events': () => each(([revision, key, value]) => [[revision + 1, key, value]]),
    };
    return (this.#bug && distortions[this.#bug]?.()) ?? batches;
  }
}
