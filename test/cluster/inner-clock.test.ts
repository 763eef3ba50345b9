import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { InProcessClock } from '#src/builtin/cluster/inner-clock';
import { type FaultHooks, InProcessFaults } from '#src/builtin/cluster/inner-faults';
import { monotonicMs } from '#src/builtin/node/clock';
import { readingAt, trueClock } from '#src/builtin/node/clock-line';
import { planHere } from './support.ts';

/**
 * A fake node that reads its clock halfway through each request. With `obeys: false` it
 * acknowledges adjustments but ignores them.
 */
function clockOf({
  latencyMs,
  obeys = true,
}: {
  latencyMs: number;
  obeys?: boolean;
}): InProcessClock {
  let clock = trueClock;
  const hooks: FaultHooks = {
    async faults(_plan, set) {
      if (set !== undefined && obeys) ({ clock } = set);
      await delay(latencyMs / 2);
      const clockMs = readingAt(clock, monotonicMs());
      await delay(latencyMs / 2);
      return { clockMs, faults: { clock, troubles: [] }, spent: [] };
    },
    powerOff: () => assert.fail('unexpected call'),
    logFile: () => '/nowhere',
  };
  const plan = planHere(['n1'], '/nowhere').nodes.get('n1') ?? assert.fail();
  return new InProcessClock('n1', new InProcessFaults(plan, hooks, () => ({ isRunning: true })));
}

describe("a built-in node's clock", () => {
  it('reports a measured rate close to the requested one', async () => {
    const { rate, unmeasured } = await clockOf({ latencyMs: 2 }).adjust(0, 3, true);
    assert.ok(Math.abs(rate - 3) < 0.5, `${rate}`);
    // On a loaded machine the rate may be unmeasurable.
    assert.ok(unmeasured === undefined || /takes too long/.test(unmeasured));
  });

  it('reports the measured offset after a jump', async () => {
    const fromMs = monotonicMs();
    const { offsetMs } = await clockOf({ latencyMs: 2 }).adjust(60_000, 1, false);
    assert.ok(Math.abs(offsetMs - 60_000) <= monotonicMs() - fromMs, `${offsetMs}`);
  });

  it('reports the rate as unmeasured if responses are too slow', async () => {
    const reading = await clockOf({ latencyMs: 150 }).adjust(0, 3, true);
    assert.deepEqual([reading.rate, reading.unmeasured], [3, 'n1 takes too long to answer']);
  });

  it('throws if the node ignores an adjustment, at any latency', async () => {
    for (const latencyMs of [0, 100]) {
      const clock = clockOf({ latencyMs, obeys: false });
      await assert.rejects(clock.adjust(5_000, 1, false), /n1 was set and did not follow/);
    }
  });
});
