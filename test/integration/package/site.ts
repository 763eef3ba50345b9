/** The manual's site, opened from the file system in a browser that has no network. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { patienceMs } from '#packages/porcupine-ts/test/support/browser';
import { skip } from '#test/support/skip';
import { buildSite } from '../../../tools/site/main.ts';
import { chromiumPath, launch } from '../../reports/support/browser.ts';

const pagesByQuery = {
  fsync: 'disks.html',
  Java: 'quick-start.html',
  inconclusive: 'troubleshooting.html',
  deadlock: 'liveness.html',
  I26: 'protocol-rules.html',
};

/** Part of the archive's suite, so that the site is built once. */
export function describeSite(folder: () => string): void {
  describe('its site', () => {
    let browser: Browser | undefined;
    let page: Page;
    const problems: string[] = [];
    const open = (name: string) => page.goto(pathToFileURL(join(folder(), name)).href);

    before(async function () {
      browser = await launch(chromiumPath() ?? skip(this, 'needs Chromium'));
      page = await browser.newPage({ offline: true, reducedMotion: 'reduce' });
      page.setDefaultTimeout(patienceMs);
      page.on('pageerror', (error) => problems.push(error.message));
      page.on('requestfailed', (request) => {
        if (request.failure()?.errorText !== 'net::ERR_ABORTED') problems.push(request.url());
      });
    });
    afterEach(() => assert.deepEqual(problems.splice(0), []));
    after(() => browser?.close());

    it('lists the right page among the first three results of a search', async () => {
      await open('index.html');
      await page.locator('.md-search__button').click();
      for (const [query, expected] of Object.entries(pagesByQuery)) {
        await page.getByPlaceholder('Search').fill(query);
        const results = page.locator(`ol a[href*="?h=${query}"]`);
        await results.first().filter({ hasText: query }).waitFor();
        const paths = await results.evaluateAll((links) => links.map((link) => link.pathname));
        const first = paths.slice(0, query === 'deadlock' ? 1 : 3).map((path) => basename(path));
        assert.ok(first.includes(expected), `${query}: ${first.join(', ')}`);
      }
    });

    it('fits a phone, with language tabs and the sidebar', async () => {
      await page.setViewportSize({ width: 390, height: 800 });
      await open('guide-raft.html');
      assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'));
      const goTest = page.getByText('TestSurvivesFaults');
      assert.equal(await goTest.isVisible(), false);
      await page.locator('.tabbed-labels').getByText('Go').last().click();
      await goTest.waitFor();
      await page.locator('header [for=__drawer]').click();
      await page.locator('.md-nav--primary').getByText('Write a safety suite').click();
      await page.waitForURL(/safety-suite\.html/);
    });

    it('is not built with a dead link', async () => {
      using checkout = mkdtempDisposableSync(join(tmpdir(), 'dissent-dead-link-'));
      mkdirSync(join(checkout.path, 'docs'));
      const build = (link: string) => {
        writeFileSync(join(checkout.path, 'docs/README.md'), `# Manual\n\n[here](${link})\n`);
        return buildSite(join(checkout.path, 'site'), checkout.path);
      };
      await assert.rejects(build('gone.md'), /gone\.md leads to no file/);
      await assert.rejects(build('README.md#gone'), /anchor does not exist/);
    });
  });
}
