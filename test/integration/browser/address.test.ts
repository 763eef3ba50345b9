import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { renderCompareHtml } from '#reports/compare/html';
import { renderHtml } from '#reports/kit/html';
import { renderScenario } from '#reports/scenario/html';
import { parseScenario } from '#study/scenario/parse';
import { playScenario } from '#study/scenario/play';
import { pagesInBrowser } from '../../reports/support/browser.ts';
import { syntheticReport } from '../../reports/support/synthetic.ts';
import { syntheticCompare } from '../../reports/support/synthetic-compare.ts';

describe('reports: view state in the URL', () => {
  const { complaints, open } = pagesInBrowser();

  /** Waits until the URL fragment contains `part`, or no longer does, and returns the URL. */
  async function waitForFragment(page: Page, part: string, has = true): Promise<string> {
    while (new URL(page.url()).hash.includes(part) !== has) await page.waitForTimeout(20);
    return page.url();
  }

  async function reopened(page: Page, url: string): Promise<void> {
    await page.goto('about:blank');
    await page.goto(url);
    await page.waitForSelector('html[data-ready="true"]');
  }

  it('restores the zoom, filters and selected operation of a run', async () => {
    const page = await open(renderHtml(syntheticReport({ verdict: 'violation', seconds: 8 })));
    assert.equal(new URL(page.url()).hash, '');
    await page.getByRole('button', { name: 'Show on the timeline' }).click();
    await page.getByRole('button', { name: 'fail no effect' }).click();
    await waitForFragment(page, 'hide=fail');
    const zoomed = await waitForFragment(page, 'time=');
    const range = await page.locator('.range').innerText();
    // Select an arbitrary operation through the URL instead of by a click.
    await reopened(page, `${zoomed}&operation=0`);
    assert.equal(await page.locator('.range').innerText(), range);
    const chip = page.getByRole('button', { name: 'fail no effect' });
    assert.equal(await chip.getAttribute('aria-pressed'), 'false');
    assert.match(await page.locator('#timeline .details').innerText(), /line 0 of the history/);
    await page.getByRole('button', { name: 'Show all' }).click();
    await waitForFragment(page, 'time=', false);
    assert.deepEqual(complaints, []);
  });

  it('follows a link that is opened before the last change has reached the URL', async () => {
    const page = await open(renderHtml(syntheticReport({ verdict: 'violation', seconds: 8 })));
    // The page's timers wait until both the click and the navigation have happened.
    const fragment = await page.evaluate(`(() => {
      const [due, original] = [[], setTimeout];
      window.setTimeout = (run) => due.push(run);
      [...document.querySelectorAll('button')].find((one) => /^fail/.test(one.innerText)).click();
      location.hash = 'hide=ok';
      window.setTimeout = original;
      for (const run of due) run();
      return [due.length > 0, location.hash];
    })()`);
    assert.deepEqual(fragment, [true, '#hide=ok']);
  });

  it('restores the zoom and expanded sections of a comparison', async () => {
    const data = { ...syntheticCompare(), valid: false };
    const page = await open(renderCompareHtml(data));
    const opened = () => page.locator('details[open] > summary').allInnerTexts();
    const atFirst = await opened();
    assert.equal(atFirst.length, 1);
    await page.locator('summary', { hasText: 'The 10 runs' }).click();
    const closed = await waitForFragment(page, 'open=');
    await page.locator('summary', { hasText: 'Every round' }).click();
    await page.locator('summary', { hasText: 'Round 2' }).click();
    await waitForFragment(page, 'round-2');
    await page.locator('.chart').first().focus();
    await page.keyboard.press('+');
    const url = await waitForFragment(page, 'time=');
    // The interval bars of the table have the same class.
    const zoomLabel = page.locator('.range:not(svg, svg *)').first();
    const [range, told] = [await zoomLabel.innerText(), await opened()];
    await reopened(page, url);
    assert.deepEqual(await opened(), told);
    assert.equal(await zoomLabel.innerText(), range);
    await page.locator('details.round .chart').first().waitFor();
    await reopened(page, closed);
    assert.deepEqual(await opened(), []);
    await page.locator('summary', { hasText: 'The 10 runs' }).click();
    await waitForFragment(page, 'open=', false);
    assert.deepEqual(await opened(), atFirst);
    assert.deepEqual(complaints, []);
  });

  it('restores the step of a scenario, also inside an iframe', async () => {
    const text = readFileSync('examples/scenarios/happy-path.yaml', 'utf8');
    const html = renderScenario(playScenario(parseScenario('x.yaml', text)));
    const inner = html.replaceAll('&', '&amp;').replaceAll('"', '&quot;');
    const page = await open(`<!doctype html><html data-ready><iframe srcdoc="${inner}"></iframe>`);
    const frame = page.frameLocator('iframe');
    await frame.getByRole('button', { name: 'One step on' }).click();
    assert.match(await frame.locator('output').innerText(), /^Step 1 /);
    assert.match(page.frames()[1]?.url() ?? '', /#1$/);
    assert.deepEqual(complaints, []);
  });

  it('ignores malformed fragments', async () => {
    const page = await open(renderHtml(syntheticReport({ verdict: 'violation', seconds: 8 })));
    const url = page.url();
    await reopened(page, `${url}#events&time=%E0%A4&hide=%25E0`);
    assert.ok(await page.locator('#events').isVisible());
    assert.deepEqual(complaints, []);
  });
});
