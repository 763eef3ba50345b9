/** `dissent hunt --corpus` from the command line: stored tests, shards, and the report. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { corpusPathOf } from '#src/batch/hunt/corpus';
import { drawTest } from '#src/batch/hunt/strategies';
import { dissentInProcess } from '#test/support/command';
import { huntReportText } from '#test/support/hunt-report';
import { pagesInBrowser } from '../../reports/support/browser.ts';
import { temporaryStore } from '../../safety/support.ts';

describe('dissent hunt --corpus @nightly', () => {
  const { complaints, open } = pagesInBrowser();
  const store = temporaryStore();
  after(() => store.remove());

  async function hunt(name: string, ...args: string[]) {
    const out = join(store.path, name);
    const run = await dissentInProcess(
      ['hunt', 'raft', '--workers', '1', '--out', out, '--json', ...args],
      { msPerRun: 100 },
    );
    const page = readFileSync(join(out, 'latest', 'report.html'), 'utf8');
    const { exitCode, stderr } = run;
    return { exitCode, stderr, out, page, result: JSON.parse(String(run.stdout)) };
  }

  it('runs the stored tests in each shard, and merges the shards', async () => {
    const corpus = join(store.path, 'corpus');
    const subject = { system: 'raft' };
    const stored = { kind: 'dissent-corpus-test', spec: drawTest(subject, 99) };
    writeFileSync(join(corpusPathOf(corpus, subject), 'a.test.json'), JSON.stringify(stored));
    const args = ['--corpus', corpus, '--runs', '24', '--shard'];
    const first = await hunt('first', ...args, '1/2');
    assert.equal(first.exitCode, 0, String(first.stderr));
    assert.match(huntReportText(first.result), /corpus: 1 test loaded/);
    const second = await hunt('second', ...args, '2/2');

    const folders = [first, second].map(({ out }) => join(out, 'latest'));
    const merged = JSON.parse(
      String((await dissentInProcess(['merge', ...folders, '--json'])).stdout),
    );
    assert.deepEqual([merged.runs, merged.corpusTests, merged.valid], [24, 2, true]);

    const page = await open(first.page);
    assert.match(await page.locator('main').innerText(), /12 tests .*no failure/);
    assert.deepEqual(complaints, []);
  });

  it('shrinks a failure to a repro that replays', async () => {
    const unsafe = ['--system-options', '{"reads":"local-leader","checkQuorum":false}'];
    const args = ['--runs', '400', '--workload', 'register', '--shrink-budget', '2'];
    const { exitCode, result, page } = await hunt('unsafe', ...unsafe, ...args);
    assert.equal(exitCode, 1);
    const replay = await dissentInProcess([
      'replay',
      result.failures[0].repro,
      '--out',
      store.path,
    ]);
    assert.equal(replay.exitCode, 1, String(replay.stderr));
    assert.match(await (await open(page)).locator('.card').innerText(), /npx dissent replay/);
  });

  it('is refused where real clusters have no crash points to keep', async () => {
    for (const command of ['hunt', 'chaos']) {
      const args = [command, 'raft', '--corpus', store.path, '--world', 'real'];
      const { exitCode, stderr } = await dissentInProcess(args);
      assert.equal(exitCode, 254);
      assert.match(String(stderr), /--corpus (is for|with --world real)/);
    }
  });
});
