import assert from 'node:assert/strict';
import { delay, timeLimit } from '#packages/core/generator/index';
import { simulate } from '#packages/core/generator/simulate';
import { lift } from '#packages/core/generator/source';
import { withPreload } from '#src/run/load/preload';

const nodeOf = (thread) => `n${1 + (thread % 3)}`;

/** Returns the requests of 3 s, which are paced at one per second after the preload. */
function requestsOf(leaders: string[], latencyMs: number, type = 'ok') {
  const preloaded = withPreload(
    lift(() => ({ f: 'write', key: 'k', value: 1 })),
    { operations: 20, ms: 500 },
    { leaders: () => leaders, nodeOf },
    (rest) => delay(1000, rest),
  );
  const answer = () => ({ afterNs: latencyMs * 1e6, completion: { type } });
  const { invocations } = simulate(timeLimit(3000, preloaded), Object({ concurrency: 6, answer }));
  return invocations.map(
    ({ operation, thread }) => [Math.floor(operation.time / 1e6), nodeOf(thread)] as const,
  );
}

describe('a preload', () => {
  it("has its operations at the leader's clients, without pauses", () => {
    const requests = requestsOf(['n2'], 10);
    const expected = Array.from({ length: 20 }, (_, i) => [10 * Math.floor(i / 2), 'n2']);
    assert.deepEqual(requests.slice(0, 20), expected);
    assert.deepEqual(
      requests.slice(20).map(([ms]) => ms),
      [100, 1100, 2100],
    );
  });

  it('does not count operations that fail', () => {
    assert.equal(requestsOf(['n2'], 10, 'fail').filter(([ms]) => ms < 500).length, 100);
  });

  it('uses all clients if no leader is known', () => {
    const nodes = requestsOf([], 10).flatMap(([ms, node]) => (ms === 0 ? node : []));
    assert.deepEqual(new Set(nodes), new Set(['n1', 'n2', 'n3']));
  });

  it('ends in time although the leader does not respond', () => {
    assert.deepEqual(
      requestsOf(['n2'], 5000).map(([ms]) => ms),
      [0, 0, 500, 1500, 2500],
    );
  });
});
