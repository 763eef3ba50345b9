import assert from 'node:assert/strict';
import type { CheckResult } from '#checkers/checker';
import type { Operation } from '#packages/core/history/operation';
import { type CheckedHistory, renderHistoryHtml } from '#reports/run/history-html';
import { pagesInBrowser } from '../../reports/support/browser.ts';

const attack = '</script></template><img src=x onerror="window.hacked=1">\u001b[2J';

/**
 * A read of a value that was never written, with an injection payload in every string. `step` is
 * the time between events in ns; 1 means no timestamps.
 */
function checked(step: number, result: Partial<CheckResult> = {}): CheckedHistory {
  const op = (index: number, fields: Omit<Operation, 'index' | 'time'>): Operation => ({
    index,
    time: index * step,
    ...fields,
  });
  const history = [
    op(0, { type: 'invoke', process: 0, f: 'add', key: attack, value: attack }),
    op(1, { type: 'ok', process: 0, f: 'add', key: attack, value: attack }),
    op(2, { type: 'invoke', process: 1, f: 'read', key: attack, value: null }),
    op(3, { type: 'ok', process: 1, f: 'read', key: attack, value: [7] }),
  ];
  const anomaly = { name: 'unexpected', explanation: attack, operations: history.slice(2) };
  const found = { valid: false, reason: '1 unexpected', anomalies: [anomaly] } as const;
  return { title: `x${attack}`, model: 'set-full', history, result: { ...found, ...result } };
}

describe('reports: report of a checked history in a browser', () => {
  const pages = pagesInBrowser();

  it('names and draws the anomaly, shows the timeline, and escapes strings from the history', async () => {
    const page = await pages.open(renderHistoryHtml(checked(1e6)));
    const heading = await page.locator('h1').innerText();
    assert.match(heading, /^Violation:\s+unexpected element \(set-full checker\)$/);
    assert.match(
      await page.locator('.cause').innerText(),
      /Also\s+1 unexpected\s+1 anomaly found: unexpected/,
    );
    assert.equal(await page.locator('#anomalies .intervals').count(), 1);
    assert.equal(await page.locator('#timeline .chart').count(), 4);
    assert.match(await page.locator('#checkers').innerText(), /set-full\s+violation/);
    assert.doesNotMatch(
      await page.locator('main').innerText(),
      /undefined|NaN|Infinity|real processes/,
    );
    assert.equal(await page.locator('img').count(), 0);
    assert.equal(await page.evaluate('window.hacked'), undefined);
    assert.deepEqual(pages.complaints, []);
    await page.close();
  });

  it('omits time axes for a history without timestamps', async () => {
    const page = await pages.open(renderHistoryHtml(checked(1)));
    assert.equal(await page.locator('#timeline').count(), 0);
    assert.equal(await page.locator('#anomalies .intervals').count(), 1);
    for (const tick of await page.locator('.intervals .ticklabel').all()) {
      assert.equal(await tick.isVisible(), false);
    }
    assert.deepEqual(pages.complaints, []);
    await page.close();
  });

  it('draws a dependency cycle that fits phone and desktop widths', async () => {
    const names = ['T1', 'T2', 'T3'];
    const cycle = {
      transactions: names.map((name, operation) => ({ name, operation, text: attack })),
      dependencies: names.map((_, from) => {
        return { from, to: (from + 1) % 3, kind: 'rw', label: attack } as const;
      }),
    };
    const { history, result, ...rest } = checked(1e6);
    const [anomaly] = result.anomalies ?? [];
    assert.ok(anomaly !== undefined);
    const found = { ...result, anomalies: [{ ...anomaly, cycle }] };
    for (const width of [390, 1400]) {
      const page = await pages.open(renderHistoryHtml({ ...rest, history, result: found }), {
        viewport: { width, height: 900 },
      });
      const ring = page.locator('.cycle');
      assert.equal(await ring.locator('rect').count(), 3);
      assert.equal(await ring.locator('.head').count(), 3);
      const [drawn, room] = [await ring.boundingBox(), await ring.locator('..').boundingBox()];
      assert.ok(drawn !== null && room !== null && drawn.width <= room.width, `${width}`);
      await page.close();
    }
    assert.deepEqual(pages.complaints, []);
  });

  it('reports an unknown result as inconclusive', async () => {
    const result = { valid: 'unknown', reason: 'out of time', anomalies: [] } as const;
    const page = await pages.open(renderHistoryHtml(checked(1e6, result)));
    assert.match(
      await page.locator('h1').innerText(),
      /^Inconclusive:\s+no anomaly was found in 2 operations, but the history could not be fully checked/,
    );
    assert.match(await page.locator('.cause').innerText(), /out of time/);
    assert.equal(await page.locator('#anomalies').count(), 0);
    await page.close();
  });
});
