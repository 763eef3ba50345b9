/** Encodes operations as compact numeric columns for the HTML report. */

import { type Attempt, type Attempts, nodeOf } from '#packages/core/metrics/attempts';
import { outcomeCodes } from '#packages/core/metrics/outcome-codes';
import { sum } from '#packages/core/sum';
import { emptyColumns } from '../kit/pack.ts';
import { plain, shorten } from '../kit/text.ts';
import { describe } from '../verdict/evidence.ts';
import { type OperationColumns, outcomeNames } from './types.ts';

/**
 * The total characters of distinct operation strings. Long lists in a long history would make the
 * page too large to open.
 */
const textBudget = 12_000_000;

/** The limit for operation and node names, whose columns have 16 bits. */
const namesMax = 65_535;

/** Interns strings. */
class StringTable {
  readonly list: string[] = [];
  readonly #numbers = new Map<string, number>();
  readonly #budget: number;
  #characters = 0;

  constructor(budget: number, first?: string) {
    this.#budget = budget;
    if (first !== undefined) this.number(first);
  }

  /** Returns 0 once the budget is exhausted. */
  number(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#characters += name.length;
    if (this.#characters > this.#budget) return 0;
    this.#numbers.set(name, this.list.length);
    return this.list.push(name) - 1;
  }
}

function textOf(attempt: Attempt): string {
  const error = attempt.completion?.error;
  const text = describe(attempt);
  return error === undefined ? text : `${text} — ${shorten(plain(error), 160)}`;
}

/** Longer histories are sampled: they load slowly, and a screen cannot show that many points. */
const operationsMax = 300_000;

/** Above this count, times are rounded to microseconds, which halves the page size. */
const manyOperations = 50_000;

/**
 * Sampling keeps the slowest operation in each window of this size, so that latency spikes stay
 * visible.
 */
const slowestOf = 100;

/** A mask of the operations that anomalies refer to. */
function namedOf({ length, invokeNs }: Attempts, named: ReadonlySet<number>) {
  const kept = Uint8Array.from({ length }, (_, at) =>
    named.has(Math.round(invokeNs[at] as number)) ? 1 : 0,
  );
  return { kept, count: sum(kept) };
}

/**
 * A mask of the operations that sampling keeps: indeterminate ones, the slowest, and witnesses of
 * anomalies.
 */
function keptOf(attempts: Attempts, named: ReadonlySet<number>) {
  const { length, outcome, invokeNs, completionNs } = attempts;
  const { kept, count: ofNamed } = namedOf(attempts, named);
  let count = ofNamed;
  let slowest = 0;
  let slowestNs = -1;
  const keep = (at: number): void => {
    count += kept[at] === 0 ? 1 : 0;
    kept[at] = 1;
  };
  for (let at = 0; at < length; at += 1) {
    const startNs = invokeNs[at] as number;
    if (outcome[at] === outcomeCodes.info) keep(at);
    const ns = (completionNs[at] as number) - startNs;
    if (ns > slowestNs) [slowest, slowestNs] = [at, ns];
    if ((at + 1) % slowestOf !== 0 && at + 1 < length) continue;
    if (slowestNs >= 0) keep(slowest);
    slowestNs = -1;
  }
  return { kept, count };
}

/**
 * The indices of the operations to show: all if they fit, otherwise the masked ones and every n-th
 * other.
 */
function sampleIndices(attempts: Attempts, max: number, named: ReadonlySet<number>): Int32Array {
  const { length } = attempts;
  if (length <= max) return Int32Array.from({ length }, (_, at) => at);
  const all = keptOf(attempts, named);
  // If the mask would take over half the budget, reduce it to the witnesses.
  const { kept, count: rare } = all.count <= max / 2 ? all : namedOf(attempts, named);
  const oneIn = Math.ceil((length - rare) / (max - rare));
  const places = new Int32Array(max + 1);
  let count = 0;
  for (let at = 0, others = 0; at < length; at += 1) {
    const isRare = kept[at] === 1;
    if (isRare || others % oneIn === 0) places[count++] = at;
    if (!isRare) others += 1;
  }
  return places.subarray(0, count);
}

/** Sampling options. */
export interface ColumnOptions {
  readonly max?: number;
  /** The invocation times of operations that must be kept, ns. */
  readonly named?: ReadonlySet<number>;
}

/** In invocation order. Times are rounded to whole ns or µs, and clamped to be monotonic. */
export function columnsOf(
  attempts: Attempts,
  { max = operationsMax, named = new Set() }: ColumnOptions = {},
): OperationColumns {
  const fNames = new StringTable(namesMax);
  const nodeNames = new StringTable(namesMax);
  const texts = new StringTable(textBudget, '(omitted: the history contains too much text)');
  const places = sampleIndices(attempts, max, named);
  const unit = places.length > manyOperations ? 1000 : 1;
  const whole = (ns: number): number => Math.round(ns / unit) * unit;
  const columns = emptyColumns(places.length, {
    left: attempts.length - places.length,
    fNames: fNames.list,
    nodeNames: nodeNames.list,
    texts: texts.list,
  });
  let now = 0;
  let index = 0;
  for (let at = 0; at < places.length; at += 1) {
    const place = places[at] as number;
    const attempt = attempts.at(place);
    const { invoke, completion } = attempt;
    now = Math.max(now, whole(invoke.time));
    index = Math.max(index, invoke.index);
    columns.invokeNs[at] = now;
    columns.latencyNs[at] =
      completion === undefined ? -1 : Math.max(0, whole(completion.time) - now);
    const isRefused = attempts.outcome[place] === outcomeCodes.refused;
    columns.outcome[at] = outcomeNames.indexOf(isRefused ? 'refused' : attempt.outcome);
    columns.f[at] = fNames.number(shorten(plain(invoke.f), 40));
    columns.process[at] = typeof invoke.process === 'number' ? invoke.process : 0;
    columns.node[at] = nodeNames.number(shorten(plain(nodeOf(attempt)), 40));
    columns.index[at] = index;
    columns.text[at] = texts.number(textOf(attempt));
  }
  return columns;
}
