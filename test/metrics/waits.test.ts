import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { availability } from '#packages/core/metrics/availability';
import { episodesOf } from '#packages/core/metrics/episodes';
import { type FaultWindow, faultFigures } from '#packages/core/metrics/faults';

const ms = 1e6;

interface TimedRequest {
  readonly atMs: number;
  readonly tookMs: number;
  readonly type?: 'ok' | 'fail' | 'info';
}

const attemptsAt = (requests: readonly TimedRequest[]) => attemptsOf(historyOf(requests));

const historyOf = (requests: readonly TimedRequest[]): Operation[] =>
  requests
    .flatMap(({ atMs, tookMs, type = 'ok' }, process) => {
      const call = { process, f: 'read', node: 'n1' };
      return [
        { ...call, type: 'invoke' as const, time: atMs * ms },
        { ...call, type, time: (atMs + tookMs) * ms },
      ];
    })
    .toSorted((a, b) => a.time - b.time)
    .map((line, index) => ({ ...line, index }));

/** One every `everyMs`, each taking 3 ms. */
const requests = (
  fromMs: number,
  toMs: number,
  everyMs: number,
  type: TimedRequest['type'] = 'ok',
) =>
  Array.from({ length: Math.ceil((toMs - fromMs) / everyMs) }, (_, i) => ({
    atMs: fromMs + i * everyMs,
    tookMs: 3,
    type,
  }));

const kill = (startMs: number, endMs: number): FaultWindow => ({
  kind: 'kill',
  target: 'n1',
  resolved: ['n1'],
  startNs: startMs * ms,
  endNs: endMs * ms,
  outcome: { kind: 'installed' },
});

describe('metrics: idle time', () => {
  it('is not an outage when sparse requests all succeed', () => {
    // The last request straddles a window boundary.
    const healthy = [...requests(0, 9500, 500), { atMs: 9699, tookMs: 3 }];
    assert.deepEqual(
      availability(attemptsAt(healthy), { faults: [], workloadEndNs: 10_000 * ms }),
      {
        fraction: 1,
        windowMs: 100,
        longestOutageMs: 0,
        lostMs: 0,
        reads: { fraction: 1, longestOutageMs: 0, lostMs: 0 },
      },
    );
    const episodes = episodesOf({
      history: historyOf(healthy),
      faults: [kill(2000, 3000)],
      workloadEndNs: 10_000 * ms,
      leaderships: [],
      electionsNs: [],
      samples: [],
    });
    assert.deepEqual(
      episodes.map(({ figures }) => [
        figures.availability,
        figures.lostMs,
        figures.longestOutageMs,
      ]),
      [
        [1, 0, 0],
        [1, 0, 0],
      ],
    );
  });

  it('is excluded from downtime, which counts only pending requests', () => {
    const attempts = attemptsAt([
      ...requests(0, 2000, 500),
      { atMs: 2000, tookMs: 700, type: 'info' },
      { atMs: 5000, tookMs: 400 },
      ...requests(6000, 10_000, 500),
    ]);
    // 700 ms until the timeout, and 400 ms until the slow response.
    assert.equal(attempts.outages().downtimeMs({ fromNs: 0, toNs: 10_000 * ms }), 1100);
    assert.equal(
      availability(attempts, { faults: [], workloadEndNs: 10_000 * ms }).longestOutageMs,
      700,
    );
  });

  it('is not downtime when one client waits on a dead node and the others are served', () => {
    const attempts = attemptsAt([
      ...requests(0, 1000, 300),
      { atMs: 1000, tookMs: 3000, type: 'info' },
      ...requests(1200, 6000, 300),
    ]);
    // From the stuck request to the next response.
    assert.equal(attempts.outages().downtimeMs({ fromNs: 0, toNs: 6000 * ms }), 203);
    assert.equal(
      availability(attempts, { faults: [], workloadEndNs: 6000 * ms }).longestOutageMs,
      203,
    );
  });

  it('leaves downtime unknown for an interval without requests', () => {
    const attempts = attemptsAt([...requests(0, 1000, 100), ...requests(3000, 4000, 100)]);
    assert.equal(attempts.outages().downtimeMs({ fromNs: 1500 * ms, toNs: 2500 * ms }), null);
  });

  it('is not downtime between the end of the workload and a late heal', () => {
    const attempts = attemptsAt([...requests(0, 2000, 10), ...requests(9000, 9100, 10)]);
    const [found] = faultFigures(attempts, [kill(1500, 8000)]);
    assert.deepEqual([found?.unavailableMs, found?.recoveryMs], [0, 1003]);
  });

  it('counts as downtime between a fast failure and its retry', () => {
    const attempts = attemptsAt([
      ...requests(0, 1000, 10),
      ...requests(1000, 3000, 60, 'fail'),
      ...requests(3000, 4000, 10),
    ]);
    const { fraction, longestOutageMs } = availability(attempts, {
      faults: [],
      workloadEndNs: 4000 * ms,
    });
    assert.deepEqual([fraction, longestOutageMs], [1 - 2003 / 3997, 2003]);
  });
});
