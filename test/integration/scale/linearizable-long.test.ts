import assert from 'node:assert/strict';
import { linearizable } from '#checkers/linearizable/linearizable';
import type { Operation } from '#packages/core/history/operation';
import { useCpuClock } from '#test/support/clock';

/** More keys than fit in one batch. Each is written once and read twice. */
const keys = 17_000;

/** `stale` selects a key whose last read returns the initial value. */
function history(stale?: number): Operation[] {
  const lines: Operation[] = [];
  const add = (type: 'invoke' | 'ok', f: string, key: string, value: unknown): void => {
    lines.push({ index: lines.length, time: lines.length, type, process: 0, f, key, value });
  };
  for (let i = 0; i < keys; i += 1) {
    const key = `k${i}`;
    for (const type of ['invoke', 'ok'] as const) add(type, 'write', key, 1);
    for (const isLast of [false, true]) {
      add('invoke', 'read', key, null);
      add('ok', 'read', key, isLast && i === stale ? null : 1);
    }
  }
  return lines;
}

const check = (lines: readonly Operation[], timeLimitMs = 60_000) =>
  linearizable({ model: 'register' }).check({ history: lines, timeLimitMs });

describe('linearizability across several batches of keys', () => {
  useCpuClock();
  it('counts every key', async () => {
    const { valid, keys: found, keysDecided, checkedOperations } = await check(history());
    assert.deepEqual([valid, found, keysDecided, checkedOperations], [true, keys, keys, 3 * keys]);
  });

  it('finds and explains a violation in the last key', async () => {
    const stale = keys - 1;
    const { valid, reason, anomalies } = await check(history(stale));
    assert.deepEqual([valid, reason], [false, `1 of ${keys} keys is not linearizable`]);
    assert.match(anomalies?.[0]?.explanation ?? '', new RegExp(`^key "k${stale}" is not`));
    assert.equal(anomalies?.[0]?.impossible, 6 * stale + 5);
  });

  it('is inconclusive at the time limit', async () => {
    assert.equal((await check(history(), 0.001)).valid, 'unknown');
  });
});
