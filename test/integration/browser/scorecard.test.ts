import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { scorecard } from 'dissent';
import { pagesInBrowser } from '../../reports/support/browser.ts';

describe('reports: scorecard', () => {
  const { complaints, open } = pagesInBrowser();

  it('opens the cause and the timeline of a cell, and escapes untrusted strings', async () => {
    const store = mkdtempSync(join(tmpdir(), 'scorecard-'));
    const own = join(store, 'own.json');
    const title = '</template><img src=x onerror="window.hacked=1">';
    writeFileSync(
      own,
      JSON.stringify({
        title,
        schedule: [{ target: 'follower,follower2,follower3', fault: 'kill' }],
      }),
    );
    const scenarios = ['leader-killed', 'follower-killed', own];
    const input = { systems: ['raft'], scenarios, world: 'sim', nodes: 3, rounds: 1, seed: 1 };
    const { folder } = await scorecard(input, { store });
    const html = readFileSync(join(folder, 'report.html'), 'utf8');
    rmSync(store, { recursive: true });
    const page = await open(html, { viewport: { width: 390, height: 900 } });
    assert.match(
      await page.locator('#cell').innerText(),
      /leader-killed: recovers.*took over from/s,
    );
    assert.equal(await page.locator('#cell .outage').count(), 1);
    await page.locator('a.not-tested').click();
    await page.getByText('Not tested: it needs').waitFor();
    await page.locator('a.unaffected').click();
    await page.getByText('The cluster had no outage').waitFor();
    assert.equal(await page.evaluate('document.documentElement.scrollWidth > innerWidth'), false);
    assert.equal(await page.locator('img').count(), 0);
    assert.doesNotMatch(await page.locator('main').innerHTML(), /NaN|undefined|Infinity/);
    assert.deepEqual(complaints, []);
  });
});
