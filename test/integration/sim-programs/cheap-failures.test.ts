/** A hunt's test ends soon after an anomaly, and its repro keeps faults only if it needs them. */

import assert from 'node:assert/strict';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { runAttempts } from '#src/batch/hunt/run-attempts';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { saveSimulated } from '#src/batch/hunt/save-simulated';
import { Workers } from '#src/batch/worker/workers';
import { buildSpec, loadSystemFile } from '#src/index';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryStore } from '../../batch/agreement.ts';

describe('a failing test of a hunt', () => {
  useWarmWorker();
  const out = temporaryStore();

  async function attempted(edits: string, time: number) {
    const system = await loadSystemFile('test/fixtures/verdicts/compactor.yaml');
    const schedule = [600, 9000].map((at) => ({
      at,
      for: 50,
      fault: { kind: 'kill' },
      target: 'all',
    }));
    const test = {
      system,
      world: 'sim',
      systemOptions: { edits },
      rate: 60,
      clients: 2,
      workloadOptions: { activeKeys: edits.includes('compact') ? 8 : 2 },
      time,
    };
    const spec = buildSpec({ ...test, schedule: schedule.filter(({ at }) => at < 1000 * time) }, 1);
    const [attempt] = await runAttempts({ system }, [{ seed: 1, spec }], { endsEarly: true });
    return attempt;
  }

  async function assertIsWholeTest({ spec, traceHash }) {
    assert.equal((await runSimulated(spec)).traceHash, traceHash);
    const fixed = await runSimulated({ ...spec, systemOptions: { edits: '' } });
    assert.equal(fixed.verdict.kind, 'passed');
  }

  it('ends its workload early', async () => {
    const { virtualSeconds, unshrunk } = await attempted('bad-compact compact=2', 30);
    assert.ok(virtualSeconds < 6, String(virtualSeconds));
    assert.equal(unshrunk.spec.schedule.length, 1);
    await assertIsWholeTest(unshrunk);
  });

  it('waits for a stalled cluster only if its history has no anomaly', async () => {
    const { virtualSeconds, unshrunk } = await attempted('forgets requests=50', 2);
    assert.ok(virtualSeconds < 9, String(virtualSeconds));
    await assertIsWholeTest(unshrunk);
    const stalled = await attempted('requests=50', 2);
    assert.ok(stalled.verdict.by === 'liveness' && stalled.virtualSeconds > 9);
  });

  for (const [edits, kinds] of [
    ['forgets', []],
    ['bad-compact compact=2', ['kill']],
  ] as const) {
    it(`with ${edits} is blamed on ${kinds[0] ?? 'no fault'}`, async () => {
      await using workers = new Workers(1);
      const attempt = await attempted(edits, 1.5);
      const limits = { out, shrinkBudgetMs: 0, knownFailures: [] };
      const saved = saveSimulated(attempt, attempt.unshrunk.failure, workers, limits);
      await saved.withoutFaults();
      await saved.verify();
      const { repro, faultKinds, headline } = await saved.finish();
      assert.deepEqual(faultKinds, kinds);
      assert.equal(headline.includes('kill'), kinds.length > 0);
      const { spec, traceHash } = readRepro(repro);
      assert.equal((await runSimulated(spec)).traceHash, traceHash);
    });
  }
});
