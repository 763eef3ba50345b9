import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Operation } from '#packages/core/history/operation';
import { attemptsOf } from '#packages/core/metrics/attempts';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { measure } from '#packages/core/metrics/measure';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { measuredSpan } from '#packages/core/metrics/warm-up';
import { downtimeByAccess, loadText, uptimeInWords } from '#reports/kit/availability-text';
import { anyHistory } from './histories.ts';
import { naiveAvailability, naiveDowntimeMs, naiveLongestMs } from './naive-waits.ts';

const ms = 1e6;

const kill = (startMs: number, endMs: number, begunMs = startMs): FaultWindow => ({
  kind: 'kill',
  target: 'n1',
  resolved: ['n1'],
  begunNs: begunMs * ms,
  startNs: startMs * ms,
  endNs: endMs * ms,
  outcome: { kind: 'installed' },
});

/** Alternating reads and writes for 3 s, each taking 1 ms. */
const steady = (everyMs: number, fails: (atMs: number, f: string) => boolean): Operation[] =>
  Array.from({ length: 3000 / everyMs }, (_, i) => {
    const op = { process: 0, node: 'n1', f: i % 2 === 0 ? 'read' : 'write' };
    const atMs = i * everyMs;
    return [
      { ...op, index: 2 * i, time: atMs * ms, type: 'invoke' },
      { ...op, index: 2 * i + 1, time: (atMs + 1) * ms, type: fails(atMs, op.f) ? 'fail' : 'ok' },
    ] as const;
  }).flat();

const workloadEndNs = 3000 * ms;

