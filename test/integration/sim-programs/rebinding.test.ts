import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { scripted } from '#src/batch/hunt/repro/repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { useWarmWorker } from '#test/support/warm-worker';

describe('a script whose operations depend on earlier responses', () => {
  useWarmWorker();
  it('repeats the recorded operations, and passes a correct node when some are removed', async () => {
    const systemOptions = { bin: resolve('examples/maelstrom/kafka.js'), tolerates: 'none' };
    const drawn = drawTest({ system: 'maelstrom', workload: 'kafka', systemOptions, time: 3 }, 1);
    const spec = { ...drawn, schedule: [], rate: 80 };
    const whole = scripted({ spec, outcome: await runSimulated(spec) });
    const again = scripted({ spec, outcome: await runSimulated(whole) });
    const byThread = ({ operations }) =>
      Object.groupBy(
        operations.map((op) => ({ ...op, at: 0 })),
        ({ thread }) => thread,
      );
    assert.deepEqual(byThread(again), byThread(whole));

    const operations = whole.operations.filter(({ f }, index) => f !== 'poll' || index % 2 === 0);
    const { verdict } = await runSimulated({ ...whole, operations });
    assert.deepEqual(verdict, { kind: 'passed' });
  });
});
