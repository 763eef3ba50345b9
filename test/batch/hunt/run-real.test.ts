import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import type { Operation } from '#packages/core/history/operation';
import type { Results } from '#reports/run/results';
import { evidenceIn } from '#src/run/witness';

const results = (checkers: Readonly<Record<string, CheckResult>>): Results => ({
  valid: true,
  exitCode: 0,
  reasons: [],
  system: 'raft',
  workload: 'register',
  world: 'real',
  seed: 1,
  counts: { ok: 1, fail: 0, info: 0 },
  checkers,
  latency: {},
  availability: { fraction: 1, windowMs: 100, longestOutageMs: 0 },
  faults: [],
  leader: { changes: 0, elections: 1 },
  cost: { messagesPerOp: null, bytesPerOp: null, fsyncsPerOp: null },
});

describe('the evidence for a failure on real processes', () => {
  it("ends at the witness's last completion, or at the last violating protocol event", () => {
    const line = { process: 4, f: 'read', key: 'k1' } as const;
    const read: Operation = { ...line, index: 0, time: 5e6, type: 'invoke', value: null };
    const completion: Operation = { ...line, index: 1, time: 9e6, type: 'ok', value: 1 };
    const anomalies = [{ name: 'stale-read', explanation: '', operations: [read] }];
    const seen = evidenceIn(
      results({ linearizable: { valid: false, anomalies } }),
      [read, completion],
      0,
    );
    assert.deepEqual(seen, { untilMs: 9, key: 'k1' });
    const violations = [{ events: [{ timeNs: 7_000_000_000 }, { timeNs: 8_500_000_000 }] }];
    const fromEvents = evidenceIn(results({ invariants: { valid: false, violations } }), [], 6e9);
    assert.deepEqual(fromEvents, { untilMs: 2500 });
    assert.equal(evidenceIn(results({ linearizable: { valid: true } }), [], 0), undefined);
  });
});
