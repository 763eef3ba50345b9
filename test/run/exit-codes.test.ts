import assert from 'node:assert/strict';
import { exitCodeOfFailures, worstExitCode } from '#src/run/analyze/verdict';

describe('exit codes', () => {
  it('have one order of severity', () => {
    const order = [1, 3, 255, 254, 130, 2, 0];
    for (const [i, code] of order.entries())
      assert.equal(worstExitCode(order.slice(i).reverse()), code);
    assert.deepEqual([worstExitCode([]), worstExitCode([0, 77])], [2, 2]);
  });

  it('rank a stall above a crash only within one run', () => {
    const codes = (...by) => ['run', 'batch'].map((scope) => exitCodeOfFailures(by, scope));
    assert.deepEqual(codes('crash', 'liveness'), [3, 1]);
    assert.deepEqual(codes('crash'), [1, 1]);
    assert.deepEqual(codes('liveness'), [3, 3]);
    assert.deepEqual(codes('checker', 'liveness'), [1, 1]);
  });
});
