/**
 * A Byzantine node on real processes. Covers keys, signatures, clients that multicast, and delivery
 * of the fault to the node.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';

describe('pbft on real processes', () => {
  it('returns correct results while its primary sends wrong replies', async () => {
    const store = mkdtempSync(join(tmpdir(), 'dissent-liars-'));
    const lying = { kind: 'byzantine', lies: 'wrong-answers' };
    try {
      const spec = buildSpec(
        {
          system: 'pbft',
          clients: 4,
          rate: 40,
          time: 2.5,
          schedule: [{ at: 300, for: 1800, fault: lying, target: 'n1' }],
        },
        5,
      );
      const { results, folder } = await runTest(spec, { store });
      assert.equal(results.valid, true, JSON.stringify(results.reasons));
      assert.ok(results.counts.ok > 20);
      const history = readFileSync(join(folder, 'history.jsonl'), 'utf8');
      assert.match(history, /"told":\{"n1":\{"wrong-answers":\d+\}\}/);
    } finally {
      rmSync(store, { recursive: true, force: true });
    }
  });
});
