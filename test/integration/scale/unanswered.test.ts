/** The linearizability checker must reach a verdict despite many timed-out requests. */

import assert from 'node:assert/strict';
import { linearizable } from '#checkers/linearizable/linearizable';
import type { History } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { registers, store } from '#test/checkers/unanswered/plans';
import { simulated } from '#test/checkers/unanswered/simulate';
import { withAnomaly } from '#test/checkers/unanswered/spoil';
import { withStoreAnomaly } from '#test/checkers/unanswered/spoil-store';
import { useCpuClock } from '#test/support/clock';

const size = { operations: 1000, unanswered: 100, clients: 10 };

async function verdictOf(model: string, history: History): Promise<unknown> {
  const result = await linearizable({ model }).check({ history, timeLimitMs: 60_000 });
  return result.valid === 'unknown' ? result.reason : result.valid;
}

describe('a history with many indeterminate operations', () => {
  useCpuClock();
  for (const together of [1, 3]) {
    it(`gets a verdict for transactions on up to ${together} of five registers`, async () => {
      const plan = registers({ names: 5, together });
      const valid = simulated(stream(together, 'unanswered'), plan, size);
      assert.equal(await verdictOf('multi-register', valid), true);
      assert.equal(await verdictOf('multi-register', withAnomaly(valid, false)), false);
      if (together > 1)
        assert.equal(await verdictOf('multi-register', withAnomaly(valid, true)), false);
    });
  }

  it('gets a verdict for transactions with repeated values', async () => {
    const plan = registers({ names: 5, together: 3, values: 5 });
    const valid = simulated(stream(1, 'unanswered'), plan, { ...size, unanswered: 200 });
    assert.equal(await verdictOf('multi-register', valid), true);
    assert.equal(await verdictOf('multi-register', withAnomaly(valid, false)), false);
  });

  it('gets a verdict for the store workload', async () => {
    const valid = simulated(stream(1, 'unanswered'), store(2), size);
    assert.equal(await verdictOf('store', valid), true);
    assert.equal(await verdictOf('store', withStoreAnomaly(valid)), false);
  });
});
