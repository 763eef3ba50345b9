/**
 * Monotonic atomic view (Bailis et al. 2013): once a transaction has read one write of another, its
 * later reads miss none of the other's writes. What misses one is called OTV, "observed transaction
 * vanishes".
 */

import { pushTo } from '#packages/core/maps';
import { isReadStep } from './effects.ts';
import { none } from './elements.ts';
import type { Finding } from './findings.ts';
import { dependency } from './graph.ts';
import type { Inference } from './inference.ts';
import type { List, ListHistory } from './list-history.ts';
import { initial, type RegisterHistory } from './register-history.ts';
import type { CycleStep } from './search.ts';
import type { Pair } from './trials.ts';

/** The reader saw a write of the writer of `before`, and then read `after`. */
interface ViewPair extends Pair {
  readonly reader: number;
}

export interface Views {
  /**
   * A reader, and a writer of which it saw one write and then missed another, under every version
   * order.
   */
  readonly broken: readonly (readonly [reader: number, writer: number])[];
  /** Pairs of versions that must be in this order for all views to be atomic. */
  readonly pairs: readonly ViewPair[];
  /** The first read that lacks an earlier write of its own transaction, if there is one. */
  readonly missesOwn: readonly Finding[];
}

/** What reads of one kind show. */
interface Reader {
  isRead(f: string): boolean;
  /** The transactions whose effects the read shows. */
  writersOf(id: number, key: number, value: unknown): Iterable<number>;
  /**
   * `owed`: the last writes to this key of the transactions that earlier reads of the same
   * transaction have shown.
   */
  onRead(id: number, key: number, value: unknown, owed: Iterable<number>): void;
}

/**
 * A transaction of this many steps, such as one that loads the data, is indexed once rather than
 * for each of its readers.
 */
const cachedFrom = 64;

/** Visits the reads of every transaction in order. */
function observe(
  { transactions, elements, budget }: ListHistory | RegisterHistory,
  reader: Reader,
): void {
  const cache = new Map<number, ReadonlyMap<number, number>>();
  const lastWritesOf = (writer: number): ReadonlyMap<number, number> => {
    const steps = transactions[writer]?.steps ?? [];
    const writes = new Map<number, number>();
    for (const [f, name, value] of steps) {
      const key = elements.keyOf(name);
      if (!reader.isRead(f)) writes.set(key, elements.find(key, value));
    }
    if (steps.length >= cachedFrom) cache.set(writer, writes);
    return writes;
  };
  for (const [id, { isAnswered, steps }] of transactions.entries()) {
    if (!isAnswered || steps.length < 2) continue;
    const reads = steps.filter(([f]) => reader.isRead(f));
    const observed = new Set([id]);
    // By key that is read, then by observed transaction.
    const owed = new Map(
      reads.map(([, name]) => [elements.keyOf(name), new Map<number, number>()]),
    );
    for (const [at, [, name, value]] of reads.entries()) {
      const key = elements.keyOf(name);
      if (at > 0) reader.onRead(id, key, value, owed.get(key)?.values() ?? []);
      if (at === reads.length - 1) break;
      for (const writer of reader.writersOf(id, key, value)) {
        if (writer === none || observed.has(writer)) continue;
        observed.add(writer);
        const writes = cache.get(writer) ?? lastWritesOf(writer);
        for (const other of (writes.size < owed.size ? writes : owed).keys()) {
          budget.step();
          const element = writes.get(other);
          if (element !== undefined) owed.get(other)?.set(writer, element);
        }
      }
    }
  }
}

/**
 * `missed`: which of the transaction's earlier writes to the key a read should show and does not.
 */
