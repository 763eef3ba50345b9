/**
 * Lists that are not initially empty. The initial prefix is stripped from all reads, which leaves
 * what transactions appended.
 */

import { BadInput } from '#packages/core/errors';
import { describeOperation, show } from '#packages/core/history/source';
import { identity } from '../identity.ts';
import { asList, isReadStep } from './effects.ts';
import { firstReads, type InitialOptions, initOf } from './initial.ts';
import { type List, startsWith } from './list-history.ts';
import type { Step, Transaction } from './transactions.ts';

/** A read that lacks a part of the initial prefix. */
export interface LostBeginning {
  readonly id: number;
  readonly key: unknown;
  readonly list: List;
  readonly beginning: List;
}

export interface WithoutBeginnings {
  /** Without the reads that lack the prefix. */
  readonly transactions: readonly Transaction[];
  readonly lost: readonly LostBeginning[];
  readonly beginningOf: (key: unknown) => List;
  /** See `Inference`. */
  readonly ambiguity?: BadInput | undefined;
}

/** The part of each first read that no transaction appended. */
function unwrittenBeginnings(transactions: readonly Transaction[]): (key: unknown) => List {
  const written = new Map<string | number, Set<string | number>>();
  for (const { steps } of transactions) {
    for (const [f, name, value] of steps) {
      if (isReadStep(f)) continue;
      const key = identity(name);
      written.set(key, (written.get(key) ?? new Set()).add(identity(value)));
    }
  }
  const first = firstReads(transactions, () => true);
  return (name) => {
    const key = identity(name);
    const list = asList(first.get(key));
    const end = list.findIndex((value) => written.get(key)?.has(identity(value)));
    return end < 0 ? list : list.slice(0, end);
  };
}

/** An initial element that is also appended would not identify its writer, unless that failed. */
function ambiguityIn(
  transactions: readonly Transaction[],
  beginningOf: (key: unknown) => List,
): BadInput | undefined {
  for (const { invoke, steps, status } of transactions) {
    for (const [f, key, value] of status === 'fail' ? [] : steps) {
      if (isReadStep(f)) continue;
      if (!beginningOf(key).some((one) => identity(one) === identity(value))) continue;
      return new BadInput(
        `operation ${invoke.index}, ${describeOperation(invoke)}: appends ${show(value)}, which is an initial value. Allowed: initial values that are never written, so that a read identifies its writer.`,
      );
    }
  }
  return undefined;
}

export function withoutBeginnings(
  transactions: readonly Transaction[],
  options: InitialOptions,
): WithoutBeginnings {
  if (options.init === undefined && options.initFromFirstRead !== true) {
    return { transactions, lost: [], beginningOf: () => [] };
  }
  const beginningOf =
    options.initFromFirstRead === true
      ? unwrittenBeginnings(transactions)
      : (key: unknown): List => asList(initOf(options, key));
  const ambiguity = ambiguityIn(transactions, beginningOf);
  const lost: LostBeginning[] = [];
  const shorter = transactions.map((one, id): Transaction => {
    if (!one.isAnswered) return one;
    const steps = one.steps.flatMap(([f, key, value]): Step[] => {
      const beginning = beginningOf(key);
      if (!isReadStep(f) || beginning.length === 0) return [[f, key, value]];
      const list = asList(value);
      if (startsWith(list, beginning)) return [[f, key, list.slice(beginning.length)]];
      lost.push({ id, key, list, beginning });
      return [];
    });
    return { ...one, steps };
  });
  return { transactions: shorter, lost, beginningOf, ambiguity };
}
