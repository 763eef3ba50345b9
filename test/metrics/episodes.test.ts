import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { History, Operation } from '#packages/core/history/operation';
import { availability } from '#packages/core/metrics/availability';
import {
  type Episode,
  type EpisodeEvidence,
  type EpisodeMetric,
  episodeMetrics,
  episodesOf,
  resourceMetrics,
  type TimedCounters,
  wholeRun,
} from '#packages/core/metrics/episodes';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import { anyHistory } from './histories.ts';
import { naiveAvailability, naiveLongestMs } from './naive-waits.ts';

const ms = 1_000_000;

const fault = (kind: string, startMs: number, endMs: number): FaultWindow => ({
  kind,
  target: 'leader',
  resolved: ['n1'],
  startNs: startMs * ms,
  endNs: endMs * ms,
  outcome: { kind: 'installed' },
});

/** One 2 ms read on n1 every `everyMs`. Those invoked during an outage get no response. */
function steady(
  untilMs: number,
  everyMs: number,
  outages: readonly (readonly [number, number])[] = [],
): History {
  const lines: Omit<Operation, 'index'>[] = [];
  let process = 0;
  for (let at = 0; at < untilMs; at += everyMs) {
    const silent = outages.some(([from, to]) => at >= from && at < to);
    const call = { process, f: 'read', node: 'n1' };
    lines.push({ ...call, type: 'invoke', time: at * ms });
    lines.push({ ...call, type: silent ? 'info' : 'ok', time: (at + 2) * ms });
    process += 1;
  }
  return lines.map((line, index) => ({ ...line, index }));
}

const evidence = (given: Partial<EpisodeEvidence>): EpisodeEvidence => ({
  history: [],
  faults: [],
  workloadEndNs: 0,
  leaderships: [],
  electionsNs: [],
  samples: [],
  ...given,
});

const sample = (
  timeMs: number,
  node: string,
  pid: number,
  [messagesSent, bytesSent, fsyncs]: readonly [number, number, number],
): TimedCounters => ({
  timeNs: timeMs * ms,
  node,
  pid,
  counters: { messagesSent, bytesSent, fsyncs },
});

const named = (episodes: readonly Episode[], name: string): Episode => {
  const found = episodes.find((episode) => episode.fault === name);
  assert.ok(found, `there is no episode ${name}`);
  return found;
};

