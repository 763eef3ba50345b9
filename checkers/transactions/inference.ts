/**
 * What is inferred from a history: a dependency graph, the anomalies that need no cycle, and
 * explanations of edges.
 */

import type { BadInput } from '#packages/core/errors';
import type { AnomalyName, Order } from './anomalies.ts';
import type { Budget } from './budget.ts';
import type { Finding } from './findings.ts';
import type { Graph } from './graph.ts';
import type { OpenOrders } from './open-orders.ts';
import type { ValuesIn } from './reads-from.ts';
import type { CycleStep } from './search.ts';
import type { StepNames, Transaction } from './transactions.ts';
import type { Views } from './views.ts';
import type { Accesses } from './visibility/accesses.ts';

export interface Inference {
  readonly graph: Graph;
  readonly findings: readonly Finding[];
  /** Including the findings that were not kept. */
  readonly counts: ReadonlyMap<AnomalyName, number>;
  /** Successful transactions, and indeterminate ones whose writes were observed. */
  readonly committed: number;
  readonly isCommitted: Uint8Array;
  /** Versions whose order no read reveals. */
  readonly orders: OpenOrders;
  /** An upper bound of the version numbers. */
  readonly versions: number;
  /** Whether unordered versions were read. Only then does finding a version order need a search. */
  readonly hasReaders: boolean;
  /** Per transaction: the history index by which it had taken effect; Infinity if unknown. */
  readonly deadline: Float64Array;
  /** Per transaction: the history index of its invocation. */
  readonly invoked: Float64Array;
  /** Called only for monotonic atomic view. */
  readonly views: () => Views;
  /** Called only for read atomic and causal consistency. */
  readonly accesses: () => Accesses;
  /**
   * Set if an initial value is written again, so that the writer of a read is only a guess. A guess
   * without anomalies explains the history; any other proves nothing, and this error is thrown.
   */
  readonly ambiguity?: BadInput | undefined;
  /** The steps of a transaction, if the user knows them in another form. */
  readonly describe?: (transaction: Transaction) => string;
  /** Why the first comes before the second, in a sentence without its full stop. */
  explain(step: CycleStep, nameOf: (transaction: number) => string): string;
  /** The same in a few words, for a drawing. */
  label(step: CycleStep): string;
}

/** What a check needs of the graph. */
export interface Needs {
  /** The strongest order that the wanted models respect. */
  readonly order: Order;
  /**
   * Whether only the wanted models are decided. A graph may then be empty, if the history is known
   * to be strictly serializable.
   */
  readonly isFocused: boolean;
  /** False if no model that will be decided forbids a cycle with an anti-dependency. */
  readonly antiDependencies: boolean;
}

export interface TransactionKind {
  readonly names: StepNames;
  readonly valuesIn: ValuesIn;
  /**
   * With anti-dependencies, the graph has process and real-time edges whatever the models, because
   * they guide the search for a version order. Throws LimitReached, and BadInput for a history that
   * cannot be checked.
   */
  infer(transactions: readonly Transaction[], needs: Needs, budget: Budget): Inference;
}
