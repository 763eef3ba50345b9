import assert from 'node:assert/strict';
import { shrinkStall } from '#src/batch/hunt/shrink/shrink-stall';
import { buildSpec } from '#src/run/spec/build-spec';

describe('shrinking a stall', () => {
  const recoveryTimeoutMs = 60_000;
  const schedule = ['kill', 'pause'].map((kind, i) => ({
    at: 1000 * i,
    for: 500,
    fault: { kind },
    target: 'n1',
  }));
  const stalled = {
    kind: 'failed',
    by: 'liveness',
    name: 'healed-cluster-serves',
    explanation: '',
  };

  /** `recoveryMs`: how long the cluster needs after these kinds of fault. */
  async function shrunk(recoveryMs) {
    const request = { system: 'raft', world: 'sim', time: 3, schedule, recoveryTimeoutMs };
    const spec = { ...buildSpec(request, 1), operations: [] };
    const kindsOf = (test) => test.schedule.map(({ fault }) => fault.kind);
    let longWaits = 0;
    async function run(test) {
      const fails = recoveryMs(kindsOf(test)) > test.recoveryTimeoutMs;
      if (fails && test.recoveryTimeoutMs === recoveryTimeoutMs) longWaits += 1;
      return { verdict: fails ? stalled : { kind: 'passed' }, history: [] };
    }
    const candidates = { run, record: run, runsPerCandidate: 1, passes: () => [{ seeds: 1 }] };
    const failed = { spec, outcome: { verdict: stalled, history: [] } };
    const repro = await shrinkStall(
      failed,
      candidates,
      { run, confirm: run },
      { budgetMs: Infinity },
    );
    assert.equal(repro.spec.recoveryTimeoutMs, recoveryTimeoutMs);
    return { kinds: kindsOf(repro.spec), longWaits };
  }

  it('waits for the whole limit only once', async () => {
    const result = await shrunk((kinds) => (kinds.includes('kill') ? Infinity : 0));
    assert.deepEqual(result, { kinds: ['kill'], longWaits: 1 });
  });

  it('does not take a slow recovery for the stall', async () => {
    const { kinds } = await shrunk(({ length }) => [0, 45_000, Infinity][length]);
    assert.deepEqual(kinds, ['kill', 'pause']);
  });
});
