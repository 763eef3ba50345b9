import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { skip } from '#test/support/skip';
import { dissent, temporaryStore } from '../../safety/support.ts';

describe('Redis Cluster @nightly', () => {
  const store = temporaryStore();
  after(() => store.remove());

  it('has three primaries, of which `followers` spares all', async function () {
    if (spawnSync('redis-server', ['--version']).error) return skip(this, 'no redis-server');
    const schedule = join(store.path, 'schedule.json');
    writeFileSync(schedule, '[{"at":1000,"for":500,"fault":"pause","target":"followers"}]');
    const flags = ['--schedule', schedule, '--time', '3', '--rate', '20', '--out', store.path];
    const run = await dissent(['test', 'examples/systems/redis-cluster.yaml', ...flags, '--json']);
    const { valid, faults, leader } = JSON.parse(String(run.stdout));
    assert.equal(valid, true, String(run.stderr));
    assert.deepEqual([faults[0].resolved, leader.changes], [['n4', 'n5', 'n6'], 0]);
  });
});
