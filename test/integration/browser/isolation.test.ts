/** The report of `dissent isolation`. */

import assert from 'node:assert/strict';
import { renderIsolation } from '#reports/isolation/html';
import { pagesInBrowser } from '../../reports/support/browser.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

const witness = {
  explanation: 'T1 comes before T2.',
  transactions: [
    {
      name: 'T1',
      operation: 0,
      outcome: 'aborted',
      error: hostile,
      statements: [{ text: 'SELECT v FROM t WHERE k = $1', values: ['x'] }],
    },
  ],
};

const level = {
  level: 'serializable',
  guarantee: ['serializable'],
  valid: false,
  reasons: [hostile],
  committed: 12,
  cells: {
    G0: { status: 'not observed', transactions: 12 },
    'G2-item': { status: 'observed', isViolation: true, witness },
  },
  report: '../run/report.html',
};

describe('reports: the isolation table, in a browser', () => {
  const { complaints, open } = pagesInBrowser();

  it('links an observed cell to its SQL, and shows errors of the server as text', async () => {
    const table = { system: 'postgres', systemOptions: {}, seed: 1, levels: [level] };
    const page = await open(renderIsolation(table));
    assert.match(await page.locator('h1').innerText(), /guarantee of serializable was violated/);
    assert.match(await page.locator('#table').innerText(), /not observed in 12 transactions/);
    await page.getByRole('link', { name: 'VIOLATION' }).click();
    const text = await page.locator(':target').innerText();
    assert.match(text, /SELECT v FROM t WHERE k = 'x';/);
    assert.ok(text.includes(hostile));
    assert.equal(await page.locator('img').count(), 0);
    assert.deepEqual(complaints, []);
  });
});
