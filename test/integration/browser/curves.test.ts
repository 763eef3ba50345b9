import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { capacitySheet } from '#reports/curves/capacity-sheet';
import { sheetHtml } from '#reports/curves/render';
import { compareAcross } from '#src/batch/compare/vary/vary';
import { useWarmWorker } from '#test/support/warm-worker';
import { pagesInBrowser } from '../../reports/support/browser.ts';

describe('the capacity of a simulated server with a known service time', () => {
  useWarmWorker();
  const pages = pagesInBrowser();
  let store = '';
  let varied: Awaited<ReturnType<typeof compareAcross>>;
  const read = (...path) => readFileSync(join(varied.folder, ...path), 'utf8');

  before(async () => {
    store = mkdtempSync(join(tmpdir(), 'dissent-curves-'));
    const systems = [join(import.meta.dirname, '../../../bench/capacity/queue.yaml')];
    const vary = { name: 'serviceMs', values: [20, 40] };
    const test = { world: 'sim', nodes: 1, clients: 8, rounds: 1, seed: 1, nemesis: ['pause'] };
    varied = await compareAcross({ ...test, systems, vary, capacity: true }, { store });
  });
  after(() => store && rmSync(store, { recursive: true }));

  async function saved(page, label) {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByText(label).first().click(),
    ]);
    return [download.suggestedFilename(), readFileSync(await download.path(), 'utf8')];
  }

  it('is within 10 %, and so is the time that its backlog takes to clear', () => {
    assert.equal(varied.exitCode, 0);
    for (const { value, result } of varied.result.points) {
      const [system] = result.systems;
      const { perSecond, isLowerBound } = result.capacity[system];
      assert.ok(Math.abs((perSecond * value) / 1000 - 1) < 0.1 && !isLowerBound, `${perSecond}/s`);
      const [{ capacity, backlog }] = result.faults;
      assert.equal(capacity[system].perSecond, 0);
      assert.ok(Math.abs(backlog[system][0].ms / 8000 - 1) < 0.1, JSON.stringify(backlog));
    }
  });

  it('is drawn as curves whose latency rises at saturation', async () => {
    const page = await pages.open(read(varied.result.points[0].folder, 'report.html'));
    assert.match(
      await page.textContent('h1'),
      /^Simulated capacity: queue:serviceMs=20 [\d.]+\/s$/,
    );
    assert.equal(await page.locator('figure').count(), 5);
    const marks = page.locator('figure').first().locator('path:has(title)');
    const [first, last] = [await marks.first().boundingBox(), await marks.last().boundingBox()];
    assert.ok(last.x > first.x + 200 && last.y < first.y - 100);
    assert.deepEqual(pages.complaints, []);
  });

  it('has a page across the dimension that fits a phone, saves its files and links to each value', async () => {
    const page = await pages.open(read('report.html'), { viewport: { width: 390, height: 800 } });
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 390);
    assert.deepEqual(await saved(page, 'Save as SVG'), [
      'capacity.svg',
      read('charts', 'capacity.svg'),
    ]);
    assert.deepEqual(await saved(page, 'as CSV'), ['results.csv', read('results.csv')]);
    assert.ok(
      existsSync(join(varied.folder, await page.locator('td a').last().getAttribute('href'))),
    );
  });

  it('keeps the name of a system as text, in the page and in a saved chart', async () => {
    const name = '</text><img src=x>"&\u001b';
    const { result } = varied.result.points[0];
    const renamed = JSON.parse(
      JSON.stringify(result).replaceAll(JSON.stringify(result.systems[0]), JSON.stringify(name)),
    );
    const page = await pages.open(sheetHtml({ sheet: capacitySheet(renamed), csv: '' }));
    assert.equal(await page.locator('img').count(), 0);
    const [, svg] = await saved(page, 'Save as SVG');
    const parsed = await page.evaluate((text) => {
      const root = new DOMParser().parseFromString(text, 'image/svg+xml').documentElement;
      return [
        root.querySelectorAll('img, parsererror').length,
        root.textContent.includes('<img src=x>'),
      ];
    }, svg);
    assert.deepEqual(parsed, [0, true]);
  });
});
