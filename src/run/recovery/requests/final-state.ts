/** The final reads of a history, and what each may return when it is repeated after the history. */

import { phaseIndex } from '#checkers/final-phase';
import { identity } from '#checkers/identity';
import { accessesOf, keysOf } from '#checkers/lost-writes/accesses';
import type { History, Invocation, Operation } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { lateProposal } from '#workloads/consensus';

/** A read of the final phase, its result, and the results that a repetition may have. */
export interface FinalRead {
  readonly op: Invocation;
  readonly value: unknown;
  allows(value: unknown): boolean;
}

/** Whether some of these writes can turn the result of a read into `value`. */
type Explains = (read: Pair, value: unknown, writes: readonly Invocation[]) => boolean;

const asPair = (op: Invocation, value?: unknown): Pair => ({
  invoke: op as Operation,
  completion: value === undefined ? undefined : ({ ...op, type: 'ok', value } as Operation),
});

const byKey =
  (explains: (before: unknown, after: unknown, written: readonly unknown[]) => boolean): Explains =>
  (read, value, writes) => {
    const after = accessesOf(asPair(read.invoke, value));
    const all = writes.flatMap((op) => accessesOf(asPair(op)));
    return accessesOf(read).every(({ key, value: before }, i) => {
      const written = all.filter((one) => one.key === key).map((one) => one.value);
      return explains(before, after[i]?.value, written);
    });
  };

const registers = byKey((before, after, written) =>
  [before, ...written].some((one) => identity(one) === identity(after)),
);

const elementsOf = (value: unknown) => new Set([value ?? []].flat().map(identity));

const growing = byKey((before, after) => elementsOf(before).isSubsetOf(elementsOf(after)));

const sets = byKey((before, after, written) =>
  elementsOf(before).symmetricDifference(elementsOf(after)).isSubsetOf(elementsOf(written)),
);

const counters = byKey((before, after, written) => {
  const bound = (pick: typeof Math.min): number =>
    written.reduce<number>((sum, delta) => sum + pick(0, Number(delta)), Number(before));
  return bound(Math.min) <= Number(after) && Number(after) <= bound(Math.max);
});

const anything: Explains = () => true;

/** The reads of other workloads consume data, or return only a part of it. */
const byWorkload: Readonly<Record<string, Explains>> = {
  register: registers,
  'lin-kv': registers,
  causal: registers,
  'long-fork': registers,
  'rw-register': registers,
  'list-append': growing,
  'set-full': growing,
  set: sets,
  counter: counters,
  'multi-register': anything,
  store: anything,
  bank: anything,
  monotonic: anything,
};

/** A set has no order. */
const contentOf = (value: unknown): unknown =>
  identity(Array.isArray(value) ? value.map((one) => `${identity(one)}`).sort() : value);

/** The last of each distinct read, unless the nodes disagree, which the checkers report. */
function agreedReads(all: readonly Pair[], finalFrom: number): readonly Pair[] {
  const reads = all.filter(
    ({ invoke, completion }) =>
      invoke.index > finalFrom && completion?.type === 'ok' && isReadOnly(invoke),
  );
  const alike = Map.groupBy(reads, ({ invoke: { f, key, value } }) => identity([f, key, value]));
  return [...alike.values()].flatMap((own) => {
    const byNode = new Map(
      own.map(({ invoke, completion }) => [invoke.node, contentOf(completion?.value)]),
    );
    return new Set(byNode.values()).size === 1 ? own.slice(-1) : [];
  });
}

/**
 * Returns the final reads on which the nodes agreed, so that probes can repeat them. An
 * indeterminate write may still take effect, and with `mayBeStale` so may any other. `laterWrites`
 * are those outside the history, and may grow.
 */
export function finalReadsIn(
  history: History,
  workload: string,
  mayBeStale: boolean,
  laterWrites: readonly Invocation[],
): readonly FinalRead[] {
  const explains = Object.hasOwn(byWorkload, workload) && byWorkload[workload];
  if (!explains) return [];
  const [all, finalFrom] = [pairs(history), phaseIndex(history, 'final') ?? Infinity];
  const unsettled = all
    .filter(({ invoke, completion }) => !isReadOnly(invoke) && completion?.type !== 'fail')
    .filter(
      ({ completion }) => mayBeStale || completion?.type !== 'ok' || completion.index > finalFrom,
    )
    .map(({ invoke }) => invoke);
  return agreedReads(all, finalFrom).map((read) => {
    const { f, key, value } = read.invoke;
    const keys = keysOf(read.invoke);
    const affects = (op: Invocation): boolean =>
      keys.length === 0 || keysOf(op).some((one) => keys.includes(one));
    return {
      op: key === undefined ? { f, value } : { f, key, value },
      value: read.completion?.value,
      allows(found) {
        if (contentOf(found) === contentOf(read.completion?.value)) return true;
        const writes = [...unsettled, ...laterWrites].filter(affects);
        return writes.length > 0 && explains(read, found, writes);
      },
    };
  });
}

/**
 * A late proposal for each decided key, which no write can excuse for returning another value. Keys
 * on which the history already disagrees are left to its checker.
 */
export function decisionsIn(all: readonly Pair[]): readonly FinalRead[] {
  const decided = all.filter(({ completion }) => completion?.type === 'ok');
  return [...Map.groupBy(decided, ({ invoke }) => invoke.key)].flatMap(([key, own]) => {
    const value = own[0]?.completion?.value;
    const allows = (found: unknown): boolean => identity(found) === identity(value);
    const isAgreed = own.every(({ completion }) => allows(completion?.value));
    return key !== undefined && isAgreed ? { op: lateProposal(key), value, allows } : [];
  });
}
