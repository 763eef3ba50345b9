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

/**
 * A script ends with its last operation, so load cannot change their number. It has one thread,
 * because the retries of several clients would swamp a slow cluster.
 */
const operations = Array.from({ length: 10 }, (_, key) => {
  const common = { at: 300, thread: 0, key };
  return [
    { ...common, f: 'write', value: 1 },
    { ...common, f: 'cas', value: [1, 2] },
    { ...common, f: 'read' },
  ];
}).flat();

/** Only a hang reaches it. */
const patienceMs = 120_000;

describe('pbft on real processes', () => {
  it('returns correct results while its primary sends wrong replies', async () => {
    const store = mkdtempSync(join(tmpdir(), 'dissent-liars-'));
    const lying = { kind: 'byzantine', lies: 'wrong-answers' };
    try {
      const spec = buildSpec(
        {
          system: 'pbft',
          // Otherwise load causes view changes, which add to the load and depose the liar.
          systemOptions: { electionTimeoutMs: 10_000 },
          clients: 4,
          time: patienceMs / 1000,
          opTimeoutMs: patienceMs,
          recoveryTimeoutMs: patienceMs,
          // The end of the script heals it.
          schedule: [{ at: 0, for: patienceMs, fault: lying, target: 'n1' }],
        },
        5,
      );
      const { results, folder } = await runTest({ ...spec, operations }, { store });
      assert.equal(results.valid, true, JSON.stringify(results.reasons));
      assert.ok(results.counts.ok > 20);
      const history = readFileSync(join(folder, 'history.jsonl'), 'utf8');
      assert.match(history, /"told":\{"n1":\{"wrong-answers":\d+\}\}/);
    } finally {
      rmSync(store, { recursive: true, force: true });
    }
  });
});
