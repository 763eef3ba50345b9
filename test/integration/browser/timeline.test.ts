/** The evidence and the event list of a report, in a real browser. */

import assert from 'node:assert/strict';
import { renderHtml } from '#reports/kit/html';
import { reportData } from '#reports/run/data';
import { harmOf } from '#reports/verdict/harm';
import { stepsOf } from '#reports/verdict/steps';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';
import { syntheticRun } from '../../reports/support/synthetic.ts';

const markup = 'error: <img src=x onerror="console.log(1)"> & </script>';

function report(more = []): string {
  const run = syntheticRun({ verdict: 'violation' });
  const harm = harmOf(run.results.checkers, run.history);
  const routine = Array.from({ length: 3000 }, (_, i) => ({
    timeMs: i * 10,
    node: `n${(i % 5) + 1}`,
    kind: 'log',
    text: `Tick ${i}.`,
  }));
  const unusual = {
    timeMs: harm.betweenMs[1] - 0.1,
    node: 'n2',
    kind: 'log',
    text: markup,
    isNotable: true,
  };
  const list = [...routine, unusual, ...more].sort((a, b) => a.timeMs - b.timeMs);
  const events = { list, isPartial: false };
  const steps = stepsOf(harm, {
    faults: run.results.faults,
    leaderships: [],
    events,
    endMs: 30_000,
  });
  const results = { ...run.results, evidence: { headline: '', harm, steps } };
  return renderHtml(reportData({ ...run, results, events }));
}

describe('the timeline of a report', () => {
  const { open: openPage, complaints } = pagesInBrowser();
  const select = (page, name) => page.getByRole('tab', { name }).click();
  async function open(html, options = {}) {
    const page = await openPage(html, options);
    await select(page, 'Events');
    return page;
  }
  const current = '.event[aria-current]';
  afterEach(() => assert.deepEqual(complaints, []));

  it('opens at the violation, with the witness marked', async () => {
    const page = await open(report(), { colorScheme: 'dark' });
    await drawn(page);
    assert.match(await page.innerText('.toolbar .range'), /^Showing .* from 3\.\d+ s/);
    assert.match(await page.innerText(`${current}.witness`), /n3\s+operation\s+read k0/);
  });

  it('searches the whole run, and filters by node and kind', async () => {
    const page = await open(report());
    const texts = () => page.locator('.event code').allTextContents();
    await page.getByRole('searchbox').fill('tick 2999.');
    assert.deepEqual(await texts(), ['Tick 2999.']);
    await page.getByRole('combobox', { name: 'Node' }).selectOption('n1');
    assert.deepEqual(await texts(), []);
    await page.getByRole('searchbox').fill('tick 2995.');
    assert.deepEqual(await texts(), ['Tick 2995.']);
    await page.getByRole('checkbox', { name: 'logs' }).uncheck();
    assert.deepEqual(await texts(), []);
  });

  it('follows each step by keyboard to its event, even if a filter hid it, and shows logs as text', async () => {
    const page = await open(report());
    await page.getByRole('searchbox').fill('matches nothing');
    for (const [step, row] of [
      ['log', 'log unusual'],
      ['operation', 'operation witness'],
      ['fault', 'fault '],
    ]) {
      await page.locator(`.step-${step} button`).first().press('Enter');
      await drawn(page);
      assert.equal(await page.getAttribute(current, 'class'), `event event-${row}`);
      const box = await page.locator(current).boundingBox();
      assert.ok(box.y > 0 && box.y < 900, `the row is at ${box.y}`);
      if (step === 'log') assert.equal(await page.textContent(`${current} code`), markup);
    }
    assert.equal(await page.locator('img').count(), 0);
  });

  it('draws messages between the lanes, describes them under the pointer, and hides routine ones', async () => {
    const message = { kind: 'message', node: 'n1', to: 'n5', label: markup };
    const page = await open(
      report([
        { ...message, timeMs: 2002, endMs: 2002, text: markup },
        { ...message, timeMs: 2003, endMs: 2003, text: 'heartbeat', isRoutine: true },
      ]),
    );
    await page.evaluate('location.hash = "time=2001-2003.5"');
    const lanes = page.locator('#events .chart');
    await select(page, 'Timeline');
    await lanes.scrollIntoViewIfNeeded();
    await drawn(page);
    const { width, height } = await lanes.boundingBox();
    const at = (ms) => ({
      position: { x: 76 + ((width - 90) * (ms - 2001)) / 2.5, y: height / 2 - 40 },
    });
    await lanes.click(at(2002));
    assert.equal(await page.textContent(`${current}.event-message code`), markup);
    assert.match(await page.innerText('.tooltip'), /^n1 → n5\s+error: <img/);
    assert.equal(await page.locator('.event-message').count(), 1);
    await select(page, 'Events');
    await page.getByRole('checkbox', { name: 'routine' }).press('Space');
    await select(page, 'Timeline');
    await lanes.click(at(2003));
    assert.equal(await page.textContent(`${current} code`), 'heartbeat');
    assert.equal(await page.locator('img').count(), 0);
  });

  it('zooms by keyboard, and fits a phone', async () => {
    const page = await open(report(), { viewport: { width: 400, height: 800 } });
    await select(page, 'Timeline');
    await drawn(page);
    const before = await page.innerText('.range');
    await page.locator('#events .chart').press('+');
    await drawn(page);
    assert.notEqual(await page.innerText('.range'), before);
    assert.ok((await page.evaluate('document.documentElement.scrollWidth')) <= 400);
  });

  it('reaches the rows beyond those in the document', async () => {
    const page = await open(report());
    const time = async () => Number.parseFloat(await page.innerText(current));
    const before = await time();
    await page.getByRole('button', { name: 'Later events' }).press('Enter');
    assert.ok((await time()) > before);
  });
});
