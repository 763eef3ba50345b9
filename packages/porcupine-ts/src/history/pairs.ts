/** Pairs invocations with their completions. */

import { BadInput } from '../errors.ts';
import { isMadeOnDemand, type ListSource, listOf, sourceOf } from './long/list.ts';
import type { History, Key, Operation, Pair } from './operation.ts';
import { describeOperation } from './source.ts';

export type { Pair } from './operation.ts';

const none = -1;

/** Pairs as history indices: eight bytes each. */
class PairIndex implements ListSource<Pair> {
  length = 0;
  readonly #operations: ListSource<Operation>;
  /** Sized for the worst case; untouched pages use no memory. */
  readonly #invoke: Int32Array;
  readonly #completion: Int32Array;

  /** `visit` is given every invocation, in order. */
  constructor(history: History, visit?: (invoke: Operation, position: number) => void) {
    this.#operations = sourceOf(history);
    this.#invoke = new Int32Array(history.length);
    this.#completion = new Int32Array(history.length);
    const open = new Map<number, number>();
    let line = -1;
    for (const op of history) {
      line += 1;
      if (op.process === 'nemesis') continue;
      const at = open.get(op.process);
      if (op.type === 'invoke') {
        if (at !== undefined) throw impossible(op, 'its last invocation is still open');
        open.set(op.process, this.length);
        this.#invoke[this.length] = line;
        this.#completion[this.length] = none;
        visit?.(op, this.length);
        this.length += 1;
        continue;
      }
      if (at === undefined) throw impossible(op, 'no open invocation');
      this.#completion[at] = line;
      open.delete(op.process);
    }
  }

  at(position: number): Pair {
    const invoke = this.#operations.at(this.#invoke[position] as number) as Operation;
    const line = this.#completion[position] as number;
    return { invoke, completion: line === none ? undefined : this.#operations.at(line) };
  }
}

/**
 * Pairs each client invocation with its completion, in invocation order and linear time. Nemesis
 * events are omitted.
 *
 * Throws BadInput for a completion without an invocation, or two pending invocations of one
 * process; `validateHistory` explains these better.
 */
export function pairs(history: History): readonly Pair[] {
  const pairIndex = new PairIndex(history);
  if (isMadeOnDemand(history)) return listOf(pairIndex);
  // Materialize the pairs of an in-memory history. A loop is several times faster than
  // `Array.from`.
  const all: Pair[] = [];
  for (let position = 0; position < pairIndex.length; position += 1)
    all.push(pairIndex.at(position));
  return all;
}

/** The same as `pairs`, grouped by key. */
export interface PairsByKey extends Iterable<readonly [Key | undefined, readonly Pair[]]> {
  /** How many keys there are. */
  readonly size: number;
  /** The number of operations in all, and on the largest key. */
  readonly operations: number;
  readonly largest: number;
}

/**
 * The pairs of a history by key, in order of first appearance. Each key's pairs are created on
 * demand, so a long history is never in memory at once. Throws BadInput as `pairs` does.
 */
export function pairsByKey(history: History): PairsByKey {
  const keyIds = new Map<Key | undefined, number>();
  const counts: number[] = [];
  const keyOf = new Int32Array(history.length);
  const pairIndex = new PairIndex(history, ({ key }, position) => {
    let keyId = keyIds.get(key);
    if (keyId === undefined) {
      keyId = keyIds.size;
      keyIds.set(key, keyId);
      counts.push(0);
    }
    counts[keyId] = (counts[keyId] as number) + 1;
    keyOf[position] = keyId;
  });
  return {
    size: keyIds.size,
    operations: pairIndex.length,
    largest: counts.reduce((most, count) => Math.max(most, count), 0),
    *[Symbol.iterator]() {
      const order = sorted(keyOf.subarray(0, pairIndex.length), counts);
      let start = 0;
      for (const [key, keyId] of keyIds) {
        const end = start + (counts[keyId] as number);
        yield [
          key,
          Array.from(order.subarray(start, end), (position) => pairIndex.at(position)),
        ] as const;
        start = end;
      }
    },
  };
}

/** A stable counting sort of the pairs' positions by key id. */
function sorted(keyIds: Int32Array, counts: readonly number[]): Int32Array {
  const next: number[] = [];
  let start = 0;
  for (const count of counts) {
    next.push(start);
    start += count;
  }
  const order = new Int32Array(keyIds.length);
  for (let position = 0; position < keyIds.length; position += 1) {
    const keyId = keyIds[position] as number;
    order[next[keyId] as number] = position;
    next[keyId] = (next[keyId] as number) + 1;
  }
  return order;
}

const impossible = (op: Operation, why: string): BadInput =>
  new BadInput(
    `operation ${op.index}, ${describeOperation(op)}: ${why}. Allowed: invoke, then one of ok, fail, info, per process.`,
  );
