/** Makes a multi-register history non-linearizable by changing one response. */

import type { History, Operation } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';

type Step = readonly [string, string, unknown];

const stepsOf = (op: Operation | undefined): readonly Step[] =>
  op?.type === 'ok' || op?.type === 'invoke' ? (op.value as readonly Step[]) : [];

/** The writer of each value that is written exactly once. */
class Writers {
  readonly #of = new Map<string, Pair | 'several'>();

  constructor(all: readonly Pair[]) {
    for (const pair of all) {
      for (const [f, name, value] of stepsOf(pair.invoke)) {
        if (f !== 'w') continue;
        const key = `${name} ${String(value)}`;
        this.#of.set(key, this.#of.has(key) ? 'several' : pair);
      }
    }
  }

  of(name: string, value: unknown): Pair | undefined {
    const pair = this.#of.get(`${name} ${String(value)}`);
    return pair === 'several' ? undefined : pair;
  }
}

const returned = ({ completion }: Pair): number =>
  completion?.type === 'ok' ? completion.index : Infinity;

/** The register's latest unique value whose write completed before `time`. */
function lastWrittenBefore(
  all: readonly Pair[],
  writers: Writers,
  name: string,
  time: number,
): { readonly value: unknown } | undefined {
  const completed = all.filter((pair) => returned(pair) < time);
  for (const pair of completed.toReversed()) {
    const step = stepsOf(pair.invoke).find(([f, of]) => f === 'w' && of === name);
    if (step !== undefined && writers.of(name, step[2]) === pair) return { value: step[2] };
  }
  return undefined;
}

/** Replaces the result of one register read. */
const withResult = (history: History, read: Pair, name: string, value: unknown): History =>
  history.map((op) =>
    op === read.completion
      ? {
          ...op,
          value: stepsOf(op).map((s) => (s[0] === 'r' && s[1] === name ? ['r', name, value] : s)),
        }
      : op,
  );

/**
 * Corrupts the first suitable transaction in the second half. With `torn`, it sees only part of
 * another transaction's writes (a fractured read). Otherwise it misses a write that had completed
 * or been observed long before (a stale read).
 */
export function withAnomaly(history: History, torn: boolean): History {
  const all = [...pairs(history)];
  const writers = new Writers(all);
  const seen = new Map<string, number>();
  for (const pair of all.toSorted((a, b) => returned(a) - returned(b))) {
    if (returned(pair) === Infinity) break;
    const steps = stepsOf(pair.completion);
    const reads = steps.filter(([f]) => f === 'r');
    for (const [, name, value] of reads) {
      const writer = writers.of(name, value);
      if (writer === undefined || pair.invoke.index < history.length / 2) continue;
      const isKnown = torn
        ? reads.some((other) => other[1] !== name && writers.of(other[1], other[2]) === writer)
        : Math.min(returned(writer), seen.get(`${name} ${String(value)}`) ?? Infinity) <
          pair.invoke.index;
      const old = isKnown ? lastWrittenBefore(all, writers, name, writer.invoke.index) : undefined;
      if (old !== undefined) return withResult(history, pair, name, old.value);
    }
    for (const [, name, value] of steps) {
      const key = `${name} ${String(value)}`;
      if (!seen.has(key)) seen.set(key, returned(pair));
    }
  }
  throw new Error('no read can be corrupted');
}
