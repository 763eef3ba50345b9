import assert from 'node:assert/strict';
import { candidatesOf } from '#src/batch/hunt/shrink/shrink-simulated';
import { loadSystemFile } from '#src/run/spec/system-files';

describe('a candidate that skips its final phase', () => {
  it('keeps its trace hash only if it ended during the workload', async () => {
    const system = await loadSystemFile(
      `${import.meta.dirname}/../../integration/sim-programs/fixtures/compacting.yaml`,
    );
    async function hashAfter(value: string) {
      const history = [{ time: 0, type: 'info', process: 'nemesis', f: 'phase', value }];
      const outcome = Object({ history, traceHash: 'a', verdict: { kind: 'passed' } });
      const candidates = candidatesOf(system, outcome, 'invariant', () => async () => outcome);
      return (await candidates.run(Object({})))?.traceHash;
    }
    assert.deepEqual([await hashAfter('main'), await hashAfter('heal')], ['a', undefined]);
  });
});
