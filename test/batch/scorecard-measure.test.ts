import assert from 'node:assert/strict';
import { measureScenario } from '#src/batch/scorecard/measure';
import { buildSpec } from '#src/run/spec/build-spec';

/** A scenario from 1 s to its healing at 4 s and its end at 7 s, with 100 requests/s. */
function measure(isDown, { harnessLag, isCalm = true, isSettled = true } = {}) {
  const lines = Array.from({ length: 700 }, (_, i) => {
    const op = { process: i, f: 'write', node: `n${(i % 3) + 1}` };
    return [
      { ...op, time: 1e7 * i, type: 'invoke' },
      {
        ...op,
        time: 1e7 * i + (isDown(10 * i) ? 5e7 : 1e6),
        type: isDown(10 * i) ? 'fail' : 'ok',
        error: 'no',
      },
    ];
  });
  const value = { index: 0, target: 'n1', resolved: ['n1'], outcome: { kind: 'installed' } };
  const fault = (f, time) => ({ process: 'nemesis', type: 'info', f, time, value });
  const history = [...lines.flat(), fault('pause', 1e9), fault('heal-pause', 4e9)].sort(
    (a, b) => a.time - b.time,
  );
  const schedule = [{ at: 0, for: 1, target: 'n1', fault: { kind: 'pause' }, sequence: 'one' }];
  const spec = buildSpec({ system: 'raft', nodes: 3, rate: 100, schedule }, 1);
  const times = { readyNs: 0, faultNs: 1e9, healNs: 4e9, endNs: 7e9, thresholdMs: 150 };
  const played = { name: 'one', roles: {}, sightings: [], terms: [], isCalm, isSettled, ...times };
  return measureScenario({ history, harnessLag }, played, spec);
}

describe('the outcome of a scenario', () => {
  const brief = (ms) => ms >= 1200 && ms < 1600;
  const held = (ms) => ms >= 1000 && ms < 4300;

  it('is down until healed if service returns only once the healing has begun', () => {
    const { outcome, faultDowntimeMs, healDowntimeMs } = measure(held, { isCalm: false });
    assert.deepEqual(
      [outcome, faultDowntimeMs, Math.round(healDowntimeMs / 100)],
      ['down-until-healed', 3000, 3],
    );
  });

  it('stays down after the healing only with a long outage', () => {
    assert.equal(measure((ms) => ms >= 4500, { isSettled: false }).outcome, 'down-until-healed');
    assert.equal(measure((ms) => ms >= 6700, { isSettled: false }).outcome, 'recovers');
  });

  it('is not tested if a stalled harness explains the outages', () => {
    const starved = { 1: 900, 2: 900, 3: 900 };
    assert.match(
      measure(held, { isCalm: false, harnessLag: starved }).reason,
      /^Not tested: .*stalled for 2.7/,
    );
    assert.equal(measure(brief, { harnessLag: starved }).outcome, 'not-tested');
    assert.equal(measure(brief, { harnessLag: { 1: 350 } }).outcome, 'not-tested');
  });

  it('stands if the harness was stalled briefly, at another time, or without an outage', () => {
    assert.equal(
      measure(held, { isCalm: false, harnessLag: { 1: 350 } }).outcome,
      'down-until-healed',
    );
    assert.equal(measure(brief, { harnessLag: { 5: 900 } }).outcome, 'recovers');
    assert.equal(measure(() => false, { harnessLag: { 1: 900, 2: 900 } }).outcome, 'unaffected');
  });
});
