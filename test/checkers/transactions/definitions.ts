/**
 * Brute-force definitions of the isolation levels, independent of the checkers. A history satisfies
 * a level if, for some set of committed indeterminate transactions and some version order, the
 * direct serialization graph has no cycle that the level forbids (Adya 1999; Bailis et al. 2013 for
 * monotonic atomic view; Cerone and Gotsman 2016 for snapshot isolation).
 */

import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';

type Step = readonly [f: string, key: string, value: unknown];
type Order = 'none' | 'process' | 'realtime';

interface Txn {
  readonly pair: Pair;
  readonly type: 'ok' | 'info' | 'fail';
  /** Without the reads that have no result. */
  readonly steps: readonly Step[];
}

/** A write, its transaction, and whether it is that transaction's final write to the key. */
interface Write {
  readonly txn: Txn;
  readonly step: Step;
  readonly value: unknown;
  readonly isLast: boolean;
}

const txnsOf = (history: History): Txn[] =>
  pairs(history).map((pair) => {
    const type = pair.completion?.type ?? 'info';
    const all = (pair.completion ?? pair.invoke).value as readonly Step[];
    const steps = all.filter(([, , value]) => type === 'ok' || value !== null);
    return { pair, type: type as Txn['type'], steps };
  });

const isRead = ([f]: Step): boolean => f === 'r';

function writesTo(key: string, txns: readonly Txn[]): Write[] {
  return txns.flatMap((txn) => {
    const own = txn.steps.filter((step) => !isRead(step) && step[1] === key);
    return own.map((step, i) => ({ txn, step, value: step[2], isLast: i === own.length - 1 }));
  });
}

function permutations<T>(all: readonly T[]): T[][] {
  if (all.length === 0) return [[]];
  return all.flatMap((first, i) =>
    permutations(all.toSpliced(i, 1)).map((rest) => [first, ...rest]),
  );
}

const product = <T>(lists: readonly (readonly T[])[]): T[][] =>
  lists.reduce<T[][]>((all, list) => all.flatMap((one) => list.map((x) => [...one, x])), [[]]);

const subsets = <T>(all: readonly T[]): T[][] =>
  all.reduce<T[][]>((found, one) => found.flatMap((set) => [set, [...set, one]]), [[]]);

const startsWith = (list: readonly unknown[], start: readonly unknown[]): boolean =>
  start.every((value, i) => list[i] === value);

/** A relation among transactions, as rows of bits. */
type Relation = readonly number[];

const closure = (relation: Relation): Relation => {
  const rows = [...relation];
  for (let k = 0; k < rows.length; k += 1) {
    for (let i = 0; i < rows.length; i += 1) {
      if (((rows[i] as number) >> k) & 1) rows[i] = (rows[i] as number) | (rows[k] as number);
    }
  }
  return rows;
};
const union = (a: Relation, b: Relation): Relation => a.map((row, i) => row | (b[i] as number));
/** Relational composition: `a`, then `b`. */
const compose = (a: Relation, b: Relation): Relation =>
  a.map((row) => b.reduce((all, next, k) => ((row >> k) & 1 ? all | next : all), 0));
const hasCycle = (relation: Relation): boolean =>
  closure(relation).some((row, i) => (row >> i) & 1);

/** Direct dependencies of committed transactions. */
interface Dependencies {
  readonly ww: Relation;
  readonly wr: Relation;
  readonly rw: Relation;
}

export type Kind = 'list' | 'register';

/** The version order of each key. */
type Versions = ReadonlyMap<string, readonly Write[]>;

/** The position of the version that a read observed; 0 is the initial state. */
const versionRead = (versions: readonly Write[], value: unknown, kind: Kind): number =>
  kind === 'list'
    ? ((value ?? []) as readonly unknown[]).length
    : versions.findIndex((write) => write.value === (value ?? undefined)) + 1;

/** External reads. Every list read is one, since it includes other transactions' appends. */
const externalReads = ({ steps }: Txn, kind: Kind): readonly Step[] =>
  steps.filter(
    (step) =>
      isRead(step) &&
      (kind === 'list' ||
        !steps.some((own) => !isRead(own) && own[1] === step[1] && own[2] === step[2])),
  );

