import assert from 'node:assert/strict';
import { renderSweepHtml } from '#reports/sweep/html';
import { sweepSummary, thresholdInWords } from '#reports/sweep/text';
import type { SweepResult } from '#reports/sweep/types';
import { pagesInBrowser } from '../../reports/support/browser.ts';

const result: SweepResult = {
  valid: true,
  system: 'raft',
  fault: 'slow-cpu',
  target: 'all',
  world: 'sim',
  unit: 'share',
  from: 0.9,
  to: 0.02,
  seed: 7,
  nodes: 5,
  rate: 200,
  command: 'npx dissent sweep raft --seed 7',
  points: [
    { amount: 0.5, at: 0.2, answered: 0.99, newLeaders: 0, isBeyond: false },
    { amount: 0.05, at: 0.8, answered: 0.1, newLeaders: 2, isBeyond: true },
  ],
  threshold: { value: 0.5, from: 0.4, to: 0.6 },
  amounts: { value: 0.13, from: 0.2, to: 0.09 },
  warnings: [],
  report: 'store/report.html',
};

describe('reports: sweep', () => {
  const { complaints, open } = pagesInBrowser();

  it('states the threshold in the direction of increasing severity', () => {
    assert.match(thresholdInWords(result), /tolerates slow-cpu on all nodes down to 13 %/);
    const beyond = { ...result, threshold: { value: 1, from: 0.9, to: 1.1 } };
    assert.match(thresholdInWords(beyond), /, even 2 %, the end of the range/);
  });

  it('shows every run once, and the command that repeats the sweep', async () => {
    const text = sweepSummary(result);
    assert.equal(text.match(/% throughput/g)?.length, 2);
    const again =
      /2 runs, simulated, 5 nodes, 200 requests per second, seed 7\.\s[\s\S]*sweep raft --seed 7/;
    assert.match(text, again);
    const page = await open(renderSweepHtml(result));
    const shown = await page.locator('main').innerText();
    assert.match(shown, again);
    assert.match(shown, /filled ones were not tolerated.*grey band/);
    assert.equal(await page.getByRole('img').getAttribute('aria-label'), thresholdInWords(result));
    const marks = page.locator('svg > g').last();
    const tolerated = await marks.locator('.chart-paper').boundingBox();
    const beyond = await marks.locator('[fill=currentColor]').boundingBox();
    assert.ok(beyond.x < tolerated.x && beyond.y > tolerated.y);
    assert.deepEqual(complaints, []);
  });
});
