import assert from 'node:assert/strict';
import { bank } from '#checkers/bank/bank';
import { causal } from '#checkers/causal/causal';
import type { Checker, CheckResult } from '#checkers/checker';
import { when } from '#checkers/found';
import { log } from '#checkers/log/log';
import { longFork } from '#checkers/long-fork';
import { monotonic } from '#checkers/monotonic';
import type { Operation, OperationType } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { validHistory } from './valid.ts';

type Line = readonly [
  type: OperationType,
  process: number,
  f: string,
  value: unknown,
  key?: string,
];

const check = (checker: Checker, lines: readonly Line[]): CheckResult =>
  checker.check({
    history: lines.map(([type, process, f, value, key], index) => ({
      index,
      time: index * 1000,
      type,
      process,
      f,
      value,
      ...(key === undefined ? {} : { key }),
    })),
    timeLimitMs: 60_000,
  }) as CheckResult;

describe('edge cases of the workload checkers', () => {
  it('a history without successful reads is inconclusive', () => {
    const unread: readonly (readonly [Checker, ...Line[]])[] = [
      [bank(), ['invoke', 0, 'read', null], ['info', 0, 'read', null]],
      [log(), ['invoke', 0, 'send', 'a', 'x'], ['ok', 0, 'send', [0, 'a'], 'x']],
      [longFork(), ['invoke', 0, 'write', [['w', 'x', 1]]], ['ok', 0, 'write', [['w', 'x', 1]]]],
      [monotonic(), ['invoke', 0, 'inc', null, 'a'], ['fail', 0, 'inc', null, 'a']],
      [causal(), ['invoke', 0, 'write', 1, 'x'], ['ok', 0, 'write', 1, 'x']],
    ];
    for (const [checker, ...lines] of unread) {
      const { valid, provesNothing } = check(checker, lines);
      assert.deepEqual([checker.name, valid, provesNothing], [checker.name, 'unknown', true]);
    }
  });

  it('times are formatted in ms, or as steps if the history has no timestamps', () => {
    const line = (index: number, time: number): Operation => ({
      index,
      time,
      type: 'ok',
      process: 0,
      f: 'read',
    });
    assert.equal(when(line(0, 0), line(3, 5000)), '0.000 ms');
    assert.equal(when(line(3, 5000), line(0, 0)), '0.005 ms');
    assert.deepEqual([when(line(0, 0), line(3, 3)), when(line(3, 3))], ['step 0', 'step 3']);
  });

  it('bank ignores a read without a value', () => {
    const read = (value: unknown): Line[] => [
      ['invoke', 0, 'read', null],
      ['ok', 0, 'read', value],
    ];
    const initial = { a: 1, b: 2 };
    for (const checker of [bank(), bank({ initial })]) {
      const right = check(checker, [...read(null), ...read(undefined), ...read(initial)]);
      assert.deepEqual([right.valid, right['reads'], right['total']], [true, 1, 3]);
      const wrong = [...read(null), ...read(initial), ...read({ a: 1, b: 3 })];
      assert.equal(check(checker, wrong).valid, false);
      assert.equal(check(checker, read(null)).valid, 'unknown');
    }
  });

  it('bank tolerates summation order for balances beyond 2^53', () => {
    const big = 2 ** 53;
    const reads = (second: object): Line[] => [
      ['invoke', 0, 'read', null],
      ['ok', 0, 'read', { a: big, b: 1, c: 1 }],
      ['invoke', 0, 'read', null],
      ['ok', 0, 'read', second],
    ];
    assert.equal(check(bank(), reads({ b: 1, c: 1, a: big })).valid, true);
    assert.equal(check(bank(), reads({ b: 1, c: 1, a: big * 2 })).valid, false);
  });

  it('causal and log are inconclusive at the time limit', () => {
    for (const [name, checker] of [
      ['causal', causal()],
      ['log', log()],
    ] as const) {
      const history = validHistory(name, stream(1, name), {
        operations: 5000,
        concurrency: 5,
        troubleOneIn: 100,
      });
      const { valid, reason } = checker.check({ history, timeLimitMs: 1e-6 }) as CheckResult;
      assert.equal(valid, 'unknown');
      assert.match(reason ?? '', /the time limit was reached/);
      assert.match(reason ?? '', /checked up to operation \d+/);
    }
  });

  it('monotonic requires safe integers', () => {
    const increment = (value: number): Line[] => [
      ['invoke', 0, 'inc', null, 'a'],
      ['ok', 0, 'inc', value, 'a'],
    ];
    assert.equal(check(monotonic(), increment(3)).valid, true);
    assert.throws(() => check(monotonic(), increment(1.25)), /an integer/);
    assert.throws(() => check(monotonic(), increment(2 ** 60)), /an integer/);
  });

  it('monotonic accepts increments without a result', () => {
    const result = check(monotonic(), [
      ['invoke', 0, 'inc', null, 'a'],
      ['ok', 0, 'inc', null, 'a'],
      ['invoke', 1, 'inc', null, 'a'],
      ['ok', 1, 'inc', null, 'a'],
      ['invoke', 1, 'read', null],
      ['ok', 1, 'read', { a: 2 }],
    ]);
    assert.equal(result.valid, true, result.reason);
  });

  it('log rejects a poll of a message sent later', () => {
    const result = check(log(), [
      ['invoke', 0, 'poll', 0, 'x'],
      ['ok', 0, 'poll', [[0, 'a']], 'x'],
      ['invoke', 1, 'send', 'a', 'x'],
      ['ok', 1, 'send', [0, 'a'], 'x'],
    ]);
    assert.equal(result.valid, false);
    assert.match(
      result.anomalies?.[0]?.explanation ?? '',
      /no send of it had been invoked by then/,
    );
  });

  it('long-fork rejects a read of a later write', () => {
    const result = check(longFork(), [
      ['invoke', 0, 'read', [['r', 'x', null]]],
      ['ok', 0, 'read', [['r', 'x', 1]]],
      ['invoke', 1, 'write', [['w', 'x', 1]]],
      ['ok', 1, 'write', [['w', 'x', 1]]],
    ]);
    assert.equal(result.valid, false);
    assert.match(result.anomalies?.[0]?.explanation ?? '', /before any write of it was invoked/);
  });

  it('bank tolerates floating-point rounding but detects a lost cent', () => {
    const moved = (b: number): readonly Line[] => [
      ['invoke', 0, 'read', null],
      ['ok', 0, 'read', { a: 0.1, b: 0.2 }],
      ['invoke', 1, 'transfer', { from: 'a', to: 'b', amount: 0.1 }],
      ['ok', 1, 'transfer', { from: 'a', to: 'b', amount: 0.1 }],
      ['invoke', 0, 'read', null],
      ['ok', 0, 'read', { a: 0, b }],
    ];
    // The system may round the sum either way.
    for (const b of [0.3, 0.1 + 0.2]) {
      for (const initial of [undefined, { a: 0.1, b: 0.2 }]) {
        const result = check(bank(initial === undefined ? {} : { initial }), moved(b));
        assert.equal(result.valid, true, result.reason);
      }
    }
    assert.equal(check(bank(), moved(0.29)).valid, false);
  });
});
