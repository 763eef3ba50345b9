/** Suggests a forgotten `--init`: an initial value that would make the history valid. */

import { canonical as identity } from '../canonical.ts';
import { isObject } from '../unknown-values.ts';
import { collections, lists, oldValues, registers, transactions } from './accesses.ts';
import type { History } from './operation.ts';
import { type Pair, pairs } from './pairs.ts';

const succeeded = (all: readonly Pair[]): readonly Pair[] =>
  all.filter(({ completion }) => completion?.type === 'ok');

/** A value that was read, or matched by a cas, before any write of it began. */
const unwritten = (all: readonly Pair[]): unknown => oldValues(registers, all)[0]?.value;

/** The elements that a set, a queue or a stack returned before they were added. */
function neverAdded(all: readonly Pair[]): readonly unknown[] {
  const values = oldValues(collections, all).map(({ value }) => value);
  return [...new Map(values.map((value) => [identity(value), value])).values()];
}

/** The first read's value, minus the additions that completed before it. */
function startOfCounter(all: readonly Pair[]): number | undefined {
  const read = succeeded(all).find(({ invoke }) => invoke.f === 'read');
  if (typeof read?.completion?.value !== 'number') return undefined;
  const before = succeeded(all).filter(
    ({ invoke, completion }) =>
      invoke.f === 'add' && (completion?.index ?? Infinity) < read.invoke.index,
  );
  return before.reduce((sum, { invoke }) => sum - Number(invoke.value), read.completion.value);
}

/** By name: the first value that was read before any write of it began. */
function startOfRegisters(all: readonly Pair[]): Readonly<Record<string, unknown>> {
  const first = new Map<string, unknown>();
  for (const { key, value } of oldValues(transactions, all))
    if (!first.has(String(key))) first.set(String(key), value);
  return Object.fromEntries(first);
}

/** By name: the elements that were read before any append of them began. */
function startOfLists(all: readonly Pair[]): Readonly<Record<string, unknown>> {
  const first = new Map<string, Map<string, unknown>>();
  for (const { key, value } of oldValues(lists, all)) {
    const elements = first.get(String(key)) ?? new Map<string, unknown>();
    first.set(String(key), elements.set(identity(value), value));
  }
  return Object.fromEntries([...first].map(([name, elements]) => [name, [...elements.values()]]));
}

/** The value that all names share, which is shorter to type. */
function sharedBy(byName: Readonly<Record<string, unknown>>): unknown {
  const [first, ...others] = Object.values(byName);
  const isShared = others.every((one) => identity(one) === identity(first));
  return isShared && !isObject(first) ? first : undefined;
}

/** True if a release may have preceded every acquire. */
function initiallyHeld(all: readonly Pair[]): true | undefined {
  const acquired = new Map<unknown, number>();
  for (const { invoke, completion } of succeeded(all)) {
    if (invoke.f !== 'acquire' || completion === undefined || completion.value === false) continue;
    const earliest = acquired.get(invoke.key) ?? Infinity;
    acquired.set(invoke.key, Math.min(earliest, completion.index));
  }
  const isEarly = ({ invoke: { f, key, index }, completion }: Pair): boolean =>
    f === 'release' && completion?.type !== 'fail' && index < (acquired.get(key) ?? Infinity);
  return all.some(isEarly) ? true : undefined;
}

/** By model: infers a possible initial value. */
const guesses: Readonly<Record<string, (all: readonly Pair[]) => unknown>> = {
  register: unwritten,
  'cas-register': unwritten,
  sequential: unwritten,
  causal: unwritten,
  eventual: unwritten,
  kv: unwritten,
  'multi-register': startOfRegisters,
  counter: startOfCounter,
  'counter-bounds': startOfCounter,
  'rw-register': startOfRegisters,
  'long-fork': (all) => sharedBy(startOfRegisters(all)),
  'list-append': startOfLists,
  set: neverAdded,
  'set-full': neverAdded,
  queue: neverAdded,
  'total-queue': neverAdded,
  stack: (all) => neverAdded(all).toReversed(),
  mutex: initiallyHeld,
};

/** The default initial values, which the check has already tried. */
const defaults: Readonly<Record<string, unknown>> = {
  kv: '',
  'multi-register': {},
  'rw-register': {},
  'list-append': {},
  counter: 0,
  'counter-bounds': 0,
  set: [],
  'set-full': [],
  queue: [],
  'total-queue': [],
  stack: [],
};

/**
 * Suggests an initial value for a history that is invalid without one, if `fits` accepts some
 * value.
 */
export async function missingInit(
  model: string,
  history: History,
  fits: (init: unknown) => boolean | Promise<boolean>,
): Promise<string | undefined> {
  const guess = guesses[model]?.(pairs(history));
  if (guess === undefined || identity(guess) === identity(defaults[model])) return undefined;
  const shared = model === 'rw-register' && isObject(guess) ? sharedBy(guess) : undefined;
  const init = shared !== undefined && (await fits(shared)) ? shared : guess;
  if (init === guess && !(await fits(guess))) return undefined;
  const text = JSON.stringify(init);
  const typed = /^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  const wasSo = model === 'mutex' ? 'it was held' : `${text} was there`;
  return `The history is valid if ${wasSo} initially. If so, add --init ${typed}`;
}
