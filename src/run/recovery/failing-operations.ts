/** The operations that were still failing when a history ended. Faults may explain that, or not. */

import { phaseIndex } from '#checkers/final-phase';
import { keysOf } from '#checkers/lost-writes/accesses';
import type { History, Key, Operation } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { isRefusal } from '#packages/core/history/refusal';
import { getOrCreate } from '#packages/core/maps';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { isDeclinedEmptyValue } from '#workloads/empty-value';
import type { Workload } from '#workloads/workload';

/** Consecutive failures of like operations, without a later success. */
export interface Streak {
  readonly key: Key | undefined;
  readonly count: number;
  readonly first: Pair;
  readonly last: Pair;
  readonly lastAcknowledged: Pair | undefined;
}

/** Whether an operation succeeded, or failed only its precondition. */
export const isServed = (completion: Pick<Operation, 'type' | 'error'> | undefined): boolean =>
  completion !== undefined && (completion.type === 'ok' || isRefusal(completion));

/**
 * Whether a successful write had nothing to change, as in adding a member to a set again. It needs
 * no storage.
 */
export const isNoOp = ({ type, value }: Pick<Operation, 'type' | 'value'>): boolean =>
  type === 'ok' && value === false;

/** By function and by each key that `keysIn` returns, longest first. */
function streaksIn(
  all: readonly Pair[],
  keysIn: (invoke: Operation) => readonly (Key | undefined)[],
): Streak[] {
  type State = { acknowledged?: Pair; streak?: Streak | undefined };
  const byFunction = new Map<string, Map<Key | undefined, State>>();
  for (const pair of all) {
    const { invoke, completion } = pair;
    for (const key of keysIn(invoke)) {
      const byKey = getOrCreate(byFunction, invoke.f, () => new Map<Key | undefined, State>());
      const state = getOrCreate(byKey, key, (): State => ({}));
      if (completion?.type === 'ok') [state.acknowledged, state.streak] = [pair, undefined];
      // A failed precondition is no error, but shows no write either.
      if (isServed(completion)) continue;
      const { count = 0, first = pair } = state.streak ?? {};
      const lastAcknowledged = state.acknowledged;
      state.streak = { key, count: count + 1, first, last: pair, lastAcknowledged };
    }
  }
  return [...byFunction.values()]
    .flatMap((byKey) => [...byKey.values()].flatMap(({ streak }) => streak ?? []))
    .sort((a, b) => b.count - a.count);
}

function writtenKeys(op: Operation): readonly (Key | undefined)[] {
  const { f, value } = op;
  const isWrite = (step: unknown): boolean => !isReadOnly({ f, value: [step] });
  const keys = keysOf(Array.isArray(value) ? { ...op, value: value.filter(isWrite) } : op);
  return keys.length === 0 ? [undefined] : [...new Set(keys)];
}

/** Each repetition costs a request in every test that ends during a fault. */
const fewestFailures = { ofKey: 2, ofFunction: 5 };

const streaksByFunction = (all: readonly Pair[]): Streak[] =>
  streaksIn(all, () => [undefined]).filter(({ count }) => count >= fewestFailures.ofFunction);

/**
 * Returns the streaks of failures: of the workload's repeatable writes by key or, if it declares
 * none, of all operations by function.
 */
export function failingOperations(
  history: History,
  { repeatableWrites }: Pick<Workload, 'repeatableWrites'>,
): readonly Streak[] {
  const all = pairs(history);
  if (repeatableWrites === undefined) return streaksByFunction(all);
  const writes = all.filter(
    ({ invoke, completion }) =>
      repeatableWrites.includes(invoke.f) &&
      !isReadOnly(invoke) &&
      !(completion && (isNoOp(completion) || isDeclinedEmptyValue(completion.error))),
  );
  const byKey = streaksIn(writes, writtenKeys).filter(({ count }) => count >= fewestFailures.ofKey);
  // If keys are written once, none has a streak. An earlier key says nothing about new ones.
  const acrossKeys = streaksByFunction(writes)
    .filter(({ last }) => byKey.every((one) => one.last.invoke.f !== last.invoke.f))
    .map((streak) => ({ ...streak, lastAcknowledged: undefined }));
  return [...acrossKeys, ...byKey];
}

/** The workload's final operations that are reads, and never succeeded on their node. */
export function failedFinalReads(history: History): readonly Streak[] {
  const from = phaseIndex(history, 'final') ?? Infinity;
  const reads = pairs(history).filter(({ invoke }) => invoke.index > from && isReadOnly(invoke));
  return [...Map.groupBy(reads, ({ invoke }) => invoke.node).values()]
    .flatMap((own) => streaksIn(own, ({ key }) => [key]))
    .filter(({ lastAcknowledged }) => lastAcknowledged === undefined);
}
