/**
 * `dissent hunt --guided` from the command line: a corpus over two hunts, shards, and the report.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';
import { huntReportText } from '#test/support/hunt-report';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';
import { temporaryStore } from '../../safety/support.ts';

describe('dissent hunt --guided @nightly', () => {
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

  it('continues from the corpus of an earlier shard, merges, and plots the coverage', async () => {
    const args = ['--corpus', join(store.path, 'corpus'), '--runs', '24', '--shard'];
    const first = await hunt('first', ...args, '1/2');
    assert.equal(first.exitCode, 0, String(first.stderr));
    assert.match(huntReportText(first.result), /[\d\s]+ states reached; corpus: 0 tests loaded/);
    const [{ kept }] = first.result.guidance;
    const second = await hunt('second', ...args, '2/2');
    assert.ok(kept > 0);
    assert.equal(second.result.guidance[0].loaded, kept);

    const folders = [first, second].map(({ out }) => join(out, 'latest'));
    const merged = JSON.parse(
      String((await dissentInProcess(['merge', ...folders, '--json'])).stdout),
    );
    assert.deepEqual([merged.runs, merged.guidance.length, merged.valid], [24, 2, true]);

    const page = await open(first.page);
    await drawn(page);
    assert.match(await page.locator('main').innerText(), /12 tests .*no failure/);
    const heights = await page.evaluate(
      "[...document.querySelectorAll('#features .system-0 path')].map((one) => one.getBBox().height)",
    );
    assert.ok(Math.max(...heights) > 100, 'the curve');
    assert.deepEqual(complaints, []);
  });

  it('shrinks a failure to a repro that replays', async () => {
    const unsafe = ['--system-options', '{"reads":"local-leader","checkQuorum":false}'];
    const args = ['--guided', '--runs', '400', '--workload', 'register', '--shrink-budget', '2'];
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

  it('is refused on real clusters', async () => {
    for (const command of ['hunt', 'chaos']) {
      const { exitCode, stderr } = await dissentInProcess([
        command,
        'raft',
        '--guided',
        '--world',
        'real',
      ]);
      assert.equal(exitCode, 254);
      assert.match(String(stderr), /--guided is for --world sim/);
    }
  });
});
