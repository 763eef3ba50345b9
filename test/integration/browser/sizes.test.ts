/** Each kind of page on a low laptop, on a phone and on paper. failure.test.ts has a failed run. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderCampaignHtml } from '#reports/campaign/html';
import { renderCompareHtml } from '#reports/compare/html';
import { renderHtml } from '#reports/kit/html';
import { renderStoreHtml } from '#reports/store/html';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { checkFile } from '#src/check/check-file';
import { StoreIndex } from '#src/store/store-index';
import { storePageOf } from '#src/store/store-page';
import { campaign, huntOf, run } from '#test/batch/chaos/support';
import {
  assertFits,
  drawn,
  laptop,
  pagesInBrowser,
  printed,
} from '../../reports/support/browser.ts';
import { syntheticReport } from '../../reports/support/synthetic.ts';
import { syntheticCompare } from '../../reports/support/synthetic-compare.ts';

describe('reports on a laptop, a phone and paper', () => {
  const pages = pagesInBrowser();
  const folder = mkdtempSync(join(tmpdir(), 'dissent-sizes-'));
  after(() => rmSync(folder, { recursive: true }));
  afterEach(() => assert.deepEqual(pages.complaints, []));

  const open = (html: string) => pages.open(html, { viewport: laptop, colorScheme: 'dark' });

  const threeBugs = campaign({
    runs: ['first', 'second', 'third'].map((name, seed) =>
      run({ seed, exitCode: 1, reasons: [`the ${name} bug`] }),
    ),
    hunts: [
      huntOf({
        valid: false,
        failures: huntOf({ valid: false }).result.failures.map((one) => ({
          ...one,
          signatures: ['invariant: up-to-date-vote'],
        })),
      }),
    ],
  });

  it('a run, which links to its comparison', async () => {
    const data = syntheticReport({ seconds: 12, rate: 10 });
    const partOf = { title: 'comparison', report: '../../../report.html' };
    const page = await open(renderHtml({ ...data, test: { ...data.test, partOf } }));
    assert.equal(await page.getAttribute('.brand a', 'href'), partOf.report);
    assert.match(await page.innerText('.about-links'), /only while this file is in its results/);
    assert.ok((await printed(page)).pages <= 10);
    await assertFits(page);
  });

  it('a comparison, whose rows link to their faults in a run', async () => {
    const page = await open(renderCompareHtml(syntheticCompare({ rounds: 3 })));
    const links = page.locator('#main-figures tbody tr:last-child a');
    assert.match(await links.first().getAttribute('href'), /report\.html#time=[\d.]+-[\d.]+$/);
    assert.match((await printed(page)).text, /Settings, and how to run it again\n+\S/);
    await assertFits(page);
    const labels = `[...document.querySelectorAll('#main-figures tbody tr:first-child :is(td, td:nth-child(4) .lines > div)')]
      .map((one) => getComputedStyle(one, '::before').content).join()`;
    assert.match(await page.evaluate(labels), /"downtime","availability","raft","paxos"/);
  });

  it('a campaign, with all its bugs on paper', async () => {
    const page = await open(renderCampaignHtml(summaryOf(threeBugs, 'store/chaos/1')));
    assert.doesNotMatch(await page.innerText('main'), /third bug/);
    assert.match((await printed(page)).text, /third bug/);
    assert.doesNotMatch(await page.innerText('main'), /third bug/);
    await assertFits(page);
  });

  it('the index, whose search finds a signature', async () => {
    const store = mkdtempSync(join(folder, 'store-'));
    writeFileSync(
      join(mkdtempSync(join(store, 'night-')), 'campaign.json'),
      JSON.stringify(threeBugs),
    );
    const placement = { store, base: '', isServed: false };
    const page = await open(
      renderStoreHtml(storePageOf(await new StoreIndex(store).read(), placement)),
    );
    await page.getByRole('searchbox').fill('vote');
    assert.equal(await page.locator('#entries tbody tr').count(), 1);
    assert.ok((await printed(page)).pages <= 3);
    await assertFits(page);
    const label = `getComputedStyle(document.querySelector('#entries td:last-child'), '::before').content`;
    assert.equal(await page.evaluate(label), '"figures"');
  });

  it('a history, with a conflict that spans hundreds of operations', async () => {
    const events = Array.from({ length: 2000 }, (_, i) => {
      const [process, isRead] = [i % 12, i === 900];
      const [f, value] = isRead ? ['read', 300] : ['write', i];
      return [
        { process, type: 'invoke', f, value: isRead ? null : value, time: 44 * i + 1 },
        { process, type: 'ok', f, value, time: 44 * i + 22 },
      ];
    });
    const [file, visualize] = [join(folder, 'history.json'), join(folder, 'history.html')];
    writeFileSync(file, JSON.stringify(events.flat()));
    const [{ explanation }] = (await checkFile({ file, model: 'register', visualize })).anomalies;
    const page = await open(readFileSync(visualize, 'utf8'));
    await drawn(page);
    assert.equal(await page.textContent('.sentence'), explanation);
    const conflict = await page.locator('.conflict li').allInnerTexts();
    assert.match(conflict.at(-1), /^read → 300 by 0, 0\.039601 – 0\.039622 ms$/);
    // The tooltip names the operation under the pointer, so this finds those on the screen.
    const onScreen = await page.evaluate<string[]>(`(() => {
      const [canvas, tip] = ['.drawing', '.tip'].map((one) => document.querySelector(one));
      const { left, right, top } = canvas.getBoundingClientRect();
      const seen = new Set();
      for (let clientY = top + 20; clientY < innerHeight; clientY += 36)
        for (let clientX = left; clientX < right; clientX += 30) {
          canvas.dispatchEvent(new PointerEvent('pointermove', { clientX, clientY }));
          seen.add(tip.textContent.split(' · ')[0]);
        }
      return [...seen];
    })()`);
    assert.equal(conflict.length, 3);
    for (const item of conflict) assert.ok(onScreen.includes(item.split(' by ')[0]), item);
    assert.ok((await printed(page)).pages <= 2);
    await assertFits(page);
  });
});
