/**
 * A fast proof of serializability: executes the transactions one at a time, each when the table
 * matches all its reads. Only success is meaningful. A transaction waits while another still has to
 * read a version that it would replace, so the search never backtracks.
 */

import type { Pair } from '#packages/core/history/pairs';
import type { Budget } from '../transactions/budget.ts';
import { isOpenCount, type PredicateStep, recordedSteps } from './steps.ts';

/** The versions of a row. */
const [absent, present, deleted] = [0, 1, 2];

/**
 * Beyond this many transactions that are not ready, the search gives up, so that it takes linear
 * time.
 */
const waitingMax = 1000;

/** The version that a transaction finds, and the one that it leaves. */
interface Access {
  readonly row: number;
  readonly before: number;
  after: number;
}

/** What the proof needs of a transaction, compact enough to keep for a whole history. */
export interface Summary {
  /**
   * Each access as one number. Empty if it failed, and undefined if they are contradictory or not
   * all known.
   */
  readonly packed: readonly number[] | undefined;
  readonly start: number;
  /** Infinity unless it certainly committed. */
  readonly end: number;
  readonly hasSelected: boolean;
}

/** Higher rows would not pack exactly. */
const rowMax = 2 ** 48;
const pack = ({ row, before, after }: Access): number => row * 9 + before * 3 + after;
const unpack = (packed: number): Access => ({
  row: Math.floor(packed / 9),
  before: Math.floor((packed % 9) / 3),
  after: packed % 3,
});

interface Transaction {
  readonly accesses: readonly Access[];
  readonly start: number;
  /** Infinity if it is indeterminate. */
  readonly end: number;
}

/** Undefined if the steps contradict each other, or a count leaves its rows open. */
function accessesOf(steps: readonly PredicateStep[]): Access[] | undefined {
  const rows = new Map<number, Access>();
  const touch = (row: number, before: number, after = before): boolean => {
    if (row > rowMax) return false;
    const access = rows.get(row);
    if (access === undefined) rows.set(row, { row, before, after });
    else if (access.after === before) access.after = after;
    else return false;
    return true;
  };
  const isConsistent = steps.every((step, i) => {
    if (step[0] === 'insert') return touch(step[1], absent, present);
    if (step[0] === 'delete') return touch(step[1], present, deleted);
    if (step[2] === null) return true;
    if (step[0] === 'count') return !isOpenCount(steps, i);
    const [[from, to], ids] = step.slice(1) as [readonly [number, number], readonly number[]];
    let found = 0;
    for (let row = from; row <= to; row += 1) {
      const version = ids.includes(row) ? present : ids.includes(-row) ? deleted : absent;
      if (version !== absent) found += 1;
      if (!touch(row, version)) return false;
    }
    return found === ids.length;
  });
  return isConsistent ? [...rows.values()] : undefined;
}

export function summaryOf({ invoke, completion }: Pair): Summary {
  const isOk = completion?.type === 'ok';
  const steps = recordedSteps({ invoke, completion });
  return {
    packed: completion?.type === 'fail' ? [] : accessesOf(steps)?.map(pack),
    start: invoke.index,
    end: isOk ? completion.index : Infinity,
    hasSelected: isOk && steps.some(([f]) => f === 'select'),
  };
}

/** The committed transactions, and the indeterminate ones whose writes they saw. */
function committedOf(
  group: readonly Summary[],
  budget: Budget | undefined,
): Transaction[] | undefined {
  const all: Transaction[] = [];
  const seen = new Map<number, number>();
  for (const { packed, start, end } of group) {
    if (packed === undefined) return undefined;
    budget?.step(1 + packed.length);
    const accesses = packed.map(unpack);
    all.push({ accesses, start, end });
    if (end === Infinity) continue;
    for (const { row, before } of accesses) {
      if (before > (seen.get(row) ?? absent)) seen.set(row, before);
    }
  }
  const wasSeen = ({ row, before, after }: Access): boolean =>
    before < after && after <= (seen.get(row) ?? absent);
  return all.filter(({ accesses, end }) => end < Infinity || accesses.some(wasSeen));
}

class Table {
  /** By row: its version, and how many transactions have yet to find each version. */
  readonly #rows = new Map<number, { version: number; readonly readers: number[] }>();

  constructor(transactions: readonly Transaction[]) {
    for (const { accesses } of transactions) {
      for (const { row, before } of accesses) {
        if (!this.#rows.has(row)) this.#rows.set(row, { version: absent, readers: [0, 0, 0] });
        this.#count(row, before, 1);
      }
    }
  }

  #count(row: number, version: number, change: number): void {
    const readers = this.#rows.get(row)?.readers ?? [];
    readers[version] = (readers[version] ?? 0) + change;
  }

  /** Returns false, and changes nothing, if the transaction is not ready. */
  execute({ accesses }: Transaction): boolean {
    const isReady = accesses.every(({ row, before, after }) => {
      const state = this.#rows.get(row);
      return state?.version === before && (before === after || state.readers[before] === 1);
    });
    if (!isReady) return false;
    for (const { row, before, after } of accesses) {
      this.#count(row, before, -1);
      const state = this.#rows.get(row);
      if (state !== undefined) state.version = after;
    }
    return true;
  }
}

/**
 * Whether a serial order was found for these transactions, which are in invocation order.
 * `isStrict`: it must respect real time.
 */
export function provesSerializable(
  group: readonly Summary[],
  isStrict: boolean,
  budget?: Budget,
): boolean {
  const transactions = committedOf(group, budget);
  if (transactions === undefined) return false;
  const table = new Table(transactions);
  const waiting: Transaction[] = [];
  for (const transaction of transactions) {
    if (waiting.length > waitingMax) return false;
    if (isStrict && waiting.some(({ end }) => end < transaction.start)) return false;
    if (!table.execute(transaction)) {
      waiting.push(transaction);
      continue;
    }
    for (let at = 0; at !== -1;) {
      at = waiting.findIndex((one) => table.execute(one));
      if (at !== -1) waiting.splice(at, 1);
    }
  }
  return waiting.length === 0;
}
