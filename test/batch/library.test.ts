/** The batch commands through the public API. */

import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BadInput, chaos, compare, exitCodes, failover, scorecard, sweep } from 'dissent';
import { useWarmWorker } from '#test/support/warm-worker';

describe('the library: batch commands', function () {
  useWarmWorker();
  this.timeout(120_000);
  const store = mkdtempSync(join(tmpdir(), 'dissent-library-'));
  after(() => rmSync(store, { recursive: true }));
  const hasReport = (folder: string): boolean => existsSync(join(folder, 'report.html'));

  it('scorecard returns the cells of the named scenarios', async () => {
    const input = {
      systems: ['raft'],
      scenarios: ['follower-killed'],
      world: 'sim',
      nodes: 3,
      rounds: 1,
    };
    const { result, exitCode } = await scorecard({ ...input, seed: 1 }, { store });
    assert.deepEqual(
      [exitCode, ...result.scorecard.map(({ outcome }) => outcome)],
      [0, 'unaffected'],
    );
  });

  it('compare finds a longer election timeout in three rounds', async () => {
    const { folder, result, exitCode } = await compare(
      {
        systems: ['raft', 'raft:electionTimeoutMs=900'],
        schedule: [{ at: 2500, for: 2000, fault: { kind: 'kill' }, target: 'leader' }],
        world: 'sim',
        nodes: 3,
        clients: 3,
        rate: 40,
        time: 5,
        rounds: 3,
        seed: 1,
      },
      { store },
    );
    assert.deepEqual([exitCode, result.rounds, hasReport(folder)], [exitCodes.valid, 3, true]);
    assert.deepEqual(result.verdicts['raft'], ['linearizable', 'linearizable', 'linearizable']);
    const [whole, killed] = result.table.filter(({ metric }) => metric === 'lostMs');
    assert.equal(whole?.verdict.kind === 'larger-than-noise' && whole.verdict.better, 'raft');
    // The outage begins with a request that was already in flight at the kill.
    const outsideMs = whole.values['raft'].mean - killed.values['raft'].mean;
    assert.ok(Math.abs(outsideMs) < 5, 'start-up is not downtime');
  });

  it('failover checks objectives', async () => {
    const { folder, result, exitCode } = await failover(
      {
        systems: ['raft'],
        ways: ['kill'],
        times: 5,
        nodes: 3,
        rate: 60,
        seed: 1,
        expect: ['kill p50 < 5s', 'kill p50 < 50ms'],
      },
      { store },
    );
    assert.deepEqual(
      result.budget.map(({ isKept }) => isKept),
      [true, false],
    );
    assert.deepEqual(
      [exitCode, result.world, hasReport(folder)],
      [exitCodes.violation, 'sim', true],
    );
  });

  it('sweep narrows down a threshold', async () => {
    const { folder, result } = await sweep(
      {
        system: 'raft',
        fault: 'slow-link',
        from: '1ms',
        to: '2s',
        runs: 2,
        nodes: 3,
        rate: 40,
        seed: 1,
      },
      { store },
    );
    assert.deepEqual(
      result.points.map(({ isBeyond }) => isBeyond),
      [false, true],
    );
    assert.ok(hasReport(folder));
  });

  it('chaos runs a campaign', async () => {
    const { folder, result, exitCode } = await chaos(
      {
        systems: ['single-decree'],
        world: 'sim',
        groups: ['processes'],
        // A campaign always runs its first job.
        minutes: 1e-6,
        workers: 1,
      },
      { store },
    );
    assert.deepEqual([result.valid, exitCode, hasReport(folder)], [true, exitCodes.valid, true]);
  });

  it('rejects invalid requests as the command line does', async () => {
    await assert.rejects(compare({ systems: ['raft'] }, { store }), BadInput);
    await assert.rejects(failover({ systems: ['raft'], times: 0 }, { store }), /--times 0/);
    await assert.rejects(
      sweep({ system: 'raft', fault: 'loss', from: '1%', to: '9%', runs: 0 }, { store }),
      /--runs 0/,
    );
    await assert.rejects(chaos({ systems: ['zab'] }, { store }), BadInput);
  });
});
