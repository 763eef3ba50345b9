/** No false alarms: without faults, every built-in algorithm passes its workloads. */

import assert from 'node:assert/strict';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { adapterOf } from '#src/systems/index';
import { temporaryStore } from '#test/safety/support';
import { chosen, load, shipped } from '../workloads.ts';

/** The final reads of `lock` retry a lock that is still held, for the whole recovery timeout. */
const impatienceFor = (workload: string) =>
  workload === 'lock' ? { recoveryTimeoutMs: 2000 } : {};

for (const system of shipped.filter(({ name }) => !adapterOf(name))) {
  describe(`${system.name} without faults`, () => {
    const store = temporaryStore();
    after(() => store.remove());

    for (const workload of chosen(system)) {
      it(`passes ${workload}`, async () => {
        const spec = buildSpec(
          { ...load, ...impatienceFor(workload), system: system.name, workload, world: 'sim' },
          1,
        );
        const { results } = await runTest(spec, { store: store.path });
        assert.equal(results.exitCode, 0, results.reasons.join('; '));
        assert.ok(results.counts.ok > 0);
      });
    }
  });
}
