/** No false alarms: without faults, every client of every shipped system passes. */

import assert from 'node:assert/strict';
import { diagnoseTest } from '#src/run/doctor/diagnosis';
import { runTest } from '#src/run/run-test';
import { buildSpec, type TestRequest } from '#src/run/spec/build-spec';
import { accepts, canCheck, declaredBy } from '#src/run/spec/guarantee';
import { adapterOf, type SystemKind, systems } from '#src/systems/index';
import { sideBySide } from '#test/support/side-by-side';
import { skip } from '#test/support/skip';
import { shippedWorkloads } from '#workloads/index';
import { temporaryStore } from '../../safety/support.ts';

/** These run the same code on one node, which starts much faster. */
const singleNode = ['etcd', 'kafka', 'mongodb', 'redis', 'zookeeper'];

const accepted = (system: SystemKind): readonly string[] =>
  [...shippedWorkloads.values()]
    .filter((workload) => accepts(system, workload))
    .filter((workload) => canCheck(workload, declaredBy(system, {}), system))
    .map(({ name }) => name);

/**
 * One implementation emulates the other workloads on any key-value client. Redis, which starts
 * fastest, runs all that it accepts; these cover numbers, lists, transactions and locks elsewhere.
 */
const emulated = ['register', 'set', 'rw-register', 'bank', 'store', 'lock'];

/** Raft stands for the replicated logs, which share a state machine. NATS has its own `append`. */
const runsAll = ['raft', 'caspaxos', 'single-decree', 'redis', 'nats'];

const chosen = (system: SystemKind): readonly string[] =>
  accepted(system).filter(
    (name) =>
      runsAll.includes(system.name) ||
      emulated.includes(name) ||
      system.nativeWorkloads?.includes(name),
  );

const requestOf = (system: string, workload: string): TestRequest => ({
  system,
  workload,
  ...(adapterOf(system) === undefined && { world: 'sim' }),
  ...(singleNode.includes(system) && { nodes: 1 }),
  clients: 4,
  rate: 100,
  opTimeoutMs: 10_000,
  // The final reads of `lock` retry a lock that is still held for this long.
  recoveryTimeoutMs: 10_000,
});

// A system with workloads of its own, such as `maelstrom`, runs the user's program.
const shipped = [...systems.values()].filter(({ file, ownWorkloads }) => !file && !ownWorkloads);

for (const system of shipped) {
  describe(`${system.name} without faults`, () => {
    const store = temporaryStore();
    const workloads = chosen(system);
    after(() => store.remove());

    before(async function () {
      const spec = buildSpec(requestOf(system.name, workloads[0]), 1);
      const { works, details } = await diagnoseTest(spec);
      if (!works) skip(this, details.join('; '));
    });

    // A simulation would block the clients of the others.
    const it = sideBySide(adapterOf(system.name) === undefined ? 1 : 3);
    for (const workload of workloads) {
      it(`passes ${workload}`, async () => {
        const run = (time: number) =>
          runTest(buildSpec({ ...requestOf(system.name, workload), time }, 1), {
            store: store.path,
          });
        let { results } = await run(1);
        // On a busy machine, one second may not suffice for a success of every kind of operation.
        if (results.valid === 'unknown') ({ results } = await run(8));
        assert.equal(results.exitCode, 0, results.reasons.join('; '));
        assert.ok(results.counts.ok > 0);
      });
    }
  });
}
