import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import { bank, logPattern, stats } from '#checkers/index';
import type { Finding } from '#src/run/analyze/findings';
import { checkersOf, outcomeOf, verdictOf } from '#src/run/analyze/verdict';

const finding = (kind: Finding['kind'], valid: Finding['valid'], reason: string): Finding => ({
  kind,
  valid,
  reason,
});
const notRecovered: Finding = {
  ...finding('not-recovered', false, 'n1 did not serve any client'),
  rule: 'healed-cluster-serves',
};

const good = { linearizable: { valid: true }, invariants: { valid: true } } as const;
const stale: CheckResult = {
  valid: false,
  reason: '1 of 2 keys is not linearizable',
  anomalies: [{ name: 'stale-read', explanation: 'x read 1 after 2', operations: [] }],
};

describe('the verdict on a run', () => {
  it('adds each standard checker once, unless the workload has its own version', () => {
    const own = logPattern({ pattern: /oops/ });
    const selected = checkersOf({ checkers: [bank(), stats(), own] });
    const names = selected.map(({ name }) => name);
    assert.deepEqual(names, ['bank', 'stats', 'log-pattern', 'invariants', 'answers']);
    assert.equal(selected[2], own);
    const order = checkersOf({ checkers: [bank()] }).map(({ name }) => name);
    assert.deepEqual(order, ['bank', 'invariants', 'answers', 'stats', 'log-pattern']);
  });

  it('names the failing checker, preferring an invariant violation', () => {
    assert.deepEqual(verdictOf({ ...good, linearizable: stale }, []), {
      kind: 'failed',
      by: 'checker',
      name: 'linearizable',
      explanation: 'x read 1 after 2',
    });
    const broken: CheckResult = {
      valid: false,
      anomalies: [{ name: 'I3 election-safety', explanation: 'two leaders', operations: [] }],
    };
    assert.deepEqual(verdictOf({ linearizable: stale, invariants: broken }, []), {
      kind: 'failed',
      by: 'invariant',
      name: 'I3 election-safety',
      explanation: 'two leaders',
    });
  });

  it('distinguishes a crash from a liveness failure, and masks numbers in its name', () => {
    const exit = finding('node-exit', false, 'node n2 ended by itself: index 17 is out of range');
    const ended = verdictOf(good, [notRecovered, exit]);
    assert.deepEqual(ended, {
      kind: 'failed',
      by: 'crash',
      name: 'node n ended by itself: index 0 is out of range',
      explanation: exit.reason,
    });
    const stalled = verdictOf(good, [notRecovered]);
    assert.ok(stalled.kind === 'failed' && stalled.by === 'liveness');
    assert.equal(stalled.name, 'healed-cluster-serves');
  });

  it('tolerates a fault without effect, but not an interruption or an inconclusive checker', () => {
    const missing = finding('fault-missing', 'unknown', 'the planned fault kill never took effect');
    const interrupted = finding('interrupted', 'unknown', 'the run was cut short');
    assert.deepEqual(verdictOf(good, [missing]), { kind: 'passed' });
    assert.deepEqual(verdictOf(good, [missing, interrupted]), {
      kind: 'undecided',
      reason: 'the run was cut short',
    });
    const late: CheckResult = { valid: 'unknown', reason: 'out of time' };
    assert.deepEqual(verdictOf({ ...good, linearizable: late }, []), {
      kind: 'undecided',
      reason: 'linearizable: out of time',
    });
    const idle: CheckResult = { valid: 'unknown', reason: 'no cas succeeded' };
    assert.deepEqual(verdictOf({ ...good, stats: idle }, []), { kind: 'passed' });
  });

  it('is idle for a vacuous history, unless something else failed or is inconclusive', () => {
    const nothing: CheckResult = {
      valid: 'unknown',
      reason: 'nothing was read',
      provesNothing: true,
    };
    const late: CheckResult = { valid: 'unknown', reason: 'out of time' };
    const missing = finding('fault-missing', 'unknown', 'the planned fault kill never took effect');
    const interrupted = finding('interrupted', 'unknown', 'the run was cut short');
    const idle = { ...good, linearizable: nothing };
    assert.deepEqual(verdictOf(idle, [missing]), { kind: 'idle' });
    assert.equal(verdictOf(idle, [interrupted]).kind, 'undecided');
    assert.deepEqual(verdictOf({ linearizable: nothing, invariants: late }, []), {
      kind: 'undecided',
      reason: 'invariants: out of time',
    });
    assert.equal(verdictOf(idle, [notRecovered]).kind, 'failed');
  });

  it('has the worst exit code: violation, then liveness failure, then inconclusive', () => {
    const interrupted = finding('interrupted', 'unknown', 'the run was cut short');
    const outcome = (checkers, findings) =>
      outcomeOf({ verdict: verdictOf(checkers, findings), checkers, findings, claims: [] });
    const codes = (checkers, ...found: readonly Finding[]) => {
      const { valid, exitCode, reasons } = outcome(checkers, found);
      return [valid, exitCode, reasons.length];
    };
    assert.deepEqual(codes(good), [true, 0, 0]);
    assert.deepEqual(codes(good, interrupted), ['unknown', 2, 1]);
    assert.deepEqual(codes(good, interrupted, notRecovered), [false, 3, 2]);
    assert.deepEqual(codes({ linearizable: stale }, interrupted, notRecovered), [false, 1, 3]);
    assert.equal(outcome({ linearizable: stale }, [interrupted]).reasons[0], stale.reason);
  });
});
