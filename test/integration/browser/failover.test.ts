import assert from 'node:assert/strict';
import { distributionOf, figuresOf } from '#packages/core/metrics/distribution';
import { failoverMarkdown, failoverSummary } from '#reports/failover/files';
import { renderFailoverHtml } from '#reports/failover/html';
import type { FailoverResult } from '#reports/failover/types';
import { linesIn, pagesInBrowser } from '../../reports/support/browser.ts';

const attack = '</script></template><img src=x onerror="window.hacked=1">';

const times = (count: number, open: number, ms: number) =>
  figuresOf(
    distributionOf(
      Array.from({ length: count }, (_, i) => ({ ms: i < open ? null : ms + i, heldMs: 10_000 })),
    ),
  );

const row = (system: string, way: string, open = 0) => ({
  system,
  way,
  events: 40,
  missed: 0,
  outage: times(40, open, 300),
  oldRate: times(40, open, 320),
  errors: 10,
  unknown: 0,
  longestWaitMs: 1000,
});

const result: FailoverResult = {
  valid: 'unknown',
  systems: ['raft', attack],
  world: 'real',
  times: 40,
  nodes: 5,
  rate: 200,
  seed: 1,
  startedAt: '2026-01-31T12:00:00.000Z',
  command: 'npx dissent failover raft',
  ways: { kill: 'the leader is killed', pause: 'the leader is paused' },
  rows: [row('raft', 'kill'), row(attack, 'kill', 40), row('raft', 'pause', 30)],
  impossible: [{ system: attack, way: 'pause', why: attack }],
  budget: [],
  warnings: [attack],
  report: 'store/report.html',
};

describe('reports: failover', () => {
  const { complaints, open } = pagesInBrowser();

  it('shows failover times, and a lower bound where there was no recovery', () => {
    const text = failoverSummary(result);
    assert.match(text, /kill +raft +40 +319 ms \(314–325 ms\) +335 ms \(332–339 ms\) +– +339 ms/);
    assert.match(text, /pause +raft +40 +over 10 s/);
    assert.doesNotMatch(failoverMarkdown(result), /<img/);
  });

  it('renders in wide and narrow windows, and escapes untrusted strings', async () => {
    for (const width of [1400, 390]) {
      const page = await open(renderFailoverHtml(result), { viewport: { width, height: 900 } });
      assert.equal(await page.locator('figure').count(), 2);
      const titles = await page.locator('h2, caption:visible').allInnerTexts();
      assert.deepEqual(titles, [...new Set(titles)], 'no title is repeated');
      assert.deepEqual(await linesIn(page, 0), ['system-0', 'system-1']);
      assert.deepEqual(await linesIn(page, 1), ['system-0'], 'the other was not measured');
      const isWider = await page.evaluate('document.documentElement.scrollWidth > innerWidth');
      assert.equal(isWider, false);
      assert.equal(await page.locator('img').count(), 0);
      assert.equal(await page.evaluate('window.hacked'), undefined);
      assert.doesNotMatch(await page.locator('main').innerHTML(), /NaN|undefined|Infinity/);
      await page.close();
    }
    assert.deepEqual(complaints, []);
  });
});
