import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { attemptsOf } from '#packages/core/metrics/attempts';
import type { FaultWindow } from '#packages/core/metrics/faults';
import { type CommitSample, impactsOf } from '#packages/core/metrics/impact';

const fault = (
  startMs: number,
  endMs: number,
  resolved: readonly string[] = ['n1'],
): FaultWindow => ({
  kind: 'kill',
  target: 'leader',
  resolved,
  startNs: startMs * 1e6,
  endNs: endMs * 1e6,
  outcome: { kind: 'installed' },
});

interface TimedRequest {
  readonly ms: number;
  readonly latencyMs: number;
  readonly type?: 'ok' | 'fail' | 'info';
  readonly error?: string;
  readonly f?: string;
}

/** Each operation has a process of its own. */
function history(requests: readonly TimedRequest[]): Operation[] {
  return requests
    .flatMap(({ ms, latencyMs, type = 'ok', error, f = 'read' }, process) => [
      { process, f, node: 'n1', type: 'invoke' as const, time: ms * 1e6 },
      {
        process,
        f,
        node: 'n1',
        type,
        time: (ms + latencyMs) * 1e6,
        ...(error === undefined ? {} : { error }),
      },
    ])
    .toSorted((a, b) => a.time - b.time)
    .map((line, index) => ({ ...line, index }));
}

/** One every 20 ms. */
const every20 = (fromMs: number, toMs: number, of: Omit<TimedRequest, 'ms'>): TimedRequest[] =>
  Array.from({ length: (toMs - fromMs) / 20 }, (_, i) => ({ ms: fromMs + 20 * i, ...of }));

const impactOf = (
  requests: readonly TimedRequest[],
  faults: readonly FaultWindow[],
  more: { readonly campaignsNs?: readonly number[]; readonly looks?: readonly CommitSample[] } = {},
) =>
  impactsOf({
    attempts: attemptsOf(history(requests)),
    faults,
    workloadEndNs: 6000e6,
    campaignsNs: more.campaignsNs,
    looks: more.looks ?? [],
  });

/** Healthy until 1000 ms, timeouts until healed at 2000 ms, slow until 3000 ms, then healthy. */
const outage: readonly TimedRequest[] = [
  ...every20(0, 1000, { latencyMs: 4 }),
  ...every20(1000, 2000, { latencyMs: 10, type: 'info', error: 'timeout' }),
  ...every20(2000, 3000, { latencyMs: 9 }),
  ...every20(3000, 6000, { latencyMs: 5 }),
];

describe('metrics: the impact of a fault', () => {
  it('measures downtime from timestamps', () => {
    const [found] = impactOf(outage, [fault(1000, 2000)]);
    assert.equal(found?.lostMs, 1009);
  });

  it('ends degradation when the median of ten operations is within 1.5 times the baseline', () => {
    const [found] = impactOf(outage, [fault(1000, 2000)]);
    assert.ok(found !== undefined && typeof found.degradedMs === 'number');
    // The sliding median recovers up to five operations before the slow period ends.
    assert.ok(found.degradedMs > 850 && found.degradedMs <= 1000, String(found.degradedMs));
    const slowForEver = outage.map((one) => (one.ms >= 3000 ? { ...one, latencyMs: 7 } : one));
    assert.equal(impactOf(slowForEver, [fault(1000, 2000)])[0]?.degradedMs, null);
  });

  it('measures degradation by the slowest operation type, and only with a baseline', () => {
    const writes = outage.map((one) => ({
      ...one,
      ms: one.ms + 1,
      f: 'write',
      latencyMs: one.ms >= 2000 ? 40 : one.latencyMs,
    }));
    assert.equal(impactOf([...outage, ...writes], [fault(1000, 2000)])[0]?.degradedMs, null);
    assert.equal(impactOf(outage, [fault(100, 2000)])[0]?.degradedMs, undefined);
  });

  it('reports success rates before, during and after the fault, per operation type', () => {
    const cas = every20(0, 6000, { latencyMs: 4, f: 'cas', type: 'fail' });
    const [found] = impactOf([...outage, ...cas], [fault(1000, 2000)]);
    assert.deepEqual(found?.byOperation, {
      read: { before: 1, during: 0, after: 1 },
      // A failed cas without an error was still served.
      cas: { before: 1, during: 1, after: 1 },
    });
    assert.deepEqual(found?.success, { before: 1, during: 0.5, after: 1 });
  });

  it('counts a failed precondition as served, but not an error', () => {
    const cas = (error: string) =>
      every20(0, 6000, { latencyMs: 4, f: 'cas', type: 'fail', error });
    const successRate = (error: string) =>
      impactOf(cas(error), [fault(1000, 2000)])[0]?.byOperation?.['cas']?.before;
    assert.deepEqual(
      [successRate('precondition: another value was there'), successRate('no leader')],
      [1, 0],
    );
  });

  it('excludes operations in flight at injection from the baseline', () => {
    // Invoked just before the fault, completed after healing.
    const inFlight = Array.from({ length: 60 }, (_, i) => ({ ms: 990 + i / 10, latencyMs: 1500 }));
    const slow = outage.map((one) => (one.ms >= 2000 ? { ...one, latencyMs: 40 } : one));
    assert.equal(impactOf([...slow, ...inFlight], [fault(1000, 2000)])[0]?.degradedMs, null);
    const lost = inFlight.map((one) => ({ ...one, type: 'info' as const }));
    const [found] = impactOf([...outage, ...lost], [fault(1000, 2000)]);
    assert.equal(found?.success?.before, 1);
  });

  it('measures detection time to the first election before the next fault', () => {
    const faults = [fault(1000, 2000), fault(4000, 4500)];
    const found = impactOf(outage, faults, { campaignsNs: [900e6, 1350e6, 1500e6, 5000e6] });
    assert.deepEqual(
      found.map((one) => one?.detectionMs),
      [350, 1000],
    );
    assert.equal(impactOf(outage, faults, { campaignsNs: [4200e6] })[0]?.detectionMs, null);
    assert.equal(impactOf(outage, faults)[0]?.detectionMs, undefined);
  });

  it('measures catch-up until every affected node reaches the commit index at healing', () => {
    const sample = (ms: number, node: string, commitIndex: number): CommitSample => ({
      timeNs: ms * 1e6,
      node,
      commitIndex,
    });
    const looks = [
      sample(900, 'n1', 5),
      sample(900, 'n2', 5),
      sample(1900, 'n2', 9),
      sample(2100, 'n1', 6),
      sample(2100, 'n2', 12),
      sample(2350, 'n1', 9),
      sample(2350, 'n2', 20),
    ];
    assert.equal(impactOf(outage, [fault(1000, 2000)], { looks })[0]?.catchUpMs, 350);
    const both = fault(1000, 2000, ['n1', 'n3']);
    assert.equal(impactOf(outage, [both], { looks })[0]?.catchUpMs, null);
    assert.equal(impactOf(outage, [fault(1000, 2000)])[0]?.catchUpMs, undefined);
  });

  it('is undefined for a skipped fault', () => {
    const skipped = { ...fault(1000, 2000), outcome: { kind: 'skipped', reason: 'x' } } as const;
    assert.deepEqual(impactOf(outage, [skipped]), [undefined]);
  });
});
