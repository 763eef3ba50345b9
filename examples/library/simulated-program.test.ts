/**
 * A mocha test that hunts for bugs in your own program, in simulation. It needs no ports and no
 * root, and a failure repeats exactly.
 *
 *     npx mocha --no-config examples/library/simulated-program.test.ts
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadSystemFile } from 'dissent';
import { hunt } from 'dissent/sim';

describe('the key-value server, simulated', function () {
  this.timeout(900_000);

  it('is linearizable under partitions, crashes and power loss', async () => {
    const out = mkdtempSync(join(tmpdir(), 'dissent-example-'));
    const result = await hunt({
      system: await loadSystemFile(join(import.meta.dirname, '../systems/kv.yaml')),
      systemOptions: undefined,
      workload: 'register',
      nemesis: ['partition', 'kill', 'power-loss'],
      nodes: 3,
      rate: 10,
      time: 2,
      seed: 1,
      runs: 2,
      workers: 1,
      shard: { index: 1, of: 1 },
      failuresMax: 1,
      shrinkBudgetMs: 60_000,
      out,
    });
    const [failure] = result.failures;
    assert.equal(
      result.valid,
      true,
      `${failure?.explanation}\nnpx dissent replay ${failure?.repro}`,
    );
    rmSync(out, { recursive: true });
  });
});
