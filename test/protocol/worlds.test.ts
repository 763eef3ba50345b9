/** Maelstrom nodes and adapters in code get the same events in both worlds. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const fixture = (name: string): string => join(import.meta.dirname, 'fixtures', name);

for (const world of ['sim', 'real'] as const) {
  describe(`protocol events (${world})`, function () {
    this.timeout(120_000);
    useWarmWorker();
    let store = '';
    before(() => {
      store = mkdtempSync(join(tmpdir(), 'dissent-events-'));
    });
    after(() => rmSync(store, { recursive: true }));

    it('Maelstrom nodes have leaders and invariants', async () => {
      const systemOptions = { bin: fixture('usurper.mjs'), events: fixture('elect.yaml') };
      const schedule = [{ at: 0, for: 50, target: 'leader', fault: { kind: 'pause' } }];
      const spec = buildSpec(
        {
          system: 'maelstrom',
          systemOptions,
          workload: 'echo',
          world,
          nodes: 3,
          time: 1,
          schedule,
        },
        1,
      );
      const { results } = await runTest(spec, { store });
      assert.equal(results.failure?.signature, 'invariant: I1 election-safety');
      assert.deepEqual(results.checkers['invariants']?.['unmatched'], ['vote']);
      assert.deepEqual(results.faults[0]?.resolved, ['n3']);
    });

    it('the messages of Maelstrom nodes are checked and paired', async () => {
      const systemOptions = { bin: fixture('usurper.mjs'), events: fixture('usurper.yaml') };
      const test = {
        system: 'maelstrom',
        systemOptions,
        workload: 'echo',
        world,
        nodes: 3,
        time: 1,
      };
      const { results } = await runTest(buildSpec(test, 1), { store });
      assert.equal(results.failure?.signature, 'invariant: I1 election-safety');
      assert.deepEqual(results.checkers['invariants']?.['unmatched'], []);
    });

    it('a number decreases across a restart, and a line cut short by the kill is ignored', async () => {
      const system = await loadSystemFile(fixture('epochs.ts'));
      const schedule = [{ at: 0, for: 10, target: 'leader', fault: { kind: 'kill' } }];
      const { results } = await runTest(
        buildSpec({ system, world, nodes: 1, time: 1, rate: 5, schedule }, 1),
        { store },
      );
      assert.equal(
        results.checkers['invariants']?.reason,
        'epoch decreased from 20 at n1 to 10 at n1',
      );
    });
  });
}
