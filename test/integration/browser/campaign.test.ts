import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { renderCampaignHtml } from '#reports/campaign/html';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import type { Campaign } from '#src/batch/formats/campaign';
import { campaign, fault, huntOf, run } from '#test/batch/chaos/support';
import { pagesInBrowser } from '../../reports/support/browser.ts';

const attack = '</script></template><img src=x onerror="window.hacked=1">';

const sample = (): Campaign =>
  campaign({
    runs: Array.from({ length: 16 }, (_, i) =>
      run({
        system: i % 2 === 0 ? 'raft' : 'paxos',
        seed: i >> 1,
        exitCode: i === 5 ? 1 : 0,
        reasons: i === 5 ? [attack] : [],
        folder: `real/processes-seed-${i >> 1}/2026`,
        faults: [
          fault({ lostMs: i % 2 === 0 ? 300 : 700 }),
          fault({ kind: 'pause', firing: 'pause', lostMs: 0, recoveryMs: i < 12 ? null : 90 }),
        ],
      }),
    ),
    hunts: [huntOf({}), huntOf({ system: 'paxos', valid: false })],
    notRun: ['real raft storm'],
  });

describe('reports: campaign report in a browser', () => {
  const { complaints, open: openPage } = pagesInBrowser();

  const open = (data: Campaign, width: number): Promise<Page> =>
    openPage(renderCampaignHtml(summaryOf(data, 'store/chaos/1')), {
      viewport: { width, height: 900 },
    });

  const openAll = (page: Page): Promise<unknown> =>
    page.evaluate("for (const one of document.querySelectorAll('details')) one.open = true");

  it('leads with the failures and their replay commands, and shows downtime', async () => {
    const page = await open(sample(), 1200);
    assert.match(await page.locator('h1').innerText(), /^Violation 2 new bugs in 16 real runs and/);
    const failures = page.locator('#failures .card');
    assert.equal(await failures.count(), 2);
    assert.match(await failures.first().innerText(), /npx dissent replay store\/chaos\/1\/sim/);
    const chart = await page.locator('#downtime').boundingBox();
    assert.ok(chart.y + chart.height <= 900, JSON.stringify(chart));
    assert.match(
      await page.locator('#downtime').innerText(),
      /is killed\s+300 ms †.*700 ms †.*Not ranked: invalid runs of paxos/s,
    );
    assert.equal(await page.locator('#impacts table').isVisible(), false);
    await openAll(page);
    assert.equal(await page.locator('#runs a').count(), 16);
    assert.equal(
      await page.locator('#runs a').first().getAttribute('href'),
      './real/processes-seed-0/2026/report.html',
    );
    assert.match(await page.locator('#impacts').innerText(), /not seen/);
    assert.match(await page.locator('#points').innerText(), /raft\.never\s+never/);
    assert.doesNotMatch(await page.locator('main').innerText(), /NaN|undefined|Infinity/);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('fits narrow windows, escapes failure reasons, and renders an empty campaign', async () => {
    const page = await open(sample(), 420);
    const isWider = await page.evaluate('document.documentElement.scrollWidth > innerWidth');
    assert.equal(isWider, false);
    assert.equal(await page.locator('img').count(), 0);
    assert.equal(await page.evaluate('window.hacked'), undefined);
    await page.close();
    const empty = await open(campaign({}), 800);
    assert.match(await empty.locator('h1').innerText(), /No test was run/);
    assert.deepEqual(complaints, []);
    await empty.close();
  });
});
