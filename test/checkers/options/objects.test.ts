import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { bank } from '#checkers/bank/bank';
import { causal } from '#checkers/causal/causal';
import type { Checker, CheckResult } from '#checkers/checker';
import { counter } from '#checkers/counter';
import { lock } from '#checkers/lock';
import { longFork } from '#checkers/long-fork';
import { monotonic } from '#checkers/monotonic';
import { setFull } from '#checkers/set-full';
import { totalQueue } from '#checkers/total-queue';
import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import { pick, type Random, stream } from '#packages/core/random/random';
import { anyOrder, isCausal, type OracleAccess, onlyGrows, realtime } from '../claims/oracle.ts';
import { lockOracle } from '../objects/oracles.ts';
import { type Drawn, formatHistory, smallHistory } from './small.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const runs = Math.ceil(500 * Number(process.env['DISSENT_FUZZ'] ?? 1));

const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';
const mayHappen = ({ completion }: Pair): boolean => completion?.type !== 'fail';
const start = ({ invoke }: Pair): number => invoke.index;
const end = (pair: Pair): number => (isOk(pair) ? (pair.completion?.index ?? 0) : Infinity);
const resultOf = ({ completion }: Pair): unknown => completion?.value;
const below = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const call = (f: string, value: unknown, returned: unknown = value): Drawn => ({
  op: { f, value },
  answer: returned,
});
const subsets = <One>(all: readonly One[]): One[][] =>
  below(2 ** all.length).map((choice) => all.filter((_, i) => (choice >> i) % 2 === 1));

/** All orders that respect real time. */
function* orders(all: readonly Pair[]): Generator<readonly Pair[]> {
  if (all.length === 0) yield [];
  for (const first of all) {
    const others = all.filter((one) => one !== first);
    if (others.some((one) => end(one) < start(first))) continue;
    for (const rest of orders(others)) yield [first, ...rest];
  }
}

interface Case {
  readonly name: string;
  readonly checker: Checker;
  readonly draw: (random: Random) => Drawn;
  readonly isPossible: (history: History) => boolean;
  /** Only successes. */
  readonly isQuiet?: true;
}

/** Set oracle. `first` holds the initial elements. */
function setOracle(history: History, first: readonly number[], mayBeStale: boolean): boolean {
  const all = pairs(history);
  const reads = all.filter((pair) => pair.invoke.f === 'read' && isOk(pair));
  const has = (read: Pair, value: number): boolean => (resultOf(read) as number[]).includes(value);
  const fits = (value: number, last: Pair | undefined): boolean => {
    const adds = all.filter((one) => one.invoke.f === 'add' && one.invoke.value === value);
    const may = adds.filter(mayHappen);
    const present = reads.filter((read) => has(read, value));
    const isInitial = first.includes(value);
    if (!isInitial && present.some((read) => !may.some((add) => start(add) < end(read))))
      return false;
    const known = isInitial ? -1 : Math.min(...may.map(end), ...present.map(end));
    if (isInitial && !mayBeStale) return reads.length === present.length;
    if (!mayBeStale) {
      // The element must become visible at a single instant.
      return (
        below(2 * history.length + 3).some((half) => {
          const moment = half / 2 - 0.75;
          return (
            (may.some((add) => start(add) < moment) || known === Infinity) &&
            (moment < known || known === Infinity) &&
            reads.every((read) => (has(read, value) ? moment < end(read) : start(read) < moment))
          );
        }) ||
        (known === Infinity && present.length === 0)
      );
    }
    // The last read must contain it, unless every read began before it was known to exist.
    return last === undefined || has(last, value) || reads.every((read) => start(read) < known);
  };
  // One read is the last for all elements.
  const lasts =
    mayBeStale && reads.length > 0 ? orders(reads).map((one) => one.at(-1)) : [undefined];
  return lasts.some((last) => below(3).every((value) => fits(value, last)));
}

const drawSet = (random: Random): Drawn =>
  random.below(2) === 0
    ? call('add', random.below(3))
    : call('read', null, pick(random, subsets([0, 1, 2])));