function dependencies(txns: readonly Txn[], versions: Versions, kind: Kind): Dependencies {
  const [ww, wr, rw] = [txns.map(() => 0), txns.map(() => 0), txns.map(() => 0)];
  const add = (relation: number[], from: Txn, to: Txn): void => {
    const [a, b] = [txns.indexOf(from), txns.indexOf(to)];
    if (a !== b) relation[a] = (relation[a] as number) | (1 << b);
  };
  for (const order of versions.values()) {
    for (const [i, write] of order.entries()) {
      for (const later of order.slice(i + 1)) add(ww, write.txn, later.txn);
    }
  }
  for (const txn of txns) {
    for (const [, key, value] of externalReads(txn, kind)) {
      const order = versions.get(key) ?? [];
      const count = versionRead(order, value, kind);
      const last = order.slice(0, count).findLast((write) => write.txn !== txn);
      if (last !== undefined) add(wr, last.txn, txn);
      for (const later of order.slice(count)) add(rw, txn, later.txn);
    }
  }
  return { ww, wr, rw };
}

/** Process-order or real-time edges. */
function orderOf(txns: readonly Txn[], order: Order): Relation {
  return txns.map(({ pair: a, type }) =>
    txns.reduce((row, { pair: b }, i) => {
      const end = a.completion;
      if (order === 'none' || type !== 'ok' || end === undefined) return row;
      const isBefore = end.index < b.invoke.index;
      const isSession = isBefore && a.invoke.process === b.invoke.process;
      const isEarlier = isBefore && end.time < b.invoke.time;
      return isSession || (order === 'realtime' && isEarlier) ? row | (1 << i) : row;
    }, 0),
  );
}

/** Internal consistency: reads agree with the transaction's own earlier reads and writes. */
function isInternallyConsistent({ steps }: Txn, kind: Kind): boolean {
  const known = new Map<string, { read: boolean; value: readonly unknown[] }>();
  return steps.every((step) => {
    const [, key, value] = step;
    const here = known.get(key);
    if (!isRead(step)) {
      const before = kind === 'list' ? (here?.value ?? []) : [];
      known.set(key, {
        read: kind === 'register' || (here?.read ?? false),
        value: [...before, value],
      });
      return true;
    }
    const list = kind === 'list' ? ((value ?? []) as readonly unknown[]) : [value ?? undefined];
    known.set(key, { read: true, value: list });
    if (here === undefined) return true;
    const end = here.read ? list : list.slice(Math.max(0, list.length - here.value.length));
    return end.length === here.value.length && startsWith(end, here.value);
  });
}

const readsOwnWrites = ({ steps }: Txn, kind: Kind): boolean =>
  steps.every(([f, key, result], at) => {
    const own = steps.slice(0, at).filter((step) => !isRead(step) && step[1] === key);
    const due = kind === 'list' ? own : own.slice(-1);
    return f !== 'r' || due.every(([, , value]) => [result].flat().includes(value));
  });

/** Whether no transaction sees a write of another and then misses one. */
function hasMonotonicViews(txns: readonly Txn[], versions: Versions, kind: Kind): boolean {
  return txns.every((txn) => {
    const observed = new Set<Txn>();
    return externalReads(txn, kind).every(([, key, value]) => {
      const order = versions.get(key) ?? [];
      const count = versionRead(order, value, kind);
      const misses = order.slice(count).some((write) => write.isLast && observed.has(write.txn));
      // A list shows the effects of all its writers, a register only those of the last one.
      const shown = order.slice(kind === 'list' ? 0 : Math.max(0, count - 1), count);
      for (const write of shown) if (write.txn !== txn) observed.add(write.txn);
      return !misses;
    });
  });
}

/**
 * Biswas and Enea 2019: no read misses a write of a visible transaction. A transaction is visible
 * if the reader read from it or follows it in `session`. Under causal consistency, visibility is
 * transitive.
 */
function seesAllVisible(
  txns: readonly Txn[],
  versions: Versions,
  kind: Kind,
  session: Relation,
  isTransitive: boolean,
): boolean {
  const reads = txns.flatMap((txn, reader) =>
    externalReads(txn, kind).map(([, key, value]) => {
      const order = versions.get(key) ?? [];
      const count = versionRead(order, value, kind);
      const shown = order.slice(kind === 'list' ? 0 : Math.max(0, count - 1), count);
      return { reader, shown, missed: order.slice(count) };
    }),
  );
  const readFrom = txns.map((txn, writer) =>
    reads
      .filter(({ reader, shown }) => reader !== writer && shown.some((write) => write.txn === txn))
      .reduce((row, { reader }) => row | (1 << reader), 0),
  );
  const direct = union(readFrom, session);
  const visible = isTransitive ? closure(direct) : direct;
  return reads.every(({ reader, missed }) =>
    missed.every(({ txn }) => (((visible[txns.indexOf(txn)] as number) >> reader) & 1) === 0),
  );
}

