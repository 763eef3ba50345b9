import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { jobName, jobsOf, seedsOfJob } from '#src/batch/hunt/job-order';
import { seedsOf } from '#src/batch/run-batch';

const usual = { seed: 1, shard: { index: 1, of: 1 }, areTestsCheap: true, finished: new Set() };
const names = (order) => [...jobsOf({ ...usual, ...order })].map(jobName);

describe('the jobs of a hunt', () => {
  for (const [title, order, last] of [
    ['begin with the opening', { runs: 3, opening: [3, 1] }, ['3 to 3', '1 to 1', '2 to 2']],
    ['have several cheap tests after the first 24', { runs: 30 }, ['25 to 28', '29 to 30']],
    ['have one costly test each', { runs: 30, areTestsCheap: false }, ['29 to 29', '30 to 30']],
    ['omit finished seeds', { runs: 3, finished: new Set([2]) }, ['1 to 1', '3 to 3']],
  ]) {
    it(title, () => {
      const expected = last.map((one) => `seeds ${one}`);
      assert.deepEqual(names(order).slice(-expected.length), expected);
    });
  }

  it('grow to 256 seeds in a long hunt', () => {
    assert.equal([...jobsOf({ ...usual, runs: 60_000 })].at(-2).length, 256);
  });

  it('run each seed of the shard once, wherever the hunt is interrupted', async () => {
    const hunts = fc.record({
      runs: fc.integer({ min: 1, max: 300 }),
      of: fc.integer({ min: 1, max: 3 }),
      early: fc.uniqueArray(fc.nat(60), { maxLength: 30 }),
      interruptedAfter: fc.nat(60),
    });
    const property = fc.property(hunts, ({ runs, of, early, interruptedAfter }) => {
      const shard = { index: 1, of };
      const all = [...seedsOf(1, shard, runs)];
      const order = { ...usual, runs, shard, opening: early.flatMap((at) => all[at] ?? []) };
      const before = [...jobsOf(order).take(interruptedAfter)];
      const finished = new Set(before.flatMap((job) => seedsOfJob(jobName(job), of)));
      const ran = [...before, ...jobsOf({ ...order, finished })].flat();
      assert.deepEqual(
        ran.sort((a, b) => a - b),
        all,
      );
    });
    await fc.assert(property, { seed: 135, numRuns: 100 });
  });
});
