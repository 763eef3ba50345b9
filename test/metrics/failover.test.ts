import assert from 'node:assert/strict';
import type { Operation } from '#packages/core/history/operation';
import { failoversIn } from '#packages/core/metrics/failover';

interface Scene {
  /** When n1 is killed and when healing starts, in ms. */
  readonly fault: readonly [number, number];
  readonly leader?: string;
  /** Whether a request sent at that time succeeds, 1 ms later. */
  readonly isServed: (atMs: number, f: string, node: string) => boolean;
}

/** 300 requests/s on three nodes, half of them reads. Unserved requests time out after 100 ms. */
function historyOf({ fault: [startMs, endMs], leader = 'n1', isServed }: Scene): Operation[] {
  const lines: Omit<Operation, 'index'>[] = [];
  for (let i = 0; i < 900; i += 1) {
    const ms = (i * 10) / 3;
    const op = { process: i, f: i % 2 === 0 ? 'read' : 'write', node: `n${(i % 3) + 1}` };
    const isOk = isServed(ms, op.f, op.node);
    lines.push({ ...op, time: ms * 1e6, type: 'invoke' });
    lines.push({ ...op, time: (ms + (isOk ? 1 : 100)) * 1e6, type: isOk ? 'ok' : 'info' });
  }
  const value = { index: 0, target: 'leader', resolved: ['n1'], leader };
  const injected = { ...value, outcome: { kind: 'installed' } };
  const by = { process: 'nemesis' } as const;
  lines.push(
    { ...by, time: startMs * 1e6, type: 'invoke', f: 'kill', value },
    { ...by, time: (startMs + 50) * 1e6, type: 'info', f: 'kill', value: injected },
    { ...by, time: endMs * 1e6, type: 'invoke', f: 'heal-kill', value },
    { ...by, time: (endMs + 400) * 1e6, type: 'info', f: 'heal-kill', value },
  );
  return lines.toSorted((a, b) => a.time - b.time).map((line, index) => ({ ...line, index }));
}

function only(scene: Scene) {
  const test = { rate: 300, nodes: 3, leaderships: [] };
  const [one, ...others] = failoversIn(historyOf(scene), test);
  assert.equal(others.length, 0);
  return one;
}

function failoverOf(scene: Scene) {
  const one = only(scene);
  assert.ok(one?.kind === 'lost');
  return one.failover;
}

const near = (value: number | null, expected: number): void =>
  assert.ok(value !== null && Math.abs(value - expected) <= 15, `${value}, not ${expected}`);

describe('metrics: client-observed failover', () => {
  it('is measured from the last response, not from the injection', () => {
    const isServed = (ms: number, _f: string, node: string) =>
      ms < 1030 || (node !== 'n1' && ms >= 1430);
    const { outageMs, oldRateMs, unknown, errors } = failoverOf({ fault: [1000, 2000], isServed });
    near(outageMs, 400);
    near(oldRateMs, 400);
    assert.equal(errors, 0);
    // 400 ms of requests, plus those in flight.
    assert.ok(unknown >= 118 && unknown <= 122, String(unknown));
  });

  it('lasts until every operation type is served again', () => {
    const isServed = (ms: number, f: string) => ms < 1000 || f === 'read' || ms >= 1600;
    near(failoverOf({ fault: [1000, 2000], isServed }).outageMs, 600);
  });

  it('distinguishes the first responses from baseline throughput', () => {
    const isServed = (ms: number) =>
      ms < 1000 || ms >= 1700 || (ms > 1300 && Math.floor(ms / 10) % 4 === 0);
    const { outageMs, oldRateMs } = failoverOf({ fault: [1000, 2500], isServed });
    near(outageMs, 320);
    // A window counts as recovered at 80% of the baseline.
    assert.ok(oldRateMs !== null && oldRateMs > 620 && oldRateMs < 700, String(oldRateMs));
  });

  it('does not count a gap just before healing as the outage', () => {
    const isServed = (ms: number) => ms < 1900 || ms > 2000;
    const { outageMs } = failoverOf({ fault: [1000, 2000], isServed });
    assert.ok(outageMs !== null && outageMs < 20, String(outageMs));
  });

  it('has no duration if service resumed only after healing', () => {
    const isServed = (ms: number) => ms < 1000 || ms >= 2010;
    const { outageMs, oldRateMs, heldMs } = failoverOf({ fault: [1000, 2000], isServed });
    assert.deepEqual([outageMs, oldRateMs, heldMs], [null, null, 1000]);
  });

  it('excludes a fault that missed the leader', () => {
    const one = only({ fault: [1000, 2000], leader: 'n2', isServed: () => true });
    assert.equal(one?.kind, 'missed');
  });
});
