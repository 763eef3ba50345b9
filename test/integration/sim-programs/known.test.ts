import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { entriesOf } from '#reports/hunt/entries';
import { loadSystemFile } from '#src/run/spec/system-files';
import { hunt } from '#src/sim-api';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryStore } from '../../batch/agreement.ts';

describe('a store with two bugs that cause stale reads', () => {
  useWarmWorker();
  const out = temporaryStore();

  it('still fails for one after the summary of the other was pasted into the known failures', async () => {
    await loadSystemFile(join(import.meta.dirname, 'fixtures/two-bugs.yaml'));
    const test = { system: 'two-bugs', workload: 'register', nodes: 1, clients: 2, rate: 20 };
    const limits = { runs: 12, workers: 1, shrinkBudgetMs: 0, failuresMax: 1, out };
    const hunted = (kind, more) => hunt({ ...test, ...limits, nemesis: [kind], ...more });

    const first = await hunted('kill');
    assert.deepEqual(
      [first.coverage['log: recovered'], first.neverReached],
      [first.runs, ['log: compacted']],
    );
    const known = join(out, 'known.txt');
    writeFileSync(known, first.signatures.flatMap(entriesOf).join('\n'));
    assert.deepEqual(
      [first.valid, (await hunted('kill', { known, runs: first.runs })).valid],
      [false, true],
    );

    const other = await hunted('pause', { known });
    for (const { failures } of [first, other]) {
      assert.ok(failures[0].signatures.includes('checker linearizable: stale-read'));
    }
  });
});
