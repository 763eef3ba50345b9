import assert from 'node:assert/strict';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { serviceIn, totalMs } from '#packages/core/metrics/service';

/** 100 requests/s on three nodes for 3 s. An unserved request fails after `failMs`. */
function serviceOf(isServed, { failMs = 1000, nodeOf = (i) => i % 3, toMs = 3000 } = {}) {
  const lines = Array.from({ length: 300 }, (_, i) => {
    const op = { process: i, f: i % 2 ? 'read' : 'write', node: `n${nodeOf(i) + 1}` };
    const isOk = isServed(10 * i, op.f, op.node);
    return [
      { ...op, time: 1e7 * i, type: 'invoke' },
      { ...op, time: 1e7 * i + 1e6 * (isOk ? 1 : failMs), type: isOk ? 'ok' : 'info' },
    ];
  });
  const history = lines.flat().sort((a, b) => a.time - b.time);
  const span = { fromNs: 0.5e9, toNs: toMs * 1e6 };
  const { outages, unserved } = serviceIn(attemptsOf(history), span, {
    thresholdMs: 150,
    rate: 100,
  });
  return { downMs: Math.round(totalMs(outages) / 100) * 100, outages: outages.length, unserved };
}

describe('the service of a cluster', () => {
  const isOutside = (ms) => ms < 1000 || ms >= 1400;

  it('is down while no node serves, whether requests wait or fail at once', () => {
    for (const failMs of [1, 1000])
      assert.deepEqual(serviceOf(isOutside, { failMs }), { downMs: 400, outages: 1, unserved: [] });
  });

  it('is down while only reads, or only writes, are served', () => {
    for (const served of ['read', 'write'])
      assert.equal(serviceOf((ms, f) => f === served || isOutside(ms)).downMs, 400);
  });

  it('is not down because one node fails its own clients', () => {
    const service = serviceOf((_ms, _f, node) => node !== 'n2');
    assert.deepEqual(service, { downMs: 0, outages: 0, unserved: ['n2'] });
  });

  it('is not down because a returning node got many requests in a row', () => {
    const nodeOf = (i) => (i >= 100 && i < 120 ? 1 : i % 3);
    assert.equal(
      serviceOf((ms, _f, node) => node !== 'n2' || isOutside(ms), { nodeOf }).outages,
      0,
    );
  });

  it('is down between two leaders that alone serve their clients', () => {
    const isServed = (ms, _f, node) => (ms < 500 ? node === 'n1' : ms >= 1000 && node === 'n3');
    const service = serviceOf(isServed, { failMs: 1 });
    assert.deepEqual(service, { downMs: 500, outages: 1, unserved: ['n1', 'n2'] });
  });

  it('counts an outage only until the end of the span', () => {
    assert.equal(serviceOf((ms) => ms < 1000 || ms >= 2100, { toMs: 2000 }).downMs, 1000);
  });
});
