import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { campaignConsole } from '#reports/campaign/text';
import { groupNames } from '#src/batch/chaos/fault-groups';
import { testDigestOf } from '#src/batch/chaos/options';
import { replayOpen, reprosToReplay } from '#src/batch/chaos/replay-earlier';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { mergeCampaigns, rebased } from '#src/batch/formats/merge-campaigns';
import { campaign, huntOf, run } from './support.ts';

const simulated = 'sim/everything/raft-4.repro.json';
const signature = 'R1 one leader';
const replayOf = (status: string, repro = `../1/${simulated}`) => ({
  replayed: [
    {
      system: 'raft',
      world: 'sim',
      repro,
      signature,
      foundAt: '2025-12-31',
      group: 'everything',
      status,
      exitCode: status === 'failed' ? 3 : 0,
      detail: 'x',
    },
  ],
});
const failing = {
  hunts: [huntOf({ valid: false, signatures: [{ signature, tests: 1, seeds: [4] }] })],
};

describe('the repros of earlier campaigns', () => {
  const store = mkdtempSync(join(tmpdir(), 'dissent-open-'));
  before(() => {
    for (const night of ['1', '2']) {
      mkdirSync(join(store, night, 'sim/everything'), { recursive: true });
      for (const file of [simulated, 'real.json']) writeFileSync(join(store, night, file), '');
    }
  });
  after(() => rmSync(store, { recursive: true }));

  /** The repros that are replayed if all still fail. The first night comes first. */
  async function openAfter(nights: object[], tonight = {}): Promise<string[]> {
    const earlier = nights.map((of, at) => ({
      folder: join(store, String(at + 1)),
      campaign: campaign({ startedAt: `2026-01-0${at + 1}`, ...of }),
    }));
    const options = { systems: ['raft'], worlds: ['sim', 'real'], ...tonight };
    const replayed = [];
    await replayOpen(reprosToReplay(earlier, options), store, options, async (files) => {
      replayed.push(...files);
      return files.map(() => ({ status: 'failed', exitCode: 1, detail: '' }));
    });
    return replayed.map((file) => relative(store, file));
  }

  it('are open until they pass or are known, also beyond the campaigns that are read', async () => {
    for (const status of ['failed', 'inconclusive', 'not-run', 'error']) {
      assert.deepEqual(await openAfter([failing, replayOf(status)]), [`1/${simulated}`]);
      assert.deepEqual(await openAfter([{}, replayOf(status)]), [`1/${simulated}`]);
    }
    for (const status of ['passed', 'known'])
      assert.deepEqual(await openAfter([failing, replayOf(status), {}]), []);
  });

  it("are the latest of each failure, in tonight's systems and worlds, if the file exists", async () => {
    assert.deepEqual(await openAfter([failing, failing]), [`2/${simulated}`]);
    assert.deepEqual(await openAfter([{}, {}, failing]), []);
    assert.deepEqual(await openAfter([failing], { systems: ['paxos'] }), []);
    const real = { runs: [run({ exitCode: 1, repro: 'real.json' })] };
    assert.deepEqual(await openAfter([real]), ['1/real.json']);
    assert.deepEqual(await openAfter([real], { worlds: ['sim'] }), []);
  });

  it('keep their paths in a merge, in which a failure counts', () => {
    const parts = ['passed', 'failed'].map((status, at) => {
      const shards = [{ seed: 1, index: at + 1, of: 2 }];
      return rebased(campaign({ shards, ...replayOf(status) }), 'store/2', 'merged');
    });
    const { replayed } = replayOf('failed', `../store/1/${simulated}`);
    assert.deepEqual(mergeCampaigns(parts, '').replayed, replayed);
  });

  it('count for shards that have all groups between them, if they were found with all faults', () => {
    const replayed = [{ ...replayOf('failed').replayed[0], exitCode: 0, testDigest: 'a' }];
    const exitCodeWith = (groups: readonly string[], testDigest = 'a') => {
      const shards = groups.map((name) => [{ seed: 1, index: 1, of: 1, groups: [name] }]);
      const parts = shards.map((own) => campaign({ shards: own, replayed, testDigest }));
      return mergeCampaigns(parts, '').replayed[0].exitCode;
    };
    const all = groupNames();
    assert.deepEqual(
      [exitCodeWith(all), exitCodeWith(all.slice(1)), exitCodeWith(all, 'b')],
      [1, 0, 0],
    );
  });

  it('are not replaced by a later one that tonight could not have found', async () => {
    const testDigest = testDigestOf({});
    const own = { ...failing, testDigest };
    const both = [`2/${simulated}`, `1/${simulated}`];
    assert.deepEqual(await openAfter([own, own]), [`2/${simulated}`]);
    for (const other of [{ systemOptions: { preVote: false } }, { workload: 'set' }])
      assert.deepEqual(
        await openAfter([own, { ...failing, testDigest: testDigestOf(other) }]),
        both,
      );
    assert.deepEqual(await openAfter([own, failing]), both);
    const links = { testDigest, hunts: [{ ...failing.hunts[0], group: 'links' }] };
    assert.deepEqual(await openAfter([links, own], { groups: ['links'] }), both);
  });

  it('fail the campaign if they still fail, and are not called fixed without a pass', () => {
    const outcomeAfter = (status: string): string => {
      const data = summaryOf(campaign({ runs: [run({})], ...replayOf(status) }), '');
      return `${data.exitCode} ${campaignConsole(data)[1]}`;
    };
    assert.match(outcomeAfter('failed'), /^3 Liveness failure: No new .* 1 open bug still fails/);
    assert.match(outcomeAfter('not-run'), /^0 Valid: No new failure/);
    assert.match(outcomeAfter('known'), /^0 Valid: No new failure[^,]*$/);
    assert.match(outcomeAfter('passed'), /^0 Valid: No failure.*1 bug is fixed/);
  });
});
