/** Final checks on real processes. The simulated tests beside this folder cover their rules. */

import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { analyze } from '#src/run/analyze/analyze';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { fixture, temporaryStore, workload } from '../support.ts';

describe('the final check failover on real processes', () => {
  const store = temporaryStore();

  async function test(adapter: string, request: object) {
    const system = await loadSystemFile(adapter);
    const common = { system, finalChecks: ['failover'], opTimeoutMs: 5000 };
    return runTest(buildSpec({ ...common, ...request }, 1), { store: store() });
  }

  it('reads old data', async () => {
    const systemOptions = { edits: 'no-op+only-leader-applies+timeout=1500' };
    const { results } = await test('test/fixtures/verdicts/raft.yaml', { systemOptions, time: 1 });
    assert.equal(results.exitCode, 1, results.reasons.join());
  });

  it('is decided again from the probes of its run', async () => {
    const adapter = join(store(), 'quorum.yaml');
    copyFileSync(fixture('quorum.mjs'), join(store(), 'quorum.mjs'));
    writeFileSync(adapter, `${readFileSync(fixture('quorum.yaml'), 'utf8')}tolerates: minority\n`);
    const load = { ...workload, clients: 3, time: 2, schedule: [] };
    const { folder, results } = await test(adapter, {
      systemOptions: { defect: 'needs-n1' },
      ...load,
    });
    const failure = /write at n2, n3 .* while a final check had stopped only n1/;
    assert.match(results.reasons.join(), failure);
    const file = join(folder, 'probes.jsonl');
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"failed"', '"served"'));
    assert.doesNotMatch((await analyze(folder)).results.reasons.join(), failure);
  });
});