/**
 * Queue oracle. Each delivery matches a distinct enqueue or repeats one. Each missing value was
 * delivered, or taken by an indeterminate dequeue.
 */
function queueOracle(history: History, first: readonly number[], mayRepeat: boolean): boolean {
  const all = pairs(history);
  interface Put {
    readonly value: unknown;
    readonly from: number;
    readonly to: number;
  }
  const puts: Put[] = [
    ...first.map((value) => ({ value, from: -2, to: -1 })),
    ...all
      .filter((pair) => pair.invoke.f === 'enqueue' && mayHappen(pair))
      .map((pair) => ({ value: pair.invoke.value, from: start(pair), to: end(pair) })),
  ];
  const takes = all.filter(({ invoke }) => invoke.f !== 'enqueue');
  const valuesOf = (take: Pair): readonly unknown[] =>
    take.invoke.f === 'drain' ? (resultOf(take) as unknown[]) : [resultOf(take) ?? []].flat();
  const deliveries = takes
    .filter(isOk)
    .flatMap((take) => valuesOf(take).map((value) => ({ take, value })));
  const empty = takes.filter(
    (take) => isOk(take) && (take.invoke.f === 'drain' || valuesOf(take).length === 0),
  );
  const unknown = takes.filter((take) => mayHappen(take) && !isOk(take));
  const limits = (put: Put): number[] => empty.filter((one) => start(one) > put.to).map(end);
  const explain = (left: readonly Put[], free: readonly Pair[]): boolean => {
    const [put, ...others] = left;
    if (put === undefined) return true;
    return free.some(
      (take) =>
        limits(put).every((limit) => start(take) < limit) &&
        explain(others, take.invoke.f === 'drain' ? free : free.filter((one) => one !== take)),
    );
  };
  const match = (at: number, left: readonly Put[]): boolean => {
    const delivery = deliveries[at];
    if (delivery === undefined) {
      return explain(
        left.filter((put) => limits(put).length > 0),
        unknown,
      );
    }
    const fits = (put: Put): boolean =>
      put.value === delivery.value && put.from < end(delivery.take);
    if (mayRepeat && puts.some(fits) && match(at + 1, left)) return true;
    return left.some(
      (put) =>
        fits(put) &&
        match(
          at + 1,
          left.filter((other) => other !== put),
        ),
    );
  };
  return match(0, puts);
}

const drawQueue = (random: Random): Drawn => {
  const value = 1 + random.below(2);
  const f = pick(random, ['enqueue', 'enqueue', 'dequeue', 'dequeue', 'drain']);
  if (f === 'enqueue') return call(f, value);
  if (f === 'dequeue') return call(f, null, pick(random, [null, 1, 2]));
  return call(f, null, pick(random, [[], [], [1], [2], [1, 1]]));
};

/** The sums that a read could observe. */
function sumsFor(read: Pair, adds: readonly (readonly [pair: Pair, amount: number])[]): number[] {
  const possible = adds.filter(([add]) => mayHappen(add) && start(add) < end(read));
  const sure = possible.filter(([add]) => end(add) < start(read));
  const unsure = possible.filter((one) => !sure.includes(one));
  const sum = (some: readonly (readonly [Pair, number])[]): number =>
    some.reduce((all, [, amount]) => all + amount, 0);
  return subsets(unsure).map((some) => sum(sure) + sum(some));
}

const isBetween = (value: number, sums: readonly number[]): boolean =>
  value >= Math.min(...sums) && value <= Math.max(...sums);

function counterCan(history: History): boolean {
  const all = pairs(history);
  const adds = all
    .filter(({ invoke }) => invoke.f === 'add')
    .map((pair) => [pair, Number(pair.invoke.value)] as const);
  const reads = all.filter((pair) => pair.invoke.f === 'read' && isOk(pair));
  return below(81).some((first) =>
    reads.every((read) => isBetween(Number(resultOf(read)) - (first - 40), sumsFor(read, adds))),
  );
}