function missedOwnWrite(
  { transactions, elements, findings }: ListHistory | RegisterHistory,
  missed: (key: number, value: unknown, own: readonly number[]) => number | undefined,
): readonly Finding[] {
  if (!findings.counts.has('internal')) return [];
  for (const [id, { isAnswered, steps }] of transactions.entries()) {
    const own = new Map<number, number[]>();
    for (const [f, name, value] of isAnswered ? steps : []) {
      const key = elements.keyOf(name);
      if (!isReadStep(f)) pushTo(own, key, elements.find(key, value));
      const element = isReadStep(f) ? missed(key, value, own.get(key) ?? []) : undefined;
      if (element === undefined) continue;
      const words = `T1 wrote ${elements.show(element).value} to ${elements.showKey(key)}, and its later read does not show that.`;
      return [{ name: 'own-write-missed', transactions: [id], words }];
    }
  }
  return [];
}

/**
 * A list shows the effects of every transaction that appended to it, not only those of the last
 * one.
 */
export const listViews = (history: ListHistory) => (): Views => {
  const { elements } = history;
  const broken: (readonly [number, number])[] = [];
  const elementsIn = (key: number, value: unknown): number[] =>
    ((value ?? []) as List).map((one) => elements.find(key, one));
  observe(history, {
    isRead: isReadStep,
    writersOf: (_, key, value) => elementsIn(key, value).map((one) => elements.writer[one] ?? none),
    onRead(id, key, value, owed) {
      let shown: ReadonlySet<number> | undefined;
      for (const element of owed) {
        shown ??= new Set(elementsIn(key, value));
        if (!shown.has(element)) broken.push([id, elements.writer[element] as number]);
      }
    },
  });
  const missesOwn = missedOwnWrite(history, (key, value, own) => {
    const shown = new Set(elementsIn(key, value));
    return own.find((element) => !shown.has(element));
  });
  return { broken, pairs: [], missesOwn };
};

export const registerViews = (history: RegisterHistory) => (): Views => {
  const broken: (readonly [number, number])[] = [];
  const pairs: ViewPair[] = [];
  observe(history, {
    isRead: isReadStep,
    writersOf(id, key, value) {
      const read = history.versionOf(id, key, value);
      return read < 0 ? [] : [history.writerOf(read)];
    },
    onRead(id, key, value, owed) {
      const read = history.versionOf(id, key, value);
      for (const element of owed) {
        if (element === read) continue;
        if (read === initial) broken.push([id, history.writerOf(element)]);
        else if (history.isVersion(read)) pairs.push({ before: element, after: read, reader: id });
      }
    },
  });
  const missesOwn = missedOwnWrite(history, (key, value, own) =>
    history.elements.find(key, value) === own.at(-1) ? undefined : own.at(-1),
  );
  return { broken, pairs, missesOwn };
};

/** Explains a cycle among writers, with the readers whose views order them. */
export function viewCycleWitness(
  cycle: readonly CycleStep[],
  pairs: readonly ViewPair[],
  inference: Inference,
): Omit<Finding, 'name'> {
  const numbers = new Map<number, number>();
  const nameOf = (id: number): string => {
    if (!numbers.has(id)) numbers.set(id, numbers.size + 1);
    return `T${numbers.get(id)}`;
  };
  // Session order is transitive.
  const isSession = (at: number): boolean => cycle[at]?.kind === dependency.process;
  const steps = cycle.filter((_, at) => !(isSession(at) && isSession(at - 1)));
  const byLater = Map.groupBy(pairs, ({ after }) => after);
  const sentences = steps.map((first, at) => {
    const step = { ...first, to: (steps[(at + 1) % steps.length] as CycleStep).from };
    const [from, to] = [nameOf(step.from), nameOf(step.to)];
    const pair = byLater
      .get(step.about)
      ?.find(({ before }) => inference.orders.writerOf(before) === step.from);
    const reason =
      pair === undefined
        ? inference.explain(step, nameOf)
        : `${nameOf(pair.reader)} read from ${from}, and then read the version of ${to} of a key that both wrote`;
    return `${from} comes before ${to}: ${reason}.`;
  });
  return {
    words: [...sentences, 'These dependencies form a cycle.'].join('\n'),
    transactions: [...numbers.keys()],
  };
}
