/** No false alarms: without faults, every client of every shipped server passes. */

import assert from 'node:assert/strict';
import { runTest } from '#src/run/run-test';
import { buildSpec, type TestRequest } from '#src/run/spec/build-spec';
import { diagnoseTest } from '#src/run/validate/diagnosis';
import { adapterOf } from '#src/systems/index';
import { skip } from '#test/support/skip';
import { temporaryStore } from '../../safety/support.ts';
import { useSharedCluster } from './shared-cluster.ts';
import { chosen, load, shipped } from './workloads.ts';

/** These run the same code on one node, which starts much faster. */
const singleNode = ['etcd', 'kafka', 'mongodb', 'redis', 'zookeeper'];

const requestOf = (system: string, workload: string): TestRequest => ({
  system,
  workload,
  ...(singleNode.includes(system) && { nodes: 1 }),
  ...load,
  // Three clients could meet the commit race of docs/sql.md.
  ...(system === 'postgres' && { clients: 2 }),
});

for (const system of shipped.filter(({ name }) => adapterOf(name))) {
  describe(`${system.name} without faults`, () => {
    const store = temporaryStore();
    const isNative = (name: string) => system.nativeWorkloads.includes(name);
    const workloads = chosen(system).toSorted((a, b) => isNative(a) - isNative(b));
    after(() => store.remove());

    before(async function () {
      const spec = buildSpec(requestOf(system.name, workloads[0]), 1);
      const { works, details } = await diagnoseTest(spec);
      if (!works) skip(this, details.join('; '));
    });

    const cluster = useSharedCluster(system);

    for (const workload of workloads) {
      it(`passes ${workload}`, async () => {
        // Its native client uses the same documents as that of `list-append`.
        if (system.name === 'mongodb' && workload === 'rw-register') await cluster.stop();
        const run = (changes: object) =>
          runTest(buildSpec({ ...requestOf(system.name, workload), ...changes }, 1), {
            store: store.path,
          });
        let { results } = await run({});
        // On a busy machine, one second may not suffice for a success of every kind of operation.
        if (results.exitCode === 2) {
          await cluster.stop();
          ({ results } = await run({ time: 8 }));
        }
        assert.equal(results.exitCode, 0, results.reasons.join('; '));
        assert.ok(results.counts.ok > 0);
      });
    }
  });
}
