/** Verdicts on stores without consensus: probes, empty values and leases. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const kill = (target, at, length) => [{ at, for: length, target, fault: { kind: 'kill' } }];

async function verdictOf(name: string, request: object) {
  const system = await loadSystemFile(join(import.meta.dirname, '../../fixtures/verdicts', name));
  const spec = buildSpec({ system, world: 'sim', rate: 20, time: 3, ...request }, 1);
  const { verdict } = await runInMemory(spec);
  return verdict.kind === 'failed' ? `${verdict.signature}: ${verdict.explanation}` : verdict.kind;
}

describe('a small store', () => {
  useWarmWorker();
  const edited = (edits, request) =>
    verdictOf('small-store.yaml', { systemOptions: { edits }, ...request });

  it("is not blamed for a probe's write that another node served", async () => {
    const request = { schedule: kill('n2', 1500, 1500), finalChecks: ['pauses'] };
    // It loses nothing, but cannot serve while the node with its data is paused.
    assert.match(await verdictOf('warm-up.yaml', request), /^liveness: majority-serves: .*only n3/);
  });

  it('gets an empty value even if a missing key reads the same', async () => {
    const request = { workloadOptions: { emptyValues: true }, schedule: kill('n1', 2500, 200) };
    assert.equal(await edited('missing-is-200', request), 'passed');
    assert.match(await edited('missing-is-200+stops-at-empty', request), /^checker /);
  });

  it('must end a lease', async () => {
    const request = { workload: 'lock', schedule: [], time: 2, recoveryTimeoutMs: 2000 };
    assert.equal(await edited('none', request), 'passed');
    assert.match(await edited('never-expires', request), /^liveness: leases-expire: the lock m\d/);
  });
});