/**
 * Bank oracle. The total is constant, and each account has an initial balance consistent with all
 * reads.
 */
function bankOracle(history: History, negativeBalances: boolean): boolean {
  const all = pairs(history);
  const reads = all.filter((pair) => pair.invoke.f === 'read' && isOk(pair));
  const shown = (read: Pair, name: string): number =>
    (resultOf(read) as Record<string, number>)[name] ?? 0;
  const names = ['a', 'b', 'c'];
  const totals = new Set(reads.map((read) => names.reduce((sum, n) => sum + shown(read, n), 0)));
  if (totals.size > 1) return false;
  return names.every((name) => {
    if (!negativeBalances && reads.some((read) => shown(read, name) < 0)) return false;
    const moved = all
      .filter(({ invoke }) => invoke.f === 'transfer')
      .map((pair) => {
        const { from, to, amount } = pair.invoke.value as Record<string, unknown>;
        return [
          pair,
          (to === name ? Number(amount) : 0) - (from === name ? Number(amount) : 0),
        ] as const;
      });
    const initialStates = below(41).map((first) => (negativeBalances ? first - 20 : first));
    return initialStates.some((first) =>
      reads.every((read) => isBetween(shown(read, name) - first, sumsFor(read, moved))),
    );
  });
}

const drawBank = (random: Random): Drawn => {
  if (random.below(2) === 0) {
    const [from, to] = pick(random, [
      ['a', 'b'],
      ['b', 'a'],
      ['b', 'c'],
      ['c', 'a'],
    ]);
    return call('transfer', { from, to, amount: 1 + random.below(2) });
  }
  const balances = pick(random, [
    { a: 3 },
    { a: 3, b: 0 },
    { a: 2, b: 1 },
    { a: 1, b: 2 },
    { b: 3 },
    { a: 4, b: -1 },
    { a: 2, c: 1 },
  ]);
  return call('read', null, balances);
};

const drawLock = (random: Random): Drawn =>
  random.below(2) === 0
    ? call('acquire', null, 1 + random.below(4))
    : call('release', 1 + random.below(4), random.below(5) > 0);

/** Prepends an acquire that returned this token. */
const initiallyHeld = (history: History, value: number): History => {
  const line = { time: 0, process: 99, f: 'acquire' };
  return [
    { ...line, index: 0, type: 'invoke' as const, value: null },
    { ...line, index: 1, type: 'ok' as const, value },
    ...history.map((op) => ({ ...op, index: op.index + 2 })),
  ];
};

type InitialState = Readonly<Record<string, unknown>>;

/** Every assignment of these initial values to the keys x and y. */
const initialStatesOf = (values: readonly unknown[]): InitialState[] =>
  values.flatMap((x) => values.map((y) => ({ x, y })));

/** Monotonic oracle. Counters never decrease, and nil stands for the initial value. */
function monotonicOracle(history: History, initialStates: readonly InitialState[]): boolean {
  const all = pairs(history).filter(isOk);
  return initialStates.some((first) => {
    const observed = all.map((pair) => {
      const { f, key = '' } = pair.invoke;
      const counts: InitialState =
        f === 'inc' ? { [key]: resultOf(pair) } : (resultOf(pair) as InitialState);
      const seen = Object.entries(counts).map(([name, count]): [string, number] => [
        name,
        Number(count ?? first[name]) - (f === 'inc' ? 0.5 : 0),
      ]);
      return { pair, seen: Object.fromEntries(seen) };
    });
    const raised = observed
      .filter(({ pair }) => pair.invoke.f === 'inc')
      .map(({ seen }) => JSON.stringify(seen));
    return (
      new Set(raised).size === raised.length &&
      observed.every(({ seen }) =>
        Object.entries(seen).every(([name, count]) => count >= Number(first[name])),
      ) &&
      onlyGrows(observed, realtime)
    );
  });
}

