import assert from 'node:assert/strict';
import { answers } from '#checkers/answers';
import type { Outcome } from '#packages/core/client/connection';
import type { History, Invocation, Operation } from '#packages/core/history/operation';
import { checkersOf } from '#src/run/analyze/verdict';
import { shippedWorkloads } from '#workloads/index';

const settings = { concurrency: 4, nodes: ['n1'] };

function workload(name: string) {
  const kind = shippedWorkloads.get(name);
  assert.ok(kind, name);
  return kind.create(kind.options.parse({}), settings);
}

/** A one-operation history, as the workload records this outcome. */
function historyFor(name: string, op: Invocation, outcome: Outcome): History {
  const both: Operation[] = [
    { index: 0, time: 0, type: 'invoke', process: 1, ...op },
    { index: 1, time: 1, process: 1, f: op.f, ...workload(name).completion(op, outcome) },
  ];
  return both;
}

const valid = (history: History) => answers().check({ history, timeLimitMs: 1000 });

const ok = (result: unknown): Outcome => ({ kind: 'ok', result });

describe('the response-shape checker', () => {
  it('rejects a transaction response whose micro-operations differ from the request', async () => {
    const op: Invocation = {
      f: 'txn',
      value: [
        ['append', 'k1', 2],
        ['r', 'k1', null],
      ],
    };
    const verdictFor = async (result: unknown) =>
      (await valid(historyFor('list-append', op, ok(result)))).valid;
    const right = [
      ['append', 'k1', 2],
      ['r', 'k1', [1, 2]],
    ];
    assert.equal(await verdictFor(right), true);
    assert.equal(await verdictFor([['append', 'k2', 2], right[1]]), false);
    assert.equal(await verdictFor([['append', 'k1', 3], right[1]]), false);
    assert.equal(await verdictFor([right[0]]), false);
    assert.equal(await verdictFor(null), false);
    assert.equal(await verdictFor([right[0], ['r', 'k1', 'whatever was there']]), true);
  });

  it('rejects a result of the wrong type', async () => {
    const rows: readonly (readonly [string, string, unknown, unknown, boolean])[] = [
      ['register', 'cas', [1, 2], 'yes', false],
      ['register', 'cas', [1, 2], false, true],
      ['set', 'add', 1, 7, false],
      ['set', 'add', 1, true, true],
      ['counter', 'add', 1, null, false],
      ['counter', 'add', 1, 4, true],
      ['bank', 'transfer', { from: 'a1', to: 'a2', amount: 1 }, true, false],
      ['bank', 'transfer', { from: 'a1', to: 'a2', amount: 1 }, null, true],
      ['monotonic', 'inc', null, [], false],
      ['monotonic', 'inc', null, 3, true],
    ];
    for (const [name, f, value, result, isRight] of rows) {
      const history = historyFor(name, { f, key: 'k1', value }, ok(result));
      const checked = await valid(history);
      assert.equal(checked.valid, isRight, `${name} ${f} ${JSON.stringify(result)}`);
      if (!isRight) assert.deepEqual(checked.anomalies?.[0]?.operations, history);
    }
  });

  it('accepts errors and timeouts', async () => {
    const op: Invocation = { f: 'cas', key: 'k1', value: [1, 2] };
    for (const kind of ['fail', 'unknown'] as const) {
      const history = historyFor('register', op, { kind, error: 'no leader' });
      assert.equal((await valid(history)).valid, true);
    }
    assert.equal((await valid([])).valid, true);
  });

  it('is part of every workload', () => {
    for (const name of shippedWorkloads.keys()) {
      const names = checkersOf(workload(name)).map((checker) => checker.name);
      assert.ok(names.includes('answers'), name);
    }
  });
});
