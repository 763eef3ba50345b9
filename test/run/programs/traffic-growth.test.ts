import assert from 'node:assert/strict';
import { GrowthWatch, StormWatch } from '#src/adapter/stepped/loop/storm';

/** Returns the step at which a storm is reported, within 60 election timeouts of 25 steps. */
function stormStep(sentIn: (step: number) => number, { operations = 20, workBudget = 1 } = {}) {
  const watch = new GrowthWatch(300, workBudget);
  for (let step = 0, messages = 0; step <= 1500; step += 1) {
    messages += sentIn(step);
    if (watch.step({ timeNs: step * 12e6, messages }, 12, () => operations)) return step;
  }
  return undefined;
}

describe('messages that multiply in the step loop', () => {
  /** Returns the messages that were sent before a storm is reported. */
  function sentUntilStorm(steps: readonly number[], replications = 0) {
    const watch = new StormWatch(() => replications);
    let messages = 0;
    for (const [step, sent] of steps.entries()) {
      messages += sent;
      if (watch.step(step * 12e6, messages)) return messages;
    }
    return undefined;
  }
  const powersOf = (base: number) => Array.from({ length: 20 }, (_, step) => base ** step);

  it('are a storm long before the budget is spent, also with writes between', () => {
    assert.equal(sentUntilStorm(powersOf(2)), 2 ** 13 - 1);
    assert.equal(sentUntilStorm(powersOf(2).flatMap((sent) => [sent, 0])), 2 ** 14 - 1);
    assert.ok(sentUntilStorm(powersOf(4)) < 100_000);
  });

  it('are no storm in the burst after a heal, or while a new leader replicates the log', () => {
    assert.equal(sentUntilStorm([8000, 16_000, 32_000, 100, 20]), undefined);
    assert.equal(sentUntilStorm([300, 600, 1200, 2400, 9600, 20], 500), undefined);
  });
});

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
