/** `dissent report` regenerates the report of every kind of result. */

import assert from 'node:assert/strict';
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';

describe('dissent report', () => {
  let cwd: string;
  const dissent = (line: string) => dissentInProcess(line.split(' '), { cwd, msPerRun: 200 });

  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-report-'));
  });
  after(() => rmSync(cwd, { recursive: true, force: true }));

  it('regenerates every report in a store, and names an entry that it cannot read @nightly', async () => {
    await Promise.all(
      [
        'test raft --world sim --time 1',
        'compare raft paxos --world sim --time 1 --rounds 1',
        'failover raft --ways kill --times 2',
        'sweep raft --fault slow-link --from 1ms --to 5ms --runs 1',
        'chaos raft --world sim --groups processes --minutes 0.03 --workers 1',
        'hunt raft --runs 2 --workers 1',
        'hunt raft --system-options {"reads":"local-leader","checkQuorum":false} --nemesis partition --workload register --workers 1 --shrink-budget 1',
      ].map(dissent),
    );
    const table = join(cwd, 'store/postgres-isolation/2026-01-31T12-00-00.000');
    mkdirSync(table, { recursive: true });
    writeFileSync(
      join(table, 'isolation.json'),
      JSON.stringify({ system: 'postgres', systemOptions: {}, seed: 1, levels: [] }),
    );
    writeFileSync(join(table, 'report.html'), '');
    const pages = globSync('store/**/*.html', { cwd }).filter(
      (page) => !/latest|\/runs\//.test(page),
    );
    assert.equal(pages.length, 10, pages.join('\n'));
    for (const page of pages) writeFileSync(join(cwd, page), 'stale');

    const { exitCode, stderr } = await dissent('report store');
    assert.equal(exitCode, 0, stderr);
    const stale = pages.filter((page) => !/<html/.test(readFileSync(join(cwd, page), 'utf8')));
    assert.deepEqual(stale, []);

    writeFileSync(join(table, 'isolation.json'), '{');
    const damaged = await dissent('report store --json');
    const { reports, failed } = JSON.parse(damaged.stdout);
    assert.deepEqual([damaged.exitCode, reports.length, failed.length], [254, 8, 1]);
    assert.match(failed[0].reason, /isolation\.json/);
  });
});
