/** When a failover counts as complete. */

import assert from 'node:assert/strict';
import { watchService } from '#src/run/execute/service';

describe('the baseline throughput after a fault', () => {
  /** A read succeeds every 10 ms for a second, which alone meets the offered rate. */
  function isUsualWith(...writes) {
    const reads = Array.from({ length: 200 }, (_, i) => ({
      process: 0,
      f: 'read',
      type: i % 2 ? 'ok' : 'invoke',
      time: i * 5e6,
    }));
    const history = [
      ...reads,
      ...writes.map(([type, ms]) => ({ process: 1, f: 'write', type, time: ms * 1e6 })),
    ]
      .sort((a, b) => a.time - b.time)
      .map((op, index) => ({ ...op, index, node: 'n1', value: 1 }));
    return watchService(history, { nowNs: () => 1e9 }, { rate: 100, nodes: ['n1'] }).isUsual(0, []);
  }

  it('is not reached by reads while writes wait or fail', () => {
    assert.equal(isUsualWith(['invoke', 100]), false);
    assert.equal(isUsualWith(['invoke', 100], ['info', 105], ['invoke', 990]), false);
  });

  it('is reached once a write succeeds, or if there are none', () => {
    assert.ok(
      isUsualWith(['invoke', 100], ['info', 105], ['invoke', 400], ['ok', 405], ['invoke', 990]),
    );
    assert.ok(isUsualWith());
  });
});
