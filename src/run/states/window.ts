/** Keeps a bounded number of state changes around a failure. */

import { plain, shorten } from '#reports/kit/text';
import type { NodeStates, StateChange } from '#reports/state/types';

/** Changes and entries, of all nodes together. A page folds them whenever its cursor moves. */
const limits = { before: 24_000, after: 6000 };

/** A change without entries is cheaper to fold. */
const weightOf = ({ entries = [] }: StateChange): number => Math.max(0.25, entries.length);

/** How many of the first changes fit. */
function fitting(changes: readonly StateChange[], limit: number): number {
  let room = limit;
  const end = changes.findIndex((change) => {
    room -= weightOf(change);
    return room < 0;
  });
  return end === -1 ? changes.length : end;
}

const byTime = (a: StateChange, b: StateChange): number => a.timeMs - b.timeMs;

/** A JSON replacer that shortens strings, and makes them safe for a terminal. */
const printable = (_: string, value: unknown): unknown =>
  typeof value === 'string' ? shorten(plain(value), 300) : value;

export class StateWindow {
  readonly #focusMs: number;
  #changes: StateChange[] = [];
  #added = 0;
  readonly #bounds: { fromMs?: number; toMs?: number } = {};

  constructor(focusMs: number) {
    this.#focusMs = focusMs;
  }

  /** In any order. */
  readonly add = (change: StateChange): void => {
    if (!this.#keeps(change)) return;
    this.#changes.push(change);
    this.#added += weightOf(change);
    if (this.#added > 2 * limits.before) this.#trim();
  };

  finish(gaps: readonly string[]): NodeStates {
    this.#trim();
    return JSON.parse(JSON.stringify({ changes: this.#changes, ...this.#bounds, gaps }, printable));
  }

  #keeps({ timeMs, isStart, role, term, vote }: StateChange): boolean {
    const { fromMs = -Infinity, toMs = Infinity } = this.#bounds;
    return (fromMs <= timeMs && timeMs <= toMs) || (isStart ?? role ?? term ?? vote) !== undefined;
  }

  #trim(): void {
    const all = this.#changes.sort(byTime);
    const before = all.filter(({ timeMs }) => timeMs <= this.#focusMs).reverse();
    const after = all.slice(before.length);
    const first = before[fitting(before, limits.before)];
    const last = after[fitting(after, limits.after)];
    const bounds = this.#bounds;
    if (first) bounds.fromMs = Math.max(first.timeMs, bounds.fromMs ?? -Infinity);
    if (last) bounds.toMs = Math.min(last.timeMs, bounds.toMs ?? Infinity);
    this.#changes = all.filter((change) => this.#keeps(change));
    this.#added = 0;
  }
}
