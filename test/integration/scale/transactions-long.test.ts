/**
 * On long histories, only the requested models are checked. `focusFrom: 0` forces that path on
 * short ones.
 */

import assert from 'node:assert/strict';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import { judge } from '#checkers/transactions/judge';
import { consistencyModel } from '#checkers/transactions/models';
import { registerTransactions } from '#checkers/transactions/rw-register';
import { stream } from '#packages/core/random/random';
import { concurrent, registerSteps } from '#test/checkers/transactions/histories';
import { simulate, simulation } from '#test/checkers/transactions/simulate';
import { useCpuClock } from '#test/support/clock';

const registers = (settings) =>
  simulate(stream(1, 'long'), { ...simulation, kind: 'register', transactions: 2000, ...settings });
const focused = (history, model, checker = rwRegister) =>
  checker({ consistencyModels: [model], focusFrom: 0 }).check({ history, timeLimitMs: 60_000 });

describe('transactions: long histories', () => {
  useCpuClock();
  for (const clients of [1, 10, 30]) {
    it(`finds a serial order of ${clients} clients without a graph`, () => {
      const history = registers({ clients, transactions: 6000 });
      const { valid, dependencies } = focused(history, 'strict-serializable');
      assert.deepEqual({ valid, dependencies }, { valid: true, dependencies: 0 });
    });
  }

  it('agrees with the full check where one read is replaced by an older value', () => {
    const history = registers({ transactions: 150 });
    const verdicts = new Set();
    for (const op of history.filter(({ type }) => type === 'ok')) {
      const at = op.value.findIndex(([f, , value]) => f === 'r' && value > 1);
      if (at < 0) continue;
      const [f, key, value] = op.value[at];
      const changed = history.with(op.index, {
        ...op,
        value: op.value.with(at, [f, key, value - 1]),
      });
      const { valid } = rwRegister().check({ history: changed, timeLimitMs: 60_000 });
      assert.equal(focused(changed, 'strict-serializable').valid, valid, `operation ${op.index}`);
      verdicts.add(valid);
    }
    assert.deepEqual(verdicts, new Set([true, false]));
  });

  it('builds no anti-dependencies or real-time edges for read committed', () => {
    const history = registers({});
    const { valid, dependencies, possible } = focused(history, 'read-committed');
    const reads = history
      .flatMap((op) => (op.type === 'ok' ? op.value : []))
      .filter(([f]) => f === 'r');
    assert.deepEqual({ valid, possible }, { valid: true, possible: ['read-committed'] });
    assert.ok(dependencies > 0 && dependencies <= reads.length);
  });

  it('checks a model without a search of its own through the weakest stronger model', () => {
    assert.equal(
      focused(concurrent(['ax1 ry', 'ay1 rx']), 'update-atomic', listAppend).valid,
      true,
    );
    const skew = concurrent(['wx1 ry_', 'wy1 rx_'], registerSteps);
    assert.equal(focused(skew, 'read-atomic').valid, true);
    assert.equal(focused(skew, 'serializable').valid, false);
  });

  it('says which limit made the verdict inconclusive', () => {
    const history = registers({ transactions: 30_000 });
    const options = {
      kind: registerTransactions({}),
      models: [consistencyModel('serializable')],
      timeLimitMs: 60_000,
      memoryLimitBytes: 2 ** 20,
      nowMs: () => 0,
    };
    const short = judge(history, options);
    assert.deepEqual([short.valid, short.limitedBy], ['unknown', 'memory']);
    assert.match(short.reason, /1 MiB of memory .*--max-old-space-size/);
    let nowMs = 0;
    const late = judge(history, {
      ...options,
      memoryLimitBytes: 2 ** 40,
      nowMs: () => (nowMs += 1e5),
    });
    assert.deepEqual([late.valid, late.limitedBy], ['unknown', 'time']);
    assert.match(late.reason, /the time limit of 60 s \(--time-limit/);
  });
});