const drawCounters = (random: Random): Drawn => {
  if (random.below(3) === 0) {
    return {
      op: { f: 'inc', key: pick(random, ['x', 'y']), value: null },
      answer: random.below(4),
    };
  }
  const count = (): number | null => pick(random, [null, 0, 1, 2]);
  return call('read', null, pick(random, [{ x: count() }, { x: count(), y: count() }]));
};

/**
 * Long-fork oracle. Each key is written once with 1, so reads of 1 follow reads of the initial
 * value.
 */
function longForkOracle(history: History, initialStates: readonly InitialState[]): boolean {
  const all = pairs(history);
  const writes = all.filter(({ invoke }) => invoke.f === 'write');
  const keyOf = ({ invoke }: Pair): unknown => (invoke.value as unknown[][])[0]?.[1];
  // Keys with duplicate writes are ignored.
  const isOnce = (name: string): boolean => writes.filter((one) => keyOf(one) === name).length < 2;
  const isWritten = (name: string, read: Pair): boolean =>
    writes.some((write) => mayHappen(write) && start(write) < end(read) && keyOf(write) === name);
  const reads = all.filter((pair) => pair.invoke.f === 'read' && isOk(pair));
  return initialStates.some((first) => {
    let isRight = true;
    const observed = reads.map((pair) => {
      const seen: Record<string, number> = {};
      for (const [, name, value] of resultOf(pair) as [string, string, unknown][]) {
        if (!isOnce(name)) continue;
        const isNew = value === 1 && isWritten(name, pair);
        if (!isNew && value !== first[name]) isRight = false;
        // If the initial value is also 1, the read implies no order.
        if (first[name] !== 1) seen[name] = isNew ? 1 : 0;
      }
      return { pair, seen };
    });
    return isRight && onlyGrows(observed, anyOrder);
  });
}

const drawForks = (random: Random): Drawn => {
  if (random.below(3) === 0) return call('write', [['w', pick(random, ['x', 'y']), 1]]);
  const read = (name: string): unknown[] => ['r', name, pick(random, [null, 5, 1, 1])];
  return call('read', [['r', 'x', null]], pick(random, [[read('x')], [read('x'), read('y')]]));
};

/** Causal oracle. Written values are unique and differ from the initial ones. */
function causalOracle(history: History, initialStates: readonly InitialState[]): boolean {
  const all = pairs(history).filter(mayHappen);
  return initialStates.some((first) =>
    isCausal(
      all.filter(isOk).map((pair): OracleAccess => {
        const { f, key = '', process, value } = pair.invoke;
        if (f === 'write') return { process, key: String(key), leaves: value };
        const found = resultOf(pair);
        const finds = found === first[key] ? null : (found ?? 'nil, which no process wrote');
        return { process, key: String(key), finds };
      }),
    ),
  );
}

function causalDraw(): (random: Random) => Drawn {
  let written = 100;
  return (random) => {
    const key = pick(random, ['x', 'y']);
    if (random.below(2) === 0) {
      written += 1;
      return { op: { f: 'write', key, value: written }, answer: written };
    }
    const found = pick(random, [null, 5, 5, written, written, written - 1, written - 2]);
    return { op: { f: 'read', key, value: null }, answer: found };
  };
}

