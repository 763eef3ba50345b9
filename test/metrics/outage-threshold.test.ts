import assert from 'node:assert/strict';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { measure } from '#packages/core/metrics/measure';
import { commonThresholdMs } from '#packages/core/metrics/outage-threshold';
import { overall } from '#reports/compare/text';
import { runThresholdText } from '#reports/kit/availability-text';
import { atCommonThreshold, downtimeByThreshold } from '#src/batch/chaos/summary/threshold';

/** A read or a write every 10 ms for 10 s, each from a client of its own. */
const historyOf = (respondsAt) =>
  Array.from({ length: 1000 }, (_, process) => {
    const op = { process, node: 'n1', f: process % 2 === 0 ? 'read' : 'write' };
    return [
      { ...op, type: 'invoke', time: process * 1e7 },
      { ...op, type: 'ok', time: respondsAt(process * 10, op.f) * 1e6 },
    ];
  })
    .flat()
    .sort((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index }));

const fast = (at) => at + 1;
const batches = (ms) => (at) => (Math.floor(at / ms) + 1) * ms;
const stalled = (from, to, otherwise) => (at) => (at >= from && at < to ? to : otherwise(at));
const fault = (from, to) => ({
  kind: 'pause',
  target: 'n1',
  resolved: ['n1'],
  startNs: from * 1e6,
  endNs: to * 1e6,
  outcome: { kind: 'installed' },
});
const measured = (respondsAt, faults = [], more = {}) =>
  measure({ history: historyOf(respondsAt), faults, workloadEndNs: 1e10, ...more });

describe('the outage threshold', () => {
  it('does not count batching as downtime, unless the user lowers it', () => {
    const { availability } = measured(batches(170));
    assert.equal(availability.fraction, 1);
    assert.equal(runThresholdText(availability), '400 ms, from the fault-free latency');
    const set = measured(batches(170), [], { outageThresholdMs: 100 }).availability;
    assert.ok(set.fraction < 0.1);
    assert.equal(runThresholdText(set), '100 ms, as requested');
  });

  it('follows slow writes beside fast reads', () => {
    const { availability } = measured((at, f) => (f === 'read' ? fast : batches(170))(at));
    assert.equal(availability.writes.lostMs, 0);
  });

  it('still shows the outage of a slow system', () => {
    const { availability } = measured(stalled(3400, 5100, batches(170)), [fault(3400, 5100)]);
    assert.equal(availability.lostMs, 1700);
  });

  for (const [name, respondsAt, faults] of [
    ['a stall at the start', stalled(0, 2900, fast), [fault(3000, 10_000)]],
    ['a stall until the first fault', stalled(0, 3000, fast), [fault(3000, 10_000)]],
    ['a slow start', (at) => (at < 3000 ? batches(500) : fast)(at), [fault(3000, 4000)]],
    ['a slow recovery', (at) => (at < 100 ? fast : batches(200))(at), [fault(100, 200)]],
    ['a fault from the start', batches(500), [fault(0, 10_000)]],
  ] as const) {
    it(`is not raised by ${name}`, () => {
      assert.equal(measured(respondsAt, faults).availability.windowMs, 100);
    });
  }

  it('is limited for a run that stalls throughout', () => {
    const { availability } = measured(batches(2000));
    assert.equal(availability.fraction, 0);
    assert.match(runThresholdText(availability), /^1 s, the upper limit/);
  });

  it('of several systems is that of the slowest, whatever one slow run had', () => {
    const runs = Object.entries({ a: [100, 900, 100], b: [400, 400, 300] }).flatMap(
      ([system, all]) => all.map((outageThresholdMs) => ({ system, outageThresholdMs })),
    );
    assert.equal(commonThresholdMs(runs), 400);
  });

  it('of a campaign applies to runs that were measured with another', () => {
    const run = (system, respondsAt, outageThresholdMs) => ({
      system,
      outageThresholdMs,
      faults: [],
      byThreshold: downtimeByThreshold(historyOf(respondsAt)),
    });
    const runs = [run('a', stalled(3000, 3200, fast), 100), run('b', batches(170), 400)];
    const longest = (some) =>
      atCommonThreshold({ runs: some }).runs.map((one) => one.longestOutageMs);
    assert.deepEqual(longest(runs.slice(0, 1)), [200]);
    assert.deepEqual(longest(runs), [0, 0]);
  });
});

describe('the ranking of downtime', () => {
  const run = (readDowntimeMs, writeDowntimeMs, latencyDuringP50Ms) => [
    {
      fault: 'whole run',
      role: 'all',
      atLeast: {},
      figures: { lostMs: readDowntimeMs, readDowntimeMs, writeDowntimeMs, latencyDuringP50Ms },
    },
  ];
  const rounds = [0, 50, 100].map((noise) => ({
    local: run(0, 6000 + noise, 1),
    quorum: run(2000 + noise, 2000 + noise, 50),
  }));
  const headline = (unranked) =>
    overall({
      systems: ['local', 'quorum'],
      rounds: 3,
      time: 12,
      table: compareEpisodes(rounds, unranked),
      ...unranked,
    });
  const winners = (unranked) =>
    Object.fromEntries(
      compareEpisodes(rounds, unranked).flatMap(({ metric, verdict }) =>
        verdict.better ? [[metric, verdict.better]] : [],
      ),
    );

  it('separates writes from reads that hide their outages', () => {
    assert.match(
      headline(),
      /^local had 4 s more write downtime .* quorum had 2\S* s more read downtime/,
    );
    assert.deepEqual(winners(), {
      readDowntimeMs: 'local',
      writeDowntimeMs: 'quorum',
      latencyDuringP50Ms: 'local',
    });
  });

  it('names no winner among invalid runs', () => {
    assert.deepEqual(winners({ invalid: ['local'] }), {});
    assert.match(headline({ invalid: ['local'] }), /^Write downtime: .* invalid runs: local\.$/);
  });

  it('omits latency if the mix of operations differed', () => {
    assert.deepEqual(Object.keys(winners({ isMixUnequal: true })), [
      'readDowntimeMs',
      'writeDowntimeMs',
    ]);
  });
});
