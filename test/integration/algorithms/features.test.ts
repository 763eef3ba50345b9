import assert from 'node:assert/strict';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';

const small = { system: 'raft', world: 'sim', nodes: 3, clients: 3, rate: 20, time: 3 };
const specOf = (schedule) => buildSpec({ ...small, schedule }, 7);
const featuresOf = async (spec) => (await runSimulated(spec, { by: [], features: true })).features;
const keyOf = ({ label, context }) => `${label}/${context}`;

describe('features of a run', () => {
  const isolation = { at: 1000, for: 1500, fault: { kind: 'partition' }, target: 'leader' };

  it('are distinct, lie within the workload, and leave the run unchanged', async () => {
    const spec = specOf([isolation]);
    const { features, traceHash } = await runSimulated(spec, { features: true, hash: true });
    assert.equal(traceHash, (await runSimulated(spec, { hash: true })).traceHash);
    assert.equal(new Set(features.map(keyOf)).size, features.length);
    assert.ok(features.every(({ ms }) => ms < 3000));
  });

  it('grow with what happens, not with the length of a steady state', async () => {
    const steady = await featuresOf(specOf([]));
    const longer = await featuresOf({ ...specOf([]), time: 9 });
    assert.ok(longer.length < 1.5 * steady.length, `${steady.length} and ${longer.length}`);
    const labels = (features) => features.map(({ label }) => label);
    const disturbed = labels(await featuresOf(specOf([isolation])));
    for (const label of ['late heartbeat', 'stepDown check-quorum']) {
      assert.ok(disturbed.includes(label) && !labels(longer).includes(label), label);
    }
  });
});