const cases: readonly Case[] = [
  ...[null, 0, 1].map((init) => ({
    name: `monotonic from ${init}`,
    checker: monotonic({ init }),
    draw: drawCounters,
    isPossible: (history: History) => monotonicOracle(history, [{ x: init ?? 0, y: init ?? 0 }]),
  })),
  {
    name: 'monotonic with initFromFirstRead',
    checker: monotonic({ initFromFirstRead: true }),
    draw: drawCounters,
    isPossible: (history) => monotonicOracle(history, initialStatesOf([-1, 0, 1, 2, 3])),
  },
  {
    name: 'long-fork with initFromFirstRead',
    checker: longFork({ initFromFirstRead: true }),
    draw: drawForks,
    isPossible: (history) => longForkOracle(history, initialStatesOf([null, 5, 1])),
  },
  {
    name: 'causal with initFromFirstRead',
    checker: causal({ initFromFirstRead: true }),
    draw: causalDraw(),
    isQuiet: true,
    isPossible(history) {
      const of = (f: string, key?: string): ReadonlySet<unknown> =>
        new Set(history.filter((op) => op.f === f && op.key === key).map(({ value }) => value));
      const read = [...new Set(history.filter(({ f }) => f === 'read').map(({ value }) => value))];
      const initialStates = initialStatesOf(['other', ...read]).filter(({ x, y }) => {
        return !of('write', 'x').has(x) && !of('write', 'y').has(y);
      });
      return causalOracle(history, initialStates);
    },
  },
  ...[[], [0], [1, 2]].flatMap((init) =>
    [false, true].map((mayBeStale) => ({
      name: `set-full from ${JSON.stringify(init)}${mayBeStale ? ' and stale reads' : ''}`,
      checker: setFull({ init, mayBeStale }),
      draw: drawSet,
      isPossible: (history: History) => setOracle(history, init, mayBeStale),
    })),
  ),
  ...[false, true].map((mayBeStale) => ({
    name: `set-full with initFromFirstRead${mayBeStale ? ' and stale reads' : ''}`,
    checker: setFull({ initFromFirstRead: true, mayBeStale }),
    draw: drawSet,
    isPossible: (history: History) =>
      subsets([0, 1, 2]).some((first) => setOracle(history, first, mayBeStale)),
  })),
  ...[[], [1], [1, 1, 2]].flatMap((init) =>
    [false, true].map((mayRepeat) => ({
      name: `total-queue from ${JSON.stringify(init)}${mayRepeat ? ', delivering at least once' : ''}`,
      checker: totalQueue({ init, mayRepeat }),
      draw: drawQueue,
      isPossible: (history: History) => queueOracle(history, init, mayRepeat),
    })),
  ),
  {
    name: 'counter-bounds with initFromFirstRead',
    checker: counter({ initFromFirstRead: true }),
    draw: (random) =>
      random.below(2) === 0
        ? call('add', pick(random, [-2, -1, 1, 2]))
        : call('read', null, random.below(4)),
    isPossible: counterCan,
  },
  ...[false, true].map((negativeBalances) => ({
    name: `bank${negativeBalances ? ' with loans' : ''}`,
    checker: bank({ negativeBalances }),
    draw: drawBank,
    isPossible: (history: History) => bankOracle(history, negativeBalances),
  })),
  {
    name: 'lock that is initially held',
    checker: lock({ init: 2 }),
    draw: drawLock,
    isPossible: (history) => lockOracle(initiallyHeld(history, 2)),
  },
];

describe('checker options against brute-force oracles', function () {
  this.timeout(0);
  for (const { name, checker, draw, isPossible, isQuiet } of cases) {
    it(name, async () => {
      const tally = { right: 0, wrong: 0 };
      await fc.assert(
        fc.property(fc.integer(), (seed) => {
          const random = stream(seed, 'options');
          const shape = {
            operations: 2 + random.below(6),
            processes: 1 + random.below(3),
            troubleOneIn: isQuiet ? 1_000_000 : pick(random, [4, 1000]),
          };
          const history = smallHistory(random, shape, () => draw(random));
          const expected = isPossible(history);
          const {
            valid,
            provesNothing,
            reason = '',
            anomalies,
          } = checker.check({
            history,
            timeLimitMs: 60_000,
          }) as CheckResult;
          // Only a vacuous history may be inconclusive.
          const isVacuous = provesNothing ?? /written more than once/.test(reason);
          assert.equal(isVacuous || valid, expected, `\n${formatHistory(history)}`);
          if (valid !== 'unknown') tally[valid ? 'right' : 'wrong'] += 1;
          // A witness must not contain synthetic operations for the initial state.
          for (const { operations } of anomalies ?? []) {
            assert.ok(operations.every((op) => history[op.index]?.index === op.index));
          }
        }),
        { numRuns: runs, endOnFailure: true },
      );
      assert.ok(tally.right > runs / 100 && tally.wrong > runs / 100, JSON.stringify(tally));
    });
  }
});
