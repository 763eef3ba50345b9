import assert from 'node:assert/strict';
import { buildSpec } from '#src/run/spec/build-spec';

describe('a test of many hours', () => {
  const limitsOf = (request) => {
    const spec = buildSpec({ system: 'raft', world: 'sim', ...request }, 1);
    return [spec.systemOptions['compactBytes'], spec.checkTimeoutMs];
  };

  it('compacts logs earlier to keep restarts fast, and gives the checkers more time', () => {
    assert.deepEqual(limitsOf({ time: 1800 }), [4 * 1024 * 1024, 60_000]);
    assert.deepEqual(limitsOf({ time: 43_200 }), [16 * 1024, 24 * 60_000]);
  });

  it('respects explicit settings', () => {
    const set = { systemOptions: { compactBytes: 7 }, checkTimeoutMs: 9 };
    assert.deepEqual(limitsOf({ time: 43_200, ...set }), [7, 9]);
  });
});