describe('metrics: episodes', () => {
  it('pre-fault latency includes only operations that completed before the fault', () => {
    const calls = steady(1000, 1);
    // In flight during the fault: invoked at 995 ms, completed at 1800 ms.
    const inFlight = { process: 999, f: 'read', node: 'n1' };
    const history = [
      ...calls,
      { ...inFlight, type: 'invoke' as const, time: 995 * ms },
      { ...inFlight, type: 'ok' as const, time: 1800 * ms },
    ].map((line, index) => ({ ...line, index }));
    const faults = [fault('kill', 1000, 1500)];
    const episodes = episodesOf(evidence({ history, faults, workloadEndNs: 2000 * ms }));
    assert.equal(named(episodes, 'kill').figures.latencyBeforeP99Ms, 2);
  });

  it('100 operations are enough for a median but not for a p99', () => {
    const faults = [fault('kill', 1000, 1500)];
    const history = steady(2000, 10);
    const episodes = episodesOf(evidence({ history, faults, workloadEndNs: 2000 * ms }));
    const { latencyBeforeP50Ms, latencyBeforeP99Ms } = named(episodes, 'kill').figures;
    assert.deepEqual([latencyBeforeP50Ms, latencyBeforeP99Ms], [2, null]);
  });

  it('an outage is attributed to the most recent fault', () => {
    const episodes = episodesOf(
      evidence({
        history: steady(4000, 10, [
          [1000, 1300],
          [3000, 3100],
        ]),
        faults: [fault('pause', 3000, 3500), fault('kill', 1000, 2000)],
        workloadEndNs: 4000 * ms,
      }),
    );
    assert.deepEqual(
      episodes.map((one) => one.fault),
      [wholeRun, 'kill', 'pause'],
    );
    const { figures } = named(episodes, 'kill');
    // The last response before the fault is at 992 ms, but only the time after injection counts.
    assert.equal(figures.longestOutageMs, 302);
    assert.equal(figures.timeToFirstOkMs, 302);
    assert.equal(figures.recoveryMs, 2);
    assert.equal(figures.availability, 1 - 302 / 2000);
    assert.equal(figures.latencyBeforeP50Ms, 2);
    assert.equal(named(episodes, 'pause').figures.longestOutageMs, 102);
  });

  it('recovery after the next fault is censored, with a lower bound', () => {
    const episodes = episodesOf(
      evidence({
        history: steady(4000, 10, [[1000, 3200]]),
        faults: [fault('kill', 1000, 1500), fault('pause', 3000, 3100)],
        workloadEndNs: 4000 * ms,
      }),
    );
    const { figures, atLeast } = named(episodes, 'kill');
    assert.equal(figures.timeToFirstOkMs, null);
    assert.equal(figures.recoveryMs, null);
    assert.deepEqual(atLeast, { timeToFirstOkMs: 2000, degradedMs: 1500, recoveryMs: 1500 });
    assert.equal(figures.availability, 0);
    assert.equal(figures.latencyDuringP50Ms, 1952, 'the failures last until the outage ends');
    assert.equal(named(episodes, 'pause').figures.timeToFirstOkMs, 202);
  });

  it('recovery is unknown if the next fault starts before this one heals', () => {
    const { figures, atLeast } = named(
      episodesOf(
        evidence({
          history: steady(4000, 10),
          faults: [fault('kill', 1000, 3200), fault('pause', 3000, 3500)],
          workloadEndNs: 4000 * ms,
        }),
      ),
      'kill',
    );
    assert.equal(figures.recoveryMs, null);
    assert.equal(atLeast.recoveryMs, 0);
    assert.equal(figures.latencyAfterP50Ms, null);
  });

  it('skipped faults and faults after the workload have no episode', () => {
    const skipped = {
      ...fault('kill', 100, 100),
      outcome: { kind: 'skipped', reason: 'x' },
    } as const;
    const episodes = episodesOf(
      evidence({
        history: steady(500, 10),
        faults: [skipped, fault('pause', 600, 700)],
        workloadEndNs: 500 * ms,
      }),
    );
    assert.equal(episodes.length, 1);
  });

  it('computes cost per successful operation across counter resets', () => {
    const [whole] = episodesOf(
      evidence({
        history: steady(1000, 10),
        workloadEndNs: 1000 * ms,
        samples: [
          sample(5, 'n1', 1, [100, 1000, 10]),
          sample(5, 'n2', 2, [50, 500, 5]),
          sample(500, 'n1', 1, [200, 2000, 20]),
          sample(900, 'n1', 3, [40, 400, 4]),
          sample(900, 'n2', 2, [110, 1100, 11]),
          sample(1100, 'n2', 2, [9999, 9999, 9999]),
        ],
      }),
    );
    // 100 of n1 before it was killed, 40 after, 60 of n2; 100 successes.
    assert.equal(whole?.figures.messagesPerOp, 2);
    assert.equal(whole?.figures.bytesPerOp, 20);
    assert.equal(whole?.figures.fsyncsPerOp, 0.2);
  });

  it('counts elections and leaders that came after the first one', () => {
    const leaderships = [
      { node: 'n1', term: 1, startMs: 0, endMs: 1000 },
      { node: 'n2', term: 2, startMs: 1400, endMs: 4000 },
    ];
    const electionsNs = [500 * ms, 1200 * ms, 1390 * ms];
    const episodes = episodesOf(
      evidence({
        history: steady(2000, 10),
        faults: [fault('kill', 1000, 1500)],
        workloadEndNs: 2000 * ms,
        leaderships,
        electionsNs,
      }),
    );
    assert.equal(named(episodes, wholeRun).figures.elections, 3);
    assert.equal(named(episodes, wholeRun).figures.leaderChanges, 1);
    assert.equal(named(episodes, 'kill').figures.elections, 2);
    assert.equal(named(episodes, 'kill').figures.leaderChanges, 1);
  });

  it('leader metrics are null without traces', () => {
    const [whole] = episodesOf(evidence({ history: steady(500, 10), workloadEndNs: 500 * ms }));
    assert.equal(whole?.figures.elections, null);
    assert.equal(whole?.figures.leaderChanges, null);
  });

  it('a run without operations has zero availability and null metrics', () => {
    const episodes = episodesOf(
      evidence({ faults: [fault('kill', 10, 400)], workloadEndNs: 500 * ms }),
    );
    assert.equal(named(episodes, wholeRun).figures.availability, 0);
    assert.equal(named(episodes, 'kill').figures.timeToFirstOkMs, null);
    assert.equal(named(episodes, 'kill').figures.messagesPerOp, null);
  });
});

