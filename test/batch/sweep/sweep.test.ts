/** Sweeps of fault intensity on simulated clusters. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { faults } from '#nemesis/index';
import { readAmount } from '#reports/kit/amount';
import { type SweepRequest, sweep } from '#src/batch/sweep/sweep';
import { readResults } from '#src/run/folder/folder';
import { batchLinkOf } from '#test/reports/support/links';

const usual: SweepRequest = {
  system: 'raft',
  fault: 'slow-link',
  from: '1ms',
  to: '2s',
  target: 'all',
  runs: 4,
  world: 'sim',
  seed: 1,
  nodes: 3,
  rate: 40,
};

describe('sweep', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'sweep-'));
  });
  afterEach(() => rmSync(store, { recursive: true }));

  it('finds the link latency at which elections fail', async () => {
    const { result, exitCode } = await sweep(usual, { store });
    assert.equal(exitCode, 0);
    assert.equal(result.points.length, 4);
    // At 150 ms each way, a vote round trip takes the whole 300 ms election timeout.
    const { from, to } = result.amounts;
    assert.ok(from < 150 && to > 120, JSON.stringify(result.amounts));
    assert.ok(result.points.every(({ amount, lostMs }) => amount < 200 || (lostMs ?? 0) > 1000));
    assert.ok(result.points.every(({ amount, isBeyond }) => isBeyond === amount > 140));
  });

  it('exits with 1 and keeps the run when a deposed leader serves stale reads', async () => {
    const stale = {
      system: 'raft:reads=local-leader,checkQuorum=false',
      fault: 'loss',
      target: 'leader',
      from: '80%',
      to: '99%',
      runs: 1,
    };
    const { folder, result, exitCode } = await sweep({ ...usual, ...stale }, { store });
    assert.deepEqual([exitCode, result.valid], [1, false]);
    const kept = result.points[0]?.violation ?? '';
    assert.deepEqual(result.warnings, [`Consistency violation: see ${kept}.`]);
    assert.equal(readResults(kept)?.valid, false);
    assert.deepEqual(batchLinkOf(kept), ['sweep', join(folder, 'report.html')]);
  });

  it('rejects faults without an intensity, and invalid ranges', async () => {
    const refused = (parameters: Partial<SweepRequest>, why: RegExp) =>
      assert.rejects(sweep({ ...usual, ...parameters }, { store }), why);
    await refused({ fault: 'kill' }, /the fault kill has no intensity/);
    await refused({ fault: 'nothing' }, /unknown fault "nothing"/);
    await refused({ from: 'fast' }, /--from fast is no amount of slow-link; .*ms, s/);
    await refused({ to: '5%' }, /--to 5% is no amount/);
    await refused({ to: '1ms' }, /are the same amount/);
    await refused({ fault: 'loss', from: '1%', to: '200%' }, /loss/);
  });

  it('builds valid parameters for every fault that has an intensity', () => {
    const known = [...faults.values()].filter(({ quantity }) => quantity !== undefined);
    assert.ok(known.length >= 6);
    for (const { kind, schema, quantity } of known) {
      const amount = quantity?.unit === 'bytes/s' ? 5000 : 0.5;
      const parameters = quantity?.of(quantity.unit === 'ms' ? 50 : amount);
      assert.ok(schema.safeParse(parameters).success, kind);
    }
    assert.deepEqual(
      [readAmount('0.5s', 'ms'), readAmount('5 %', 'share'), readAmount('0', 'ms')],
      [500, 0.05, undefined],
    );
  });
});
