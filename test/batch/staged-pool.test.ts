import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { useBudgetClock } from '#src/batch/budget-clock';
import { StagedPool } from '#src/batch/worker/staged-pool';

describe('a staged pool', () => {
  function setUp() {
    const [started, ends, timers] = [[], new Map(), []];
    const poolNamed = (name) => ({
      run(job) {
        started.push(`${name} ${job}`);
        ends.set(job, Promise.withResolvers());
        return ends.get(job).promise;
      },
      [Symbol.asyncDispose]: async () => undefined,
    });
    using _ = useBudgetClock({ nowMs: () => 0, after: (_ms, expire) => void timers.push(expire) });
    const pool = new StagedPool(poolNamed('first'), poolNamed('other'));
    return { pool, started, ends, grow: timers[0] };
  }

  it('gives one job after another to its first worker, also after an error', async () => {
    const { pool, started, ends } = setUp();
    const results = Promise.allSettled([pool.run('a'), pool.run('b')]);
    await setImmediate();
    assert.deepEqual(started, ['first a']);
    ends.get('a').reject(new Error('lost'));
    await setImmediate();
    ends.get('b').resolve(2);
    assert.deepEqual(started, ['first a', 'first b']);
    assert.deepEqual((await results)[1], { status: 'fulfilled', value: 2 });
  });

  it('moves the jobs that wait for a slow one to the other workers', async () => {
    const { pool, started, grow } = setUp();
    for (const job of ['a', 'b', 'c']) void pool.run(job);
    grow();
    await setImmediate();
    assert.deepEqual(started, ['first a', 'other b', 'other c']);
  });
});
