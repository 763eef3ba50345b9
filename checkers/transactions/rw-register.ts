/**
 * Registers with unique values. A read identifies its writer, but not the previous version, so the
 * version order is inferred: nil comes first, a transaction's read precedes its write, and process
 * and real-time order add more if the model or an assumption about keys respects them.
 */

import { sum } from '#packages/core/sum';
import type { Budget } from './budget.ts';
import { none } from './elements.ts';
import { dependency, GraphBuilder } from './graph.ts';
import type { Inference, Needs, TransactionKind } from './inference.ts';
import type { InitialOptions } from './initial.ts';
import { addOrders, timesOf } from './orders.ts';
import { initial, RegisterHistory, readsOf } from './register-history.ts';
import { registerWords } from './register-words.ts';
import { hasSerialOrder } from './serial-order.ts';
import type { StepNames, Transaction } from './transactions.ts';
import { type KeyAssumptions, VersionOrder, type VersionPair } from './version-order.ts';
import { registerViews } from './views.ts';
import { Accesses } from './visibility/accesses.ts';

const { wr, rw } = dependency;

const names: StepNames = { reads: ['r', 'read'], writes: ['w', 'write'] };

/** Adjacency lists. */
type Lists = (number[] | undefined)[];

function push(lists: Lists, at: number, value: number): void {
  const list = lists[at];
  if (list === undefined) lists[at] = [value];
  else list.push(value);
}

interface Access {
  /** By element. */
  readonly readers: Lists;
  /** By element: the versions that its readers wrote. */
  readonly overwriters: Lists;
  /** By key. */
  readonly readersOfNil: Lists;
  readonly versions: Lists;
}

function addReads(history: RegisterHistory, graph: GraphBuilder): Access {
  // Lists that are filled at scattered places become slow dictionaries unless they have their
  // length.
  const lists = (length: number): Lists => Array.from({ length }, () => undefined);
  const { count, keyNames } = history.elements;
  history.budget.reserve(16 * (count + keyNames.length));
  const access: Access = {
    readers: lists(count),
    overwriters: lists(count),
    readersOfNil: lists(keyNames.length),
    versions: lists(keyNames.length),
  };
  for (const [id, touches] of history.touches.entries()) {
    history.budget.step(touches.length);
    for (const touch of touches) {
      const { key, write } = touch;
      if (write !== none) push(access.versions, key, write);
      for (const read of readsOf(touch)) {
        if (read === initial) push(access.readersOfNil, key, id);
        if (read < 0) continue;
        graph.add(history.writerOf(read), id, wr, read);
        if (!history.isVersion(read)) continue;
        push(access.readers, read, id);
        // Its writer also precedes the overwriter, but a wr edge covers that.
        if (write !== none) push(access.overwriters, read, write);
      }
    }
  }
  return access;
}

function addVersions(history: RegisterHistory, access: Access, graph: GraphBuilder): void {
  const writers = (elements: readonly number[]): number[] =>
    elements.map((element) => history.writerOf(element));
  for (const [key, readers] of access.readersOfNil.entries()) {
    const versions = access.versions[key] ?? [];
    graph.addAll(readers ?? [], writers(versions), rw, versions);
  }
  for (const [element, overwriters] of access.overwriters.entries()) {
    if (overwriters === undefined) continue;
    graph.addAll(access.readers[element] ?? [], writers(overwriters), rw, overwriters);
  }
}

/** Pairs by their earlier version. */
function addPairs(
  history: RegisterHistory,
  pairs: readonly VersionPair[],
  { readers }: Access,
  graph: GraphBuilder,
): void {
  history.budget.reserve(20 * pairs.length);
  const sorted = pairs.toSorted(
    (a, b) => a.before - b.before || a.source - b.source || a.worth - b.worth,
  );
  for (let i = 0; i < sorted.length;) {
    const { before, source, worth } = sorted[i] as VersionPair;
    const after = new Set<number>();
    for (; i < sorted.length; i += 1) {
      const next = sorted[i] as VersionPair;
      if (next.before !== before || next.source !== source || next.worth !== worth) break;
      after.add(next.after);
    }
    const elements = [...after];
    const writers = elements.map((element) => history.writerOf(element));
    graph.addAll([history.writerOf(before)], writers, worth | source, elements);
    graph.addAll(readers[before] ?? [], writers, rw | source, elements);
  }
}

/**
 * The deadline of each transaction. An indeterminate one had taken effect when its first reader
 * completed.
 */
function withFirstReaders(
  deadline: Float64Array,
  { transactions, writerOf }: RegisterHistory,
  { readers }: Access,
): Float64Array {
  for (const [version, ids] of readers.entries()) {
    const writer = writerOf(version);
    if (ids === undefined || transactions[writer]?.status === 'ok') continue;
    for (const id of ids)
      deadline[writer] = Math.min(deadline[id] as number, deadline[writer] as number);
  }
  return deadline;
}

function infer(
  transactions: readonly Transaction[],
  needs: Needs,
  budget: Budget,
  options: RegisterKindOptions,
): Inference {
  const history = new RegisterHistory(transactions, budget, options);
  const graph = new GraphBuilder(transactions.length);
  const times = timesOf(transactions);
  const known = {
    findings: history.findings.kept,
    counts: history.findings.counts,
    committed: sum(history.isCommitted),
    isCommitted: history.isCommitted,
    versions: history.elements.count,
    ambiguity: history.ambiguity,
    accesses: () => new Accesses(history),
    ...times,
    ...registerWords(history),
  };
  const { writerOf } = history;
  if (needs.isFocused && needs.antiDependencies && hasSerialOrder(history, times, budget)) {
    const nothingOpen = { keys: [], writerOf, readersOf: () => [] };
    const views = () => ({ broken: [], pairs: [], missesOwn: [] });
    return { ...known, graph: graph.build(), orders: nothingOpen, hasReaders: false, views };
  }
  const access = addReads(history, graph);
  if (needs.antiDependencies) addVersions(history, access, graph);
  const isAssumed = options.sequentialKeys === true || options.linearizableKeys === true;
  if (needs.antiDependencies || needs.order !== '' || isAssumed) {
    addPairs(history, new VersionOrder(history, needs.order, options).pairs, access, graph);
  }
  addOrders(graph, transactions, history.isCommitted, needs);
  return {
    ...known,
    graph: graph.build(),
    orders: {
      keys: access.versions,
      writerOf,
      readersOf: (version) => access.readers[version] ?? [],
    },
    hasReaders: true,
    deadline: withFirstReaders(times.deadline, history, access),
    views: registerViews(history),
  };
}

export type RegisterKindOptions = KeyAssumptions & InitialOptions;

export const registerTransactions = (options: RegisterKindOptions): TransactionKind => ({
  names,
  valuesIn: (result) => [result ?? null],
  infer: (transactions, needs, budget) => infer(transactions, needs, budget, options),
});
