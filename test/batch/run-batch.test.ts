import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { HarnessFailure, Interrupted } from '#packages/core/errors';
import { runBatch, seedsOf } from '#src/batch/run-batch';

/** A batch of jobs 1 to `count` that records which ones completed. */
function counted(count: number, run: (job: number) => Promise<void> = async () => undefined) {
  const jobs = Array.from({ length: count }, (_, i) => i + 1);
  const done: number[] = [];
  const batch = {
    next: () => jobs.shift(),
    nameOf: String,
    restore: (job: number) => void done.push(job),
    run: async (job: number): Promise<number> => {
      await run(job);
      done.push(job);
      return job;
    },
  };
  return { batch, done };
}

describe('a batch', () => {
  for (const [when, send] of Object.entries({ before: (abort) => abort(), after: setImmediate })) {
    it(`is interrupted if a job fails, and the signal arrives just ${when} that`, async () => {
      const controller = new AbortController();
      const { batch, done } = counted(3, async (job) => {
        if (job === 1) return;
        send(() => controller.abort());
        throw new HarnessFailure('a simulation worker exited (SIGTERM)');
      });
      const error = await runBatch(batch, { workers: 1, signal: controller.signal });
      assert.ok(error instanceof Interrupted, String(error));
      assert.deepEqual(done, [1]);
    });
  }

  it('keeps a failure without a signal', async () => {
    const { batch } = counted(1, () => Promise.reject(new HarnessFailure('broken')));
    const error = await runBatch(batch, { workers: 1, signal: new AbortController().signal });
    assert.ok(error instanceof HarnessFailure);
  });

  it('runs all jobs, one per worker at a time', async () => {
    let [now, most] = [0, 0];
    const { batch, done } = counted(9, async () => {
      now += 1;
      most = Math.max(most, now);
      await delay(1);
      now -= 1;
    });
    assert.equal(await runBatch(batch, { workers: 3 }), undefined);
    assert.deepEqual(done.toSorted(), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
    assert.equal(most, 3);
  });

  it('starts no job after an abort or its deadline', async () => {
    const stop = new AbortController();
    const { batch, done } = counted(9, async (job) => {
      if (job === 4) stop.abort();
    });
    await runBatch(batch, { workers: 1, signal: stop.signal });
    assert.deepEqual(done, [1, 2, 3, 4]);
    await runBatch(batch, { workers: 1, seconds: 0 });
    assert.equal(done.length, 4);
  });

  it('stops at the first failing job and returns its error', async () => {
    const broken = new Error('no disk');
    const { batch, done } = counted(9, async (job) => {
      if (job === 3) throw broken;
    });
    assert.equal(await runBatch(batch, { workers: 1 }), broken);
    assert.deepEqual(done, [1, 2]);
  });

  it('partitions its seeds among shards', () => {
    const of = (index: number) => [...seedsOf(100, { index, of: 3 }, 8)];
    assert.deepEqual(
      [of(1), of(2), of(3)],
      [
        [100, 103, 106],
        [101, 104, 107],
        [102, 105],
      ],
    );
    assert.equal(seedsOf(7, { index: 1, of: 1 }).next().value, 7);
  });
});
