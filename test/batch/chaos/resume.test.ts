import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stamped } from '#packages/core/format';
import { commandsOf } from '#src/batch/chaos/api';
import { runCampaign } from '#src/batch/chaos/chaos';
import type { CampaignOptions } from '#src/batch/chaos/options';
import { readCampaign } from '#src/batch/formats/merge-campaigns';
import { useWarmWorker } from '#test/support/warm-worker';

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
