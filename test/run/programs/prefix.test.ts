import assert from 'node:assert/strict';
import { variationOf } from '#src/batch/hunt/shrink/variations';
import { drawTest } from '#src/batch/hunt/strategies';
import { commonPrefix } from '#src/run/programs/branching/prefix';
import { buildSpec } from '#src/run/spec/build-spec';

const prefixOf = (a, b) => commonPrefix({ spec: a }, { spec: b });
const start = { kind: 'start', timeNs: 0 };

describe('the common prefix of two tests', () => {
  const kill = (at, length = 1000) => ({ at, for: length, target: 'n1', fault: { kind: 'kill' } });
  const read = (at) => ({ at, thread: 0, f: 'read' });
  const built = buildSpec({ system: 'etcd', world: 'sim', time: 9, schedule: [] }, 1);
  const base = { ...built, schedule: [kill(1000), kill(5000)], operations: [read(10), read(7000)] };

  /** The first ms that they do not share; -1 if not even their start. */
  function divergence(change, common = {}, aheadMs = 0) {
    const includes = prefixOf({ ...base, ...common }, { ...base, ...common, ...change });
    const differsAt = (ms) => !includes({ kind: 'workload', ms, reachedMs: ms + aheadMs });
    return includes(start) ? Array(10_000).keys().find(differsAt) : -1;
  }

  it('ends at the first fault, heal or operation that differs', () => {
    assert.equal(divergence({ schedule: [kill(1000)] }), 5000);
    assert.equal(divergence({ schedule: [kill(1000, 300), kill(5000)] }), 1300);
    assert.equal(divergence({ schedule: [...base.schedule, kill(200)] }), 200);
    assert.equal(divergence({ operations: [read(10)] }), 7000);
  });

  it('ends at a fault with another index, which has other random choices', () => {
    assert.equal(divergence({ schedule: [kill(8000), ...base.schedule] }), 1000);
  });

  it('ends before anything can depend on the end of the shorter test', () => {
    assert.equal(divergence({ time: 8 }), 8000);
    assert.equal(divergence({ time: 8 }, { longOpTimeoutMs: 3000 }), 5000);
    assert.equal(divergence({ time: 8 }, {}, 500), 7500);
  });

  it('is only the start for another load, or for a schedule with retries', () => {
    assert.equal(divergence({ rate: 3 }), 0);
    assert.equal(divergence({ seed: 2 }, { startSeed: 0 }), 0);
    assert.equal(divergence({ time: 8 }, { nemesis: ['kill'] }), 0);
  });

  it('is empty for another seed, cluster or unknown field', () => {
    for (const change of [{ seed: 2 }, { nodes: 7 }, { unknown: 1 }])
      assert.equal(divergence(change), -1);
  });
});

describe('the tests of a system with a costly start', () => {
  const subject = { system: 'zookeeper', isNative: true, hasCostlyStart: true };

  it('mostly share a few starts, but their variations do not', () => {
    const tests = Array.from({ length: 64 }, (_, i) => drawTest(subject, 64 + i));
    const shared = tests.filter(({ startSeed }) => startSeed !== undefined);
    assert.ok(shared.length >= 48 && shared.length <= 61, String(shared.length));
    const isFirst = (test, i) => shared.findIndex((one) => prefixOf(one, test)(start)) === i;
    const starts = shared.filter(isFirst).length;
    assert.ok(3 * starts <= shared.length, `${starts} starts for ${shared.length} tests`);
    assert.equal(variationOf({ spec: shared[0] }, 1).startSeed, undefined);
  });
});
