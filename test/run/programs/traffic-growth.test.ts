import assert from 'node:assert/strict';
import { GrowthWatch } from '#src/adapter/stepped/loop/storm';

/** Returns the step at which a storm is reported, within 60 election timeouts of 25 steps. */
function stormStep(sentIn: (step: number) => number, { operations = 20, workBudget = 1 } = {}) {
  const watch = new GrowthWatch(300, workBudget);
  for (let step = 0, messages = 0; step <= 1500; step += 1) {
    messages += sentIn(step);
    if (watch.step({ timeNs: step * 12e6, messages }, 12, () => operations)) return step;
  }
  return undefined;
}

describe('growing traffic in the step loop', () => {
  const retries = (step: number) => Math.floor(step / 6);

  it('is a storm if each heartbeat starts endless retries', () => {
    assert.equal(stormStep(retries), 400);
    assert.equal(stormStep(retries, { workBudget: 10 }), 1100);
  });

  it('is no storm while a node may be catching up', () => {
    assert.equal(stormStep(retries, { operations: 200 }), 1000);
  });

  it('is no storm if it is light, nearly constant, or falls again', () => {
    assert.equal(
      stormStep((step) => step / 200),
      undefined,
    );
    assert.equal(
      stormStep((step) => 150 + step / 100),
      undefined,
    );
    assert.equal(
      stormStep((step) => retries(step % 350)),
      undefined,
    );
  });
});
