import assert from 'node:assert/strict';
import { paceOfStagger, stagger } from '#packages/core/generator/index';
import { parseHistory, serializeHistory } from '#packages/core/history/index';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { correctedLatencyByF, latencyByF } from '#packages/core/metrics/latency';
import { memoryRecorder } from '#src/run/interpreter/recorder';
import { run } from './support.ts';

const read = () => ({ f: 'read', value: null });

/**
 * One client issues `count` reads at 100/s. Each takes 1 ms, except the `slow`-th, which takes 1 s.
 */
async function reads(count: number, slow: number) {
  const recorder = memoryRecorder();
  let sent = 0;
  await run(
    stagger(10, () => (sent < count ? read() : undefined)),
    () => {
      sent += 1;
      return { afterMs: sent === slow ? 1000 : 1, completion: { type: 'ok', value: 1 } };
    },
    { recorder, concurrency: 1 },
  );
  return recorder.operations;
}

describe('coordinated omission', () => {
  it('delayed operations record their intended start time', async () => {
    const history = await reads(300, 50);
    const late = history.filter(({ due }) => due !== undefined);
    assert.ok(late.every(({ type, time, due = 0 }) => type === 'invoke' && time - due >= 1e6));
    const latest = Math.max(...late.map(({ time, due = 0 }) => (time - due) / 1e6));
    // The next operation was due 0 to 20 ms after the slow one began.
    assert.ok(latest >= 980 && latest <= 1000, `${latest} ms`);
    const lines = serializeHistory(history);
    assert.deepEqual(parseHistory(lines, { file: 'h', format: 'jsonl' }).history, history);
  });

  it('corrected latency includes the requests that a stall prevented', async () => {
    const attempts = attemptsOf(await reads(300, 50));
    const pace = paceOfStagger(10);
    const { read: uncorrected } = latencyByF(attempts);
    const { read: due } = correctedLatencyByF(attempts, pace);
    assert.ok(uncorrected && due);
    // Only 1 of 300 responses was slow, but a quarter of the roughly 400 intended requests fell
    // into that second.
    assert.equal(uncorrected.p99, 1);
    assert.ok(due.p99 > 900 && due.p99 <= 1001, `${due.p99}`);
    assert.ok(due.p90 > 500 && due.p90 < 800, `${due.p90}`);
    assert.ok(due.p50 < 30, `${due.p50}`);
  });

  it('the correction changes nothing while clients keep up', async () => {
    const history = await reads(300, -1);
    const attempts = attemptsOf(history);
    const late = history.filter(({ due }) => due !== undefined).length;
    const quick = attemptsOf(history.map((op) => ({ ...op, due: op.time })));
    assert.deepEqual(correctedLatencyByF(quick, paceOfStagger(10)), latencyByF(attempts));
    assert.ok(late < 30, `${late} of 300 were late although every response took 1 ms`);
  });
});