const anyFaults = fc
  .array(fc.tuple(fc.nat(2500), fc.nat(1500), fc.boolean()), { maxLength: 5 })
  .map((list) =>
    list.map(
      ([start, length, works], i): FaultWindow => ({
        ...fault(`f${i}`, start, start + length),
        ...(works ? {} : { outcome: { kind: 'failed', error: 'x' } }),
      }),
    ),
  );

const anyEvidence: fc.Arbitrary<EpisodeEvidence> = fc
  .tuple(
    anyHistory,
    anyFaults,
    fc.nat(4000),
    fc.array(fc.tuple(fc.nat(4000), fc.nat(2), fc.nat(500)), { maxLength: 8 }),
  )
  .map(([history, faults, endMs, looks]) =>
    evidence({
      history,
      faults,
      workloadEndNs: endMs * ms,
      electionsNs: [3, 70, 900].map((at) => at * ms),
      samples: looks
        .toSorted(([a], [b]) => a - b)
        .map(([at, pid], i) => sample(at, 'n1', pid, [i, i, i])),
    }),
  );

describe('metrics: episode properties', () => {
  it('metrics are finite and non-negative, and availability is at most 1', async () => {
    await fc.assert(
      fc.property(anyEvidence, (given) => {
        for (const { figures, atLeast } of episodesOf(given)) {
          for (const value of [...Object.values(figures), ...Object.values(atLeast)]) {
            assert.ok(value === null || (Number.isFinite(value) && value >= 0), String(value));
          }
          assert.ok((figures.availability ?? 0) <= 1);
        }
      }),
    );
  });

  it("whole-run availability matches the run's results", async () => {
    await fc.assert(
      fc.property(anyEvidence, (given) => {
        const [whole] = episodesOf(given);
        const own = availability(measuredAttempts(given), given);
        assert.equal(whole?.figures.availability, own.fraction);
        assert.equal(whole?.figures.longestOutageMs, own.longestOutageMs);
      }),
    );
  });

  it('availability and longest outage agree with the brute-force oracle', async () => {
    await fc.assert(
      fc.property(anyEvidence, (given) => {
        const installed = given.faults
          .filter(
            ({ outcome, startNs }) => outcome.kind === 'installed' && startNs < given.workloadEndNs,
          )
          .toSorted((a, b) => a.startNs - b.startNs);
        const episodes = episodesOf(given).slice(1);
        assert.equal(episodes.length, installed.length);
        installed.forEach((one, i) => {
          const toNs = installed[i + 1]?.startNs ?? given.workloadEndNs;
          const { outageThresholdMs } = measuredAttempts(given);
          const share = naiveAvailability(given.history, one.startNs, toNs, outageThresholdMs);
          const { figures } = episodes[i] as Episode;
          assert.equal(figures.availability, share);
          assert.equal(
            figures.longestOutageMs,
            naiveLongestMs(given.history, one.startNs, toNs, outageThresholdMs),
          );
        });
      }),
    );
  });

  it('each recovery metric has either a value or a lower bound', async () => {
    await fc.assert(
      fc.property(anyEvidence, (given) => {
        for (const { fault: name, figures, atLeast } of episodesOf(given)) {
          if (name === wholeRun) continue;
          for (const metric of ['timeToFirstOkMs', 'recoveryMs'] as const) {
            assert.equal(figures[metric] === null, atLeast[metric] !== undefined);
          }
        }
      }),
    );
  });

  it('every fault has every metric that needs no usage samples', async () => {
    await fc.assert(
      fc.property(anyEvidence, (given) => {
        for (const { figures } of episodesOf(given).slice(1)) {
          const names = new Set<string>(Object.keys(figures));
          assert.deepEqual(
            episodeMetrics.filter((metric: EpisodeMetric) => !names.has(metric)),
            resourceMetrics,
          );
        }
      }),
    );
  });
});