describe('metrics: downtime', () => {
  it('equals a brute-force calculation, for all operations, for reads and for writes', async () => {
    await fc.assert(
      fc.property(anyHistory, fc.nat(6000 * ms), (history, endNs) => {
        const { fromNs } = measuredSpan(attemptsOf(history), { faults: [], workloadEndNs: endNs });
        const { availability } = measure({ history, faults: [], workloadEndNs: endNs });
        assert.equal(
          availability.lostMs,
          naiveDowntimeMs(history, fromNs, endNs, availability.windowMs),
        );
        for (const [f, own] of [
          ['read', availability.reads],
          ['write', availability.writes],
        ] as const) {
          if (own === undefined) continue;
          const part = history.filter((op) => op.f === f);
          const { isLowerBound: _, ...uptime } = own;
          assert.deepEqual(uptime, {
            fraction: naiveAvailability(part, fromNs, endNs, availability.windowMs),
            longestOutageMs: naiveLongestMs(part, fromNs, endNs, availability.windowMs),
            lostMs: naiveDowntimeMs(part, fromNs, endNs, availability.windowMs),
          });
        }
      }),
      { numRuns: 300 },
    );
  });

  it('of a fault is never below its longest outage, and the faults never add up to more than the run', async () => {
    const anyFault = fc
      .tuple(fc.nat(4000), fc.nat(2000), fc.nat(300))
      .map(([at, lasts, delay]) => kill(at + delay, at + delay + lasts, at));
    await fc.assert(
      fc.property(anyHistory, fc.array(anyFault, { maxLength: 5 }), (history, faults) => {
        const found = measure({ history, faults, workloadEndNs });
        for (const { lostMs, unavailableMs, availability } of found.faults) {
          assert.ok((lostMs ?? 0) >= unavailableMs, `${lostMs} < ${unavailableMs}`);
          for (const own of [availability, availability?.reads, availability?.writes]) {
            assert.ok((own?.lostMs ?? 0) >= (own?.longestOutageMs ?? 0));
          }
        }
        const sum = found.faults.reduce((total, { lostMs }) => total + (lostMs ?? 0), 0);
        assert.ok(sum <= (found.availability.lostMs ?? 0) + 1e-6);
      }),
      { numRuns: 300 },
    );
  });

  it('is exact, and attributed entirely to the fault being injected when it began', () => {
    const history = steady(10, (at) => at >= 1030 && at < 1390);
    const { faults } = measure({
      history,
      faults: [kill(200, 400), kill(1080, 2000, 1020)],
      workloadEndNs,
    });
    assert.deepEqual(
      faults.map(({ lostMs, unavailableMs }) => [lostMs, unavailableMs]),
      [
        [0, 0],
        [361, 361],
      ],
    );
  });

  it('of writes is not hidden by reads', () => {
    const history = steady(10, (at, f) => f === 'write' && at >= 1000 && at < 1480);
    const { availability, faults } = measure({
      history,
      faults: [kill(1050, 2000, 1000)],
      workloadEndNs,
    });
    assert.deepEqual([availability.fraction, availability.reads?.fraction], [1, 1]);
    assert.equal(availability.writes?.longestOutageMs, 481);
    assert.equal(downtimeByAccess(faults[0]?.availability), 'reads 0 ms, writes 481 ms');
  });

  it('spans the pauses between sparse requests that all fail', () => {
    const history = steady(250, (at) => at >= 1000 && at <= 2000);
    assert.equal(measure({ history, faults: [], workloadEndNs }).availability.lostMs, 1001);
  });

  it('excludes a cold start, but not a fault during it or a cluster that never responds', () => {
    const lostMs = (readyMs: number, faults: FaultWindow[], isColdStart = true) =>
      measure({ history: steady(10, (at) => at < readyMs), faults, workloadEndNs, isColdStart })
        .availability.lostMs;
    assert.equal(lostMs(1400, [], false), 1401);
    assert.equal(lostMs(1400, []), 0);
    assert.equal(lostMs(400, [kill(100, 300)]), 301);
    assert.equal(lostMs(5000, []), 2991);
  });

  it('excludes the warm-up of clients, like latency and throughput, but counts its operations', () => {
    const cold = [
      { process: 1, f: 'write', time: 0, type: 'invoke' },
      { process: 2, f: 'read', time: 5 * ms, type: 'invoke' },
      { process: 2, f: 'read', time: 160 * ms, type: 'ok' },
      { process: 1, f: 'write', time: 250 * ms, type: 'ok' },
    ];
    const warm = steady(10, () => false).filter(({ time }) => time >= 260 * ms);
    const history = [...cold, ...warm].map((op, index) => ({ ...op, index })) as Operation[];
    const pace = { intervalMs: 10, lagMs: 0 };
    const found = measure({ history, faults: [], workloadEndNs, pace });
    assert.deepEqual([found.availability.lostMs, found.availability.writes?.lostMs], [0, 0]);
    assert.equal(found.latency['write']?.max, 1);
    assert.equal(found.counts.ok, 276);
    assert.equal(loadText(found.load), '100/s of 100/s offered, after a warm-up of 250 ms');
    const early = measure({ history, faults: [kill(20, 200)], workloadEndNs });
    assert.equal(early.availability.lostMs, 140);
  });

  it('does not mistake initially failing writes for a warm-up', () => {
    const history = steady(10, (at, f) => f === 'write' && at < 1500);
    const { availability, load } = measure({ history, faults: [], workloadEndNs });
    assert.deepEqual([load.warmUpMs, availability.writes?.lostMs], [0, 1501]);
  });

  it('is a lower bound only if an outage outlasts the workload', () => {
    const faults = [kill(500, 900), kill(2000, 2500)];
    const measured = (fails: (atMs: number) => boolean) =>
      measure({ history: steady(10, fails), faults, workloadEndNs });
    const cutOff = measured((at) => (at >= 500 && at < 900) || at >= 2000);
    assert.match(uptimeInWords(cutOff.availability), /longest outage at least 991 ms$/);
    assert.deepEqual(
      cutOff.faults.map(({ availability }) => availability?.isLowerBound),
      [undefined, true],
    );
    assert.doesNotMatch(
      uptimeInWords(measured((at) => at >= 2000 && at < 2900).availability),
      /at least/,
    );
    assert.equal(measured((at) => at === 2990).availability.isLowerBound, undefined);
  });

  it('classifies operations as reads or writes by name, and transactions by their micro-operations', () => {
    const reads = [
      'read',
      'read-many',
      'poll',
      'getUser',
      'list_committed_offsets',
      'read-set',
      'get-last-update',
      'read-and-check',
    ];
    const writes = [
      'write',
      'cas',
      'dequeue',
      'ready',
      'list-append',
      'getset',
      'get-and-set',
      'getAndIncrement',
      'get_or_create',
      'read-modify-write',
      'select-for-update',
      'list-push',
    ];
    assert.deepEqual(
      [...reads, ...writes].filter((f) => isReadOnly({ f })),
      reads,
    );
    assert.equal(isReadOnly({ f: 'txn', value: [['r', 1, null]] }), true);
    assert.equal(
      isReadOnly({
        f: 'txn',
        value: [
          ['r', 1, null],
          ['append', 1, 2],
        ],
      }),
      false,
    );
  });
});
