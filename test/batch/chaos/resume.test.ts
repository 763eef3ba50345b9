import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stamped } from '#packages/core/format';
import { commandsOf } from '#src/batch/chaos/api';
import { runCampaign } from '#src/batch/chaos/chaos';
import type { CampaignOptions } from '#src/batch/chaos/options';
import { exitCodeOf } from '#src/batch/chaos/outcome';
import { mergeCampaigns, readCampaign } from '#src/batch/formats/merge-campaigns';
import { useWarmWorker } from '#test/support/warm-worker';
import { campaign, huntOf } from './support.ts';

describe('a campaign that was stopped', () => {
  useWarmWorker();
  const store = mkdtempSync(join(tmpdir(), 'dissent-campaign-'));
  after(() => rmSync(store, { recursive: true }));

  const options: CampaignOptions = {
    systems: ['single-decree'],
    worlds: ['sim'],
    groups: ['cuts', 'processes'],
    // Long enough never to finish before it is stopped.
    minutes: 10,
    seed: 1,
    shard: { index: 1, of: 1 },
    workers: 1,
    keep: 'all',
    commands: commandsOf({ systems: ['single-decree'] }, { store }, ['single-decree']),
    store,
  };

  const stoppedInItsHunt = (folder?: string): ReturnType<typeof runCampaign> => {
    const stop = new AbortController();
    const more = folder === undefined ? {} : { folder };
    return runCampaign({ ...options, ...more, signal: stop.signal, onHunt: () => stop.abort() });
  };

  it('is interrupted at every moment before its end, also when merged', async () => {
    const stored = [];
    const stop = new AbortController();
    const onHunt = () => {
      stored.push(readCampaign(join(store, 'latest')).campaign);
      stop.abort();
    };
    await runCampaign({ ...options, signal: stop.signal, onHunt });
    // Only its end is missing.
    const killed = { ...stored[0], notRun: [], hunts: [huntOf({})] };
    assert.deepEqual([killed, mergeCampaigns([killed], '')].map(exitCodeOf), [130, 130]);
  });

  it('is not merged with a shard of another version', () => {
    const shards = (...digests) =>
      digests.map((programDigest, at) =>
        campaign({ programDigest, shards: [{ seed: 1, index: at + 1, of: digests.length }] }),
      );
    assert.equal(mergeCampaigns(shards('a', 'a'), '').programDigest, 'a');
    assert.throws(() => mergeCampaigns(shards('a', undefined, 'b'), ''), /3\/3 .* another version/);
  });

  it('resumes in the middle of its hunt', async () => {
    const first = await stoppedInItsHunt();
    const [before] = first.campaign.hunts;
    assert.deepEqual([first.campaign.interrupted, before?.result.interrupted], [true, true]);
    assert.deepEqual(first.campaign.notRun, ['simulated single-decree processes']);

    const { folder, campaign } = await stoppedInItsHunt(first.folder);
    const [after] = campaign.hunts;
    assert.equal(after?.group, 'cuts');
    const runs = [before?.result.runs ?? 0, after?.result.runs ?? 0] as const;
    assert.ok(runs[0] > 0 && runs[1] > runs[0], `${runs[0]}, then ${runs[1]}`);
    assert.equal(campaign.startedAt, first.campaign.startedAt);
    assert.deepEqual(readCampaign(folder).campaign, JSON.parse(JSON.stringify(stamped(campaign))));
  });
});
