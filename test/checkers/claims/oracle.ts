/** Brute-force oracles that try every order of a tiny history. They use no dependency graphs. */

import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { createKv } from '#packages/core/kv/kv';
import type { Workload } from '#workloads/workload';

/** Must `a` be before `b`? */
type Precedes = (a: Pair, b: Pair) => boolean;

export const realtime: Precedes = (a, b) =>
  a.completion?.type === 'ok' && a.completion.index < b.invoke.index;
export const sameProcess: Precedes = (a, b) =>
  a.invoke.process === b.invoke.process && a.invoke.index < b.invoke.index;
export const anyOrder: Precedes = () => false;

/** Whether some order has only acceptable prefixes. Indeterminate operations may be omitted. */
function someOrder(
  all: readonly Pair[],
  precedes: Precedes,
  accepts: (order: readonly Pair[]) => boolean,
): boolean {
  const extend = (order: readonly Pair[]): boolean => {
    const left = all.filter((pair) => !order.includes(pair));
    if (left.every(({ completion }) => completion?.type !== 'ok')) return true;
    return left.some((pair) => {
      const waits = left.some(
        (other) => other !== pair && other.completion?.type === 'ok' && precedes(other, pair),
      );
      return !waits && accepts([...order, pair]) && extend([...order, pair]);
    });
  };
  return extend([]);
}

const notFailed = (history: History): readonly Pair[] =>
  pairs(history).filter(({ completion }) => completion?.type !== 'fail');

/**
 * Whether executing the operations on one store, in some real-time order, returns these results.
 */
export function isLinearizable(history: History, workload: Workload): boolean {
  const all = notFailed(history);
  return someOrder(all, realtime, (order) => {
    const kv = createKv();
    for (const [i, { invoke, completion }] of order.entries()) {
      const call = workload.call(invoke);
      const answer = call.f === 'read' || call.f === 'read-many' ? kv.query(call) : kv.apply(call);
      if (i < order.length - 1 || completion?.type !== 'ok') continue;
      if (answer.kind !== 'ok') return false;
      const expected = workload.completion(invoke, { kind: 'ok', result: answer.result });
      if (
        expected.type !== 'ok' ||
        JSON.stringify(expected.value) !== JSON.stringify(completion.value)
      ) {
        return false;
      }
    }
    return true;
  });
}

/** Whether some order makes the observed value of every key non-decreasing. */
export function onlyGrows(
  observed: readonly { readonly pair: Pair; readonly seen: Readonly<Record<string, number>> }[],
  precedes: Precedes,
): boolean {
  const seenBy = new Map(observed.map(({ pair, seen }) => [pair, seen]));
  const all = observed.map(({ pair }) => pair);
  return someOrder(all, precedes, (order) => {
    const last = order.at(-1);
    const seen = (last && seenBy.get(last)) ?? {};
    return order
      .slice(0, -1)
      .every((pair) =>
        Object.entries(seenBy.get(pair) ?? {}).every(
          ([key, value]) => seen[key] === undefined || value <= (seen[key] as number),
        ),
      );
  });
}

/** A register access: the value it read (`finds`) and the value it wrote (`leaves`). */
export interface OracleAccess {
  readonly process: unknown;
  readonly key: string;
  readonly finds?: unknown;
  readonly leaves?: unknown;
}

/**
 * Causal convergence: in some total order that respects causality, each read returns the last write
 * in its causal past.
 */
export function isCausal(accesses: readonly OracleAccess[]): boolean {
  const writerOf = (a: OracleAccess) =>
    accesses.find(
      (b) => b !== a && b.leaves !== undefined && b.key === a.key && b.leaves === a.finds,
    );
  const isRead = (a: OracleAccess) => a.finds !== undefined;
  if (accesses.some((a) => isRead(a) && a.finds !== null && writerOf(a) === undefined))
    return false;
  const pasts = accesses.map((a, i) => {
    const past = new Set<OracleAccess>();
    const add = (one: OracleAccess, at: number): void => {
      accesses.forEach((b, j) => {
        const isBefore =
          (b.process === one.process && j < at) || (isRead(one) && writerOf(one) === b);
        if (!isBefore || past.has(b)) return;
        past.add(b);
        add(b, j);
      });
    };
    add(a, i);
    return past;
  });
  const pastOf = (a: OracleAccess): ReadonlySet<OracleAccess> =>
    pasts[accesses.indexOf(a)] ?? new Set();
  if (accesses.some((a) => pastOf(a).has(a))) return false;
  const extend = (order: readonly OracleAccess[]): boolean => {
    const left = accesses.filter((a) => !order.includes(a));
    if (left.length === 0) return true;
    return left.some((a) => {
      if (left.some((b) => pastOf(a).has(b))) return false;
      const visible = order.findLast(
        (b) => b.key === a.key && b.leaves !== undefined && pastOf(a).has(b),
      );
      const isRight = !isRead(a) || (visible?.leaves ?? null) === a.finds;
      return isRight && extend([...order, a]);
    });
  };
  return extend([]);
}
