/**
 * Append-only lists. A read shows all appends in order, so the longest read of a key is its version
 * order (Kingsbury and Alvaro, "Elle", VLDB 2020, section 3). All other reads must be prefixes of
 * it, and appends that it lacks come after it.
 */

import { sum } from '#packages/core/sum';
import type { Budget } from './budget.ts';
import { asList } from './effects.ts';
import { none } from './elements.ts';
import { dependency, GraphBuilder, wwIfCommitted } from './graph.ts';
import type { Inference, Needs, TransactionKind } from './inference.ts';
import type { InitialOptions } from './initial.ts';
import { withoutBeginnings } from './list-beginnings.ts';
import { ListHistory } from './list-history.ts';
import { addKeyOrder } from './list-keys.ts';
import { ListReads } from './list-reads.ts';
import { type ListWording, listWords } from './list-words.ts';
import { addOrders, timesOf } from './orders.ts';
import type { StepNames, Transaction } from './transactions.ts';
import type { KeyAssumptions } from './version-order.ts';
import { listViews } from './views.ts';
import { Accesses } from './visibility/accesses.ts';

const names: StepNames = { reads: ['r', 'read'], writes: ['append'] };

/** Per key: each transaction's first element that was never read. */
function unseenElements({ elements, isSeen, isReal }: ListHistory): readonly number[][] {
  const unseen: number[][] = [];
  for (let element = 0; element < elements.count; element += 1) {
    if (isSeen[element] === 1 || !isReal(element)) continue;
    const key = elements.key[element] as number;
    unseen[key] ??= [];
    const last = unseen[key].at(-1) ?? none;
    if (last === none || elements.writer[last] !== elements.writer[element]) {
      unseen[key].push(element);
    }
  }
  return unseen;
}

/**
 * Write-write edges: between consecutive writers of the version order, and from the last one to all
 * unread appends.
 */
class VersionEdges {
  readonly #history: ListHistory;
  readonly #graph: GraphBuilder;

  constructor(history: ListHistory, graph: GraphBuilder) {
    this.#history = history;
    this.#graph = graph;
  }

  addAll(reads: ListReads, unseen: readonly (readonly number[] | undefined)[]): void {
    const { elements, order } = this.#history;
    for (const [key, all] of order.entries()) {
      const rest = unseen[key] ?? [];
      this.#addOrder(key, all, rest);
      const writers = rest.map((element) => elements.writer[element] as number);
      this.#graph.addAll(reads.ofWhole(key), writers, dependency.rw, rest);
      this.#findDirtyUpdates(key, all);
    }
  }

  /** A possibly aborted write does not separate its neighbours. */
  #addOrder(key: number, all: readonly number[], rest: readonly number[]): void {
    let last = none;
    let lastCertain = none;
    for (const element of all) {
      if (!this.#history.isReal(element)) continue;
      this.#add(key, last, element);
      if (lastCertain !== last && this.#isCertain(element)) this.#add(key, lastCertain, element);
      last = element;
      if (this.#isCertain(element)) lastCertain = element;
    }
    for (const element of rest) {
      this.#add(key, last, element);
      if (lastCertain !== last && this.#isCertain(element)) this.#add(key, lastCertain, element);
    }
  }

  #isCertain(element: number): boolean {
    const { transactions, elements } = this.#history;
    return transactions[elements.writer[element] as number]?.status === 'ok';
  }

  #add(key: number, before: number, after: number): void {
    if (before === none) return;
    const { elements, isDisputed } = this.#history;
    const isCertain = this.#isCertain(before) && this.#isCertain(after) && isDisputed[key] !== true;
    const [from, to] = [elements.writer[before] as number, elements.writer[after] as number];
    this.#graph.add(from, to, isCertain ? dependency.ww : wwIfCommitted, after);
  }

  #findDirtyUpdates(key: number, all: readonly number[]): void {
    const { elements, findings, longest } = this.#history;
    let failed = none;
    for (const element of all) {
      if (this.#history.hasFailed(element)) failed = element;
      if (failed === none || !this.#history.isReal(element)) continue;
      const dirty = failed;
      const words = (): string =>
        `T1 failed, so it did not append ${elements.show(dirty).value} to ${elements.show(dirty).key}; T2 appended ${elements.show(element).value} after it, as a read of ${this.#history.show(key, longest[key] ?? [])} shows.`;
      const writers = [dirty, element].map((one) => elements.writer[one] as number);
      findings.add('dirty-update', writers, words, key);
      failed = none;
    }
  }
}

function infer(
  transactions: readonly Transaction[],
  needs: Needs,
  budget: Budget,
  options: ListKindOptions,
  wording: ListWording,
): Inference {
  const shortened = withoutBeginnings(transactions, options);
  const history = new ListHistory(shortened, budget);
  const graph = new GraphBuilder(transactions.length);
  const reads = new ListReads(history, graph, budget);
  const unseen = unseenElements(history);
  new VersionEdges(history, graph).addAll(reads, unseen);
  addKeyOrder(history, graph, unseen, options);
  addOrders(graph, transactions, history.isCommitted, needs);
  return {
    graph: graph.build(),
    findings: history.findings.kept,
    counts: history.findings.counts,
    committed: sum(history.isCommitted),
    orders: {
      keys: unseen,
      writerOf: (version) => history.elements.writer[version] as number,
      readersOf: () => [],
    },
    versions: history.elements.count,
    hasReaders: false,
    ambiguity: shortened.ambiguity,
    isCommitted: history.isCommitted,
    ...timesOf(transactions),
    views: listViews(history),
    accesses: () => new Accesses(history),
    ...wording(history),
  };
}

export type ListKindOptions = KeyAssumptions & InitialOptions;

export const listTransactions = (
  options: ListKindOptions = {},
  wording: ListWording = listWords,
): TransactionKind => ({
  names,
  valuesIn: asList,
  infer: (transactions, needs, budget) => infer(transactions, needs, budget, options, wording),
});
