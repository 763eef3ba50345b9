/**
 * Histories over many independent objects, whose values are `[key value]`. jepsen.independent
 * prints its tuples as plain vectors, which look like values that are pairs.
 */

import { isNil } from '../unknown-values.ts';
import type { History, Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';
import { badLine, show } from './source.ts';

type Pair = readonly [unknown, unknown];

const isPair = (value: unknown): value is Pair => Array.isArray(value) && value.length === 2;

const isKey = (value: unknown): value is string | number =>
  typeof value === 'string' || typeof value === 'number';

/** The invocation value of a versioned read in Jepsen's etcd tests. */
const isTwoNils = (value: unknown): boolean =>
  isPair(value) && value[0] === null && value[1] === null;

/**
 * Whether the values are `[key value]` tuples: some invocation is `[key nil]`, every client value
 * is a pair, and no completion changes the key. Checking such a history as one object would report
 * false violations.
 */
export function looksIndependent(history: History): boolean {
  let hasKeyedRead = false;
  const invokedKeys = new Map<number, unknown>();
  for (const { process, type, f, key, value } of history) {
    if (process === 'nemesis') continue;
    if (key !== undefined) return false;
    if (isNil(value)) {
      if (type === 'invoke') return false;
      continue;
    }
    if (!isPair(value) || !isKey(value[0])) return false;
    if (type === 'invoke') {
      if (value[1] === null || isTwoNils(value[1])) hasKeyedRead = true;
      else if (f === 'read') return false;
      invokedKeys.set(process, value[0]);
    } else if (invokedKeys.has(process) && invokedKeys.get(process) !== value[0]) {
      return false;
    }
  }
  return hasKeyedRead;
}

/** Whether its values are pairs that could be tuples, though nothing shows that they are. */
export function mayBeIndependent(history: History): boolean {
  let hasPairs = false;
  for (const { process, f, key, value } of history) {
    if (process === 'nemesis' || isNil(value)) continue;
    if (key !== undefined || !isPair(value) || !isKey(value[0])) return false;
    if (f !== 'cas') hasPairs = true;
  }
  return hasPairs;
}

/** Splits every client value as a `[key value]` tuple. Throws BadInput for any other value. */
export function withKeys(read: ReadHistory): ReadHistory {
  const history = read.history.map((op): Operation => {
    if (op.process === 'nemesis' || op.key !== undefined || isNil(op.value)) return op;
    const bad = (problem: string, allowed: string) =>
      badLine(read.files ?? read.file, read.lines[op.index] ?? 0, { problem, allowed });
    if (!isPair(op.value)) throw bad(`value ${show(op.value)}`, 'a tuple [key value]');
    const [key, value] = op.value;
    if (!isKey(key)) throw bad(`key ${show(key)}`, 'a string or a number');
    return { ...op, key, value };
  });
  return { ...read, history };
}
