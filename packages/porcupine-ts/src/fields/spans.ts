/**
 * Infers intervals for indeterminate writes. If a read observed a value that only one such write
 * produces, that write took effect, and can be treated as completed within a narrow interval.
 */

import type { Span } from '../model.ts';
import type { Operation } from '../operation.ts';
import { partitionPoint } from '../partition-point.ts';
import { none } from '../search/effects.ts';
import { at } from '../search/ints.ts';
import type { Problem } from '../search/problem.ts';

type AnyOperation = Operation<unknown, unknown>;

export const returnOf = (op: AnyOperation): number =>
  op.kind === 'completed' ? op.return : Infinity;

/** The readers and writers of one register value. `writer` is meaningful if there is only one. */
interface ValueUse {
  writers: number;
  writer: number;
  readonly readers: number[];
}

/**
 * The intersection of two intervals. Disjoint ones yield the later start, so that the search still
 * finds the contradiction.
 */
export function narrowed(a: Span, b: Span | undefined): Span {
  if (b === undefined) return a;
  const call = Math.max(a.call, b.call);
  return { call, return: Math.max(call, Math.min(a.return, b.return)) };
}

/** Per operation: its inferred interval, if it is an observed indeterminate write. */
export function registerSpans(
  p: Pick<Problem<unknown, unknown, unknown>, 'effectOf' | 'operations' | 'register' | 'required'>,
): readonly (Span | undefined)[] {
  const spans: (Span | undefined)[] = p.operations.map(() => undefined);
  const { register } = p;
  if (register === undefined) return spans;
  const uses = Array.from({ length: register.values.size }, (_, value): ValueUse => {
    return { writers: value === register.initial ? 1 : 0, writer: none, readers: [] };
  });
  const required = new Set(p.required);
  for (const [i, effect] of p.effectOf.entries()) {
    const written = uses[at(register.to, effect)];
    if (written !== undefined) {
      written.writers += 1;
      written.writer = i;
    }
    if (required.has(i)) uses[at(register.from, effect)]?.readers.push(i);
  }
  const latestCallBefore = latestCallLookup(
    Array.from(p.required, (i) => p.operations[i] as AnyOperation),
  );
  for (const { writers, writer, readers } of uses) {
    const op = p.operations[writer];
    if (writers !== 1 || readers.length === 0 || op?.kind !== 'unknown') continue;
    const reads = readers.map((i) => p.operations[i] as AnyOperation);
    const lastCall = reads.reduce((latest, one) => Math.max(latest, one.call), -Infinity);
    const firstReturn = reads.reduce((first, one) => Math.min(first, returnOf(one)), Infinity);
    const call = latestCallBefore(lastCall, reads);
    spans[writer] = {
      call: Math.max(op.call, call),
      return: Math.max(op.call, call, firstReturn),
    };
  }
  return spans;
}

/** Returns a lookup of the latest call among the operations that returned before a time. */
function latestCallLookup(
  byReturn: readonly AnyOperation[],
): (time: number, excluded: readonly AnyOperation[]) => number {
  return (time, excluded) => {
    let latest = -Infinity;
    // It is usually among the last to return. Missing it only widens the interval.
    for (
      let n = countBefore(byReturn, time) - 1, scanned = 0;
      n >= 0 && scanned < 16;
      n -= 1, scanned += 1
    ) {
      const op = byReturn[n] as AnyOperation;
      if (!excluded.includes(op)) latest = Math.max(latest, op.call);
    }
    return latest;
  };
}

function countBefore(byReturn: readonly AnyOperation[], time: number): number {
  return partitionPoint(byReturn.length, (i) => returnOf(byReturn[i] as AnyOperation) < time);
}
