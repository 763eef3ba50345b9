import assert from 'node:assert/strict';
import { BadInput } from '#packages/core/errors';
import { retryingStart } from '#src/batch/hunt/retry-start';
import { failToStart } from '#src/run/execute/start-failure';

/** Each run takes the next step. */
function runnerOf(...steps) {
  const troubles = [];
  const run = async () => {
    const step = steps.shift();
    if (step === 'no start') failToStart(new BadInput('no peers\nlog'));
    if (step === 'broken') throw new BadInput('broken');
    return step;
  };
  const retrying = retryingStart(run, (text) => troubles.push(text));
  return { next: () => retrying({ seed: 7 }), troubles };
}

describe('a hunt whose real cluster does not start', () => {
  it('starts it again and says so, if an earlier one did', async () => {
    const { next, troubles } = runnerOf('first', 'no start', 'second');
    assert.deepEqual([await next(), await next()], ['first', 'second']);
    assert.deepEqual(troubles, ['the cluster of seed 7 did not start, and is restarted: no peers']);
  });

  it('ends at the first test, at a second failure, and at any other error', async () => {
    await assert.rejects(runnerOf('no start', 'ok').next(), /no peers/);
    for (const failing of [['no start', 'no start'], ['broken']]) {
      const { next } = runnerOf('ok', ...failing, 'ok');
      await next();
      await assert.rejects(next(), BadInput);
    }
  });
});