const orderNames: readonly (readonly [Order, string])[] = [
  ['none', ''],
  ['process', 'strong-session-'],
  ['realtime', 'strong-'],
];

/** The levels that have no forbidden cycle under this version order. */
function levelsOf(txns: readonly Txn[], versions: Versions, kind: Kind): string[] {
  const { ww, wr, rw } = dependencies(txns, versions, kind);
  const isInside =
    txns.every((txn) => isInternallyConsistent(txn, kind)) &&
    versions.values().every(preservesWriteOrder);
  const found: string[] = [];
  for (const [order, prefix] of orderNames) {
    const before = orderOf(txns, order);
    const depends = union(union(ww, wr), before);
    if (hasCycle(depends)) continue;
    found.push(`${prefix}read-committed`);
    if (order === 'none' && hasMonotonicViews(txns, versions, kind)) {
      found.push('monotonic-atomic-view');
    }
    if (
      order === 'process' &&
      hasMonotonicViews(txns, versions, kind) &&
      txns.every((txn) => readsOwnWrites(txn, kind))
    ) {
      found.push('strong-session-monotonic-atomic-view');
    }
    const after = closure(depends);
    const oneMissed = union(after, compose(after, rw));
    const hasSingle = compose(after, rw).some((row, i) => (row >> i) & 1);
    if (order === 'none' && !hasSingle) {
      found.push('consistent-view');
      if (isInside) found.push('parallel-snapshot-isolation');
    }
    if (!isInside) continue;
    if (order !== 'realtime' && seesAllVisible(txns, versions, kind, before, false)) {
      found.push(`${prefix}read-atomic`);
    }
    if (order !== 'realtime' && seesAllVisible(txns, versions, kind, before, true)) {
      found.push(order === 'none' ? 'causal-cerone' : 'strong-session-causal');
    }
    if (order !== 'realtime' && !hasCycle(union(depends, compose(union(wr, before), rw)))) {
      found.push(`${prefix}prefix`);
    }
    if (!hasCycle(oneMissed)) found.push(`${prefix}snapshot-isolation`);
    if (hasCycle(union(depends, rw))) continue;
    found.push(order === 'realtime' ? 'strict-serializable' : `${prefix}serializable`);
    if (order === 'none') found.push('repeatable-read');
  }
  return found;
}

/** The acknowledged transactions, and the indeterminate ones that they read from, transitively. */
function observed(txns: readonly Txn[]): Txn[] {
  const found = new Set(txns.filter(({ type }) => type === 'ok'));
  for (const { steps } of found) {
    for (const [, key, result] of steps.filter(isRead)) {
      for (const { txn, value } of writesTo(key, txns)) {
        if (txn.type === 'info' && [result].flat().includes(value)) found.add(txn);
      }
    }
  }
  return [...found];
}

/** Garbage reads and duplicate elements, which every level forbids. */
function hasGarbageRead(txns: readonly Txn[], kind: Kind): boolean {
  return observed(txns).some(({ steps }) =>
    steps.filter(isRead).some(([, key, value]) => {
      const values = kind === 'list' ? ((value ?? []) as readonly unknown[]) : [value ?? undefined];
      const written = new Set(writesTo(key, txns).map((write) => write.value));
      return (
        values.some((one) => one !== undefined && !written.has(one)) ||
        new Set(values).size < values.length
      );
    }),
  );
}

/**
 * No aborted reads (G1a), intermediate reads (G1b) or reads of the transaction's own later writes.
 */
function readsCommitted(committed: readonly Txn[], kind: Kind): boolean {
  return committed.every((txn) =>
    txn.steps.every((step, at) => {
      if (!isRead(step)) return true;
      const [, key, value] = step;
      const values = (kind === 'list' ? (value ?? []) : [value ?? undefined]) as readonly unknown[];
      const writes = writesTo(key, committed);
      const writeOf = (one: unknown) => writes.find((write) => write.value === one);
      const later = txn.steps.slice(at + 1).filter((one) => !isRead(one) && one[1] === key);
      const others = values.filter((one) => writeOf(one)?.txn !== txn);
      const last = writeOf(others.at(-1));
      return (
        values.every((one) => one === undefined || writeOf(one) !== undefined) &&
        !later.some(([, , written]) => values.includes(written)) &&
        (last === undefined || last.isLast)
      );
    }),
  );
}

