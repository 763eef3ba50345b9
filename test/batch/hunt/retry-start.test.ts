import assert from 'node:assert/strict';
import { BadInput } from '#packages/core/errors';
import { retryingStart } from '#src/batch/hunt/retry-start';
import { failToStart } from '#src/run/execute/start-failure';

/** A fake runner whose successive runs have these outcomes. */
function runnerOf(...steps) {
  const warnings = [];
  const run = async () => {
    const step = steps.shift();
    if (step === 'no start') failToStart(new BadInput('no peers\nlog'));
    if (step === 'broken') throw new BadInput('broken');
    return step;
  };
  const retrying = retryingStart(run, (text) => warnings.push(text));
  return { next: () => retrying({ seed: 7 }), troubles: warnings };
}

describe('a hunt whose real cluster does not start', () => {
  it('retries with a warning if an earlier cluster started', async () => {
    const { next, troubles: warnings } = runnerOf('first', 'no start', 'second');
    assert.deepEqual([await next(), await next()], ['first', 'second']);
    assert.deepEqual(warnings, ['the cluster of seed 7 did not start, and is restarted: no peers']);
  });

  it('aborts on the first test, on a second failure, or on any other error', async () => {
    await assert.rejects(runnerOf('no start', 'ok').next(), /no peers/);
    for (const failing of [['no start', 'no start'], ['broken']]) {
      const { next } = runnerOf('ok', ...failing, 'ok');
      await next();
      await assert.rejects(next(), BadInput);
    }
  });
});
