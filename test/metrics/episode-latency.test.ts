import assert from 'node:assert/strict';
import { episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';

const ms = 1e6;

/** A request every 10 ms for 4 s. `endOf` returns how it ends, and after how many ms. */
const evidenceOf = (endOf, faults = []) => ({
  history: Array.from({ length: 400 }, (_, process) => {
    const [type, tookMs] = endOf(process * 10);
    const request = { process, f: 'read', node: 'n1' };
    return [
      { ...request, type: 'invoke', time: process * 10 * ms },
      {
        ...request,
        type,
        time: (process * 10 + tookMs) * ms,
        ...(type !== 'ok' && { error: 'unavailable' }),
      },
    ];
  })
    .flat()
    .sort((a, b) => a.time - b.time),
  faults,
  workloadEndNs: 4000 * ms,
  leaderships: [],
  electionsNs: [],
  samples: [],
});

describe('metrics: the latency of a comparison', () => {
  function latencyOf(endOf) {
    const [{ figures }] = episodesOf(evidenceOf(endOf));
    return [figures.latencyDuringP50Ms, figures.latencyDuringP99Ms];
  }

  it('does not improve if slow requests time out', () => {
    for (const type of ['ok', 'info', 'fail'])
      assert.deepEqual(
        latencyOf((at) => (at % 200 === 100 ? [type, 80] : ['ok', 2])),
        [2, 80],
        type,
      );
  });

  it('does not improve if requests fail at once during an outage', () => {
    const inOutage = (end) => latencyOf((at) => (at >= 1000 && at < 1500 ? end(at) : ['ok', 2]));
    assert.deepEqual(
      inOutage(() => ['fail', 1]),
      inOutage((at) => ['ok', 1502 - at]),
    );
  });

  it('does not improve if most requests are rejected quickly', () => {
    assert.equal(latencyOf((at) => (at % 30 === 0 ? ['ok', 8] : ['fail', 1]))[0], 8);
  });

  it('excludes the warm-up of real processes from the time without faults', () => {
    const pause = {
      kind: 'pause',
      startNs: 3000 * ms,
      endNs: 3500 * ms,
      outcome: { kind: 'installed' },
    };
    const evidence = evidenceOf((at) => ['ok', at < 1800 ? 8 : 5], [pause]);
    const p50 = (more) => faultFreeEpisode({ ...evidence, ...more }).figures.latencyP50Ms;
    assert.equal(p50({}), 5);
    assert.equal(p50({ isColdStart: true }), 8, 'a simulation compiles nothing');
    assert.equal(p50({ faults: [{ ...pause, startNs: 1500 * ms }] }), null);
    assert.equal(p50({ faults: [{ ...pause, startNs: 1500 * ms, endNs: 3100 * ms }] }), 5);
  });
});
