import assert from 'node:assert/strict';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

describe('the scorecard of a server that reports no leader', () => {
  it('takes the roles from its traffic, and says what to add if that has no hub', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'scorecard-'));
    const cwd = folder.path;
    const examples = join(import.meta.dirname, '../../../examples/systems');
    cpSync(join(examples, 'kv-server.js'), join(cwd, 'kv-server.js'));
    const adapter = readFileSync(join(examples, 'kv.yaml'), 'utf8').replace(/^leads:.*\n/m, '');
    writeFileSync(join(cwd, 'kv.yaml'), adapter);
    writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }');
    const pause = [{ target: 'leader', fault: 'pause' }];
    writeFileSync(join(cwd, 'pair.json'), JSON.stringify({ nodes: 2, schedule: pause }));
    const line =
      'compare ./kv.yaml --scenario leader-killed,follower-killed,pair.json --world sim --nodes 3 --rate 10 --rounds 1 --seed 1 --json';
    const { stdout, all } = await dissentInProcess(line.split(' '), { cwd });
    const { scorecard } = JSON.parse(stdout);
    // This server lets the first node that reaches a majority lead.
    assert.deepEqual(
      scorecard.map(({ roles }) => roles?.leader),
      ['n1', 'n1', undefined],
      all,
    );
    assert.match(scorecard[0].reason, /n1 was taken for the leader, as the hub of the traffic/);
    assert.match(scorecard[2].reason, /no node is the hub of the traffic: add `events.leader`/);
  });
});
