/** Generated tests include event-triggered faults of the allowed kinds. */

import assert from 'node:assert/strict';
import { changesClocks } from '#nemesis/index';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';

const testsOf = (subject, count = 60) =>
  Array.from({ length: count }, (_, seed) => drawTest(subject, seed));
const triggeredIn = (tests) => tests.flatMap(({ schedule }) => schedule.filter(({ on }) => on));

describe('triggered faults of random tests', () => {
  it('are in most tests, and wait for rare events as often as for common ones', () => {
    const tests = testsOf({ system: 'raft' }, 200);
    const armed = tests.filter(({ schedule }) => schedule.some(({ on }) => on));
    assert.ok(armed.length > 100 && armed.length < 180, `${armed.length} of 200`);
    const names = new Set(triggeredIn(tests).map(({ on }) => on.event ?? on.disk));
    for (const name of ['configCutOff', 'snapshotInstalled', 'rename', 'apply']) {
      assert.ok(names.has(name), name);
    }
  });

  it('use only the requested fault kinds', () => {
    const entries = triggeredIn(testsOf({ system: 'paxos', nemesis: ['pause', 'partition'] }));
    const kinds = new Set(entries.map(({ fault }) => fault.kind));
    assert.deepEqual([...kinds].toSorted(), ['partition', 'pause']);
  });

  it('never change clocks in a cluster with leases', () => {
    const leased = {
      system: 'raft',
      nemesis: ['clock', 'kill'],
      systemOptions: { reads: 'lease' },
    };
    const entries = triggeredIn(testsOf(leased));
    assert.ok(entries.length > 0);
    assert.ok(!entries.some(({ fault }) => changesClocks(fault.kind)));
  });

  it('never refer to the leader of a leaderless system', () => {
    const entries = triggeredIn(testsOf({ system: 'caspaxos' }));
    assert.ok(entries.length > 0);
    assert.ok(!entries.some(({ target, until }) => /leader|follower/.test(target) || until));
  });

  it('hold messages back until the next leader is elected', async () => {
    const subject = { system: 'raft', nemesis: ['partition', 'transfer'] };
    for (const spec of testsOf(subject, 200)) {
      if (!spec.schedule.some(({ until }) => until?.delay === 0)) continue;
      const elections = [];
      const observe = ({ ev, timeNs }) => ev === 'becomeLeader' && elections.push(timeNs);
      const { faults } = await runSimulated(spec, { by: [], observe });
      const released = faults.filter(
        ({ entry, endNs }) => entry.until && elections.includes(endNs),
      );
      if (released.some(({ outcome }) => outcome.kind === 'installed')) return;
    }
    assert.fail('no partition ended with an election');
  });
});
