import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runReal } from '#src/batch/chaos/real-run';
import { temporaryStore } from '../../../safety/support.ts';

describe('a campaign that keeps only failures', () => {
  const store = temporaryStore();
  after(() => store.remove());

  it('leaves no folder of a run that passed', async () => {
    const cell = { group: { name: 'calm', kinds: [], intensity: 'calm', seconds: 3 }, seed: 1 };
    const options = { folder: store.path, keep: 'failures', asked: {}, run: {} };
    const { exitCode, reasons } = await runReal(cell, 'raft', options);
    assert.equal(exitCode, 0, reasons.join());
    // The end of the campaign removes this link.
    assert.deepEqual(readdirSync(join(store.path, 'real')), ['latest']);
  });
});
