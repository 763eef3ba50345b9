/** Leader failover in simulated clusters. */

import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '#packages/core/errors';
import { parseExpectation } from '#src/batch/failover/expectation';
import { type FailoverRequest, failover } from '#src/batch/failover/failover';
import { wayNames } from '#src/batch/failover/ways';
import { readResults } from '#src/run/folder/folder';
import { batchLinkOf } from '#test/reports/support/links';

const usual: FailoverRequest = {
  systems: ['raft'],
  ways: ['kill', 'pause'],
  times: 5,
  world: 'sim',
  seed: 1,
  nodes: 3,
  rate: 60,
  opTimeoutMs: 1000,
};

describe('failover', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'failover-'));
  });
  afterEach(() => rmSync(store, { recursive: true }));

  const measure = (overrides: Partial<FailoverRequest>, expected: readonly string[] = []) =>
    failover(
      { ...usual, ...overrides },
      { store, expectations: expected.map((text) => parseExpectation(text, '--expect')) },
    );

  it('exits with 1 and keeps the run when a simulated history is not linearizable', async () => {
    const systems = ['raft:reads=local-leader,checkQuorum=false'];
    const { folder, result, exitCode } = await measure({ systems, ways: ['partition'], times: 2 });
    assert.deepEqual([exitCode, result.valid], [exitCodes.violation, false]);
    const kept = /^Consistency violation: see (.*)\.$/.exec(result.warnings[0] ?? '')?.[1] ?? '';
    assert.equal(readResults(kept)?.valid, false);
    assert.deepEqual(batchLinkOf(kept), ['failover measurement', join(folder, 'report.html')]);
    assert.equal(result.rows[0]?.events, 2);
  });

  it('counts no downtime below the outage threshold, and meets no objective by that', async () => {
    const { result } = await measure({ ways: ['kill'], outageThresholdMs: 5000 }, [
      'kill p50 < 100ms',
    ]);
    assert.deepEqual(result.rows[0]?.outage.values, [0, 0, 0, 0, 0]);
    assert.equal(result.budget[0]?.isKept, null);
    assert.match(result.budget[0]?.sentence ?? '', /below the outage threshold/);
  });

  it('detects a doubled election timeout', async () => {
    const systems = ['raft', 'raft:electionTimeoutMs=600'];
    const { result, exitCode } = await measure({ systems, ways: ['kill'] }, ['kill p50 < 600ms']);
    assert.deepEqual(
      result.budget.map(({ system, isKept }) => [system, isKept]),
      [
        ['raft', true],
        ['raft:electionTimeoutMs=600', false],
      ],
    );
    assert.equal(exitCode, exitCodes.violation);
    const junit = readFileSync(join(result.report, '../junit.xml'), 'utf8');
    assert.match(junit, /tests="2" failures="1" errors="0"/);
  });

  it('runs every leader failure mode the requested number of times', async () => {
    const { result, exitCode } = await measure({ ways: wayNames, times: 1 });
    assert.deepEqual(
      result.rows.map(({ way, events }) => [way, events]),
      wayNames.map((way) => [way, 1]),
    );
    assert.deepEqual([result.warnings, result.impossible, exitCode], [[], [], 0]);
  });

  it('resumes after a kill with the same result', async () => {
    const whole = await measure({});
    const folder = join(whole.result.report, '..');
    const file = join(folder, 'results.jsonl');
    const lines = readFileSync(file, 'utf8').split('\n');
    assert.ok(lines.length > 3);
    writeFileSync(file, `${lines.slice(0, 2).join('\n')}\n{"job": "ru`);
    const again = await failover(usual, { store, folder, expectations: [] });
    assert.deepEqual(again.result, whole.result);
  });

  it('lists unsupported failure modes, and rejects objectives that cannot be measured', async () => {
    const overrides = { systems: ['paxos'], ways: ['kill', 'transfer'], times: 1 };
    const { result } = await measure(overrides);
    const isOffered = result.impossible.length === 0;
    assert.equal(result.rows.length, isOffered ? 2 : 1);
    await assert.rejects(measure({}, ['transfer p50 < 1s']), /cannot be measured: .*--ways/);
    await assert.rejects(measure({}, ['etcd: kill p50 < 1s']), /about etcd, which is not measured/);
    await assert.rejects(measure({ systems: ['single-decree'] }), /no leader to fail over from/);
    assert.ok(!existsSync(join(store, 'failover-single-decree')));
  });
});