const listsOf = (key: string, txns: readonly Txn[]): (readonly unknown[])[] =>
  txns
    .flatMap(({ steps }) => steps.filter((step) => isRead(step) && step[1] === key))
    .map(([, , value]) => (value ?? []) as readonly unknown[]);

/** Whether the version order preserves each transaction's write order. */
const preservesWriteOrder = (order: readonly Write[]): boolean =>
  order.every((a, i) =>
    order
      .slice(i + 1)
      .every((b) => a.txn !== b.txn || a.txn.steps.indexOf(a.step) < a.txn.steps.indexOf(b.step)),
  );

/** All version orders of a key that are consistent with its reads. */
function ordersOf(
  key: string,
  committed: readonly Txn[],
  kind: Kind,
  readers = committed,
): Write[][] {
  const writes = writesTo(key, committed);
  if (kind === 'register') return permutations(writes.filter(({ isLast }) => isLast));
  const longest = listsOf(key, readers).reduce((a, b) => (b.length > a.length ? b : a), []);
  const seen = longest.flatMap((value) => writes.find((write) => write.value === value) ?? []);
  const rest = writes.filter((write) => !seen.includes(write));
  return permutations(rest)
    .filter(preservesWriteOrder)
    .map((order) => [...seen, ...order]);
}

const arePrefixCompatible = (lists: readonly (readonly unknown[])[]): boolean =>
  lists.every((a) => lists.every((b) => startsWith(a, b) || startsWith(b, a)));

/**
 * Read uncommitted allows aborted reads, so all indeterminate transactions can be assumed aborted
 * and only write cycles matter. Incompatible list reads imply no version order.
 */
function uncommittedLevels(txns: readonly Txn[], keys: readonly string[], kind: Kind): string[] {
  const sure = txns.filter(({ type }) => type === 'ok');
  const orders = keys.map((key) =>
    kind === 'register' || arePrefixCompatible(listsOf(key, observed(txns)))
      ? ordersOf(key, sure, kind, observed(txns))
      : permutations(writesTo(key, sure)),
  );
  const found = new Set<string>();
  for (const choice of product(orders)) {
    const versions = new Map(keys.map((key, i) => [key, choice[i] as Write[]]));
    const { ww } = dependencies(sure, versions, kind);
    for (const [order, prefix] of orderNames) {
      if (!hasCycle(union(ww, orderOf(sure, order)))) found.add(`${prefix}read-uncommitted`);
    }
  }
  return [...found];
}

/** The levels that the history satisfies. Takes exponential time. */
export function levelsByDefinition(history: History, kind: Kind): ReadonlySet<string> {
  const txns = txnsOf(history);
  const found = new Set<string>();
  if (hasGarbageRead(txns, kind)) return found;
  const keys = [...new Set(txns.flatMap(({ steps }) => steps.map(([, key]) => key)))];
  for (const name of uncommittedLevels(txns, keys, kind)) found.add(name);
  const unsure = txns.filter(({ type }) => type === 'info');
  for (const happened of subsets(unsure)) {
    const committed = txns.filter((txn) => txn.type === 'ok' || happened.includes(txn));
    if (!readsCommitted(committed, kind)) continue;
    if (kind === 'list' && !keys.every((key) => arePrefixCompatible(listsOf(key, committed))))
      continue;
    for (const choice of product(keys.map((key) => ordersOf(key, committed, kind)))) {
      const versions = new Map(keys.map((key, i) => [key, choice[i] as Write[]]));
      for (const name of levelsOf(committed, versions, kind)) found.add(name);
    }
  }
  return found;
}

/** Every name that `levelsByDefinition` can return. */
export const definedLevels: readonly string[] = [
  'read-uncommitted',
  'read-committed',
  'monotonic-atomic-view',
  'read-atomic',
  'causal-cerone',
  'strong-session-read-atomic',
  'strong-session-causal',
  'strong-session-monotonic-atomic-view',
  'prefix',
  'strong-session-prefix',
  'consistent-view',
  'repeatable-read',
  'parallel-snapshot-isolation',
  'snapshot-isolation',
  'serializable',
  'strong-session-read-uncommitted',
  'strong-session-read-committed',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-read-uncommitted',
  'strong-read-committed',
  'strong-snapshot-isolation',
  'strict-serializable',
];
