/** The report that compares reproduced experiments with their published results. */

import assert from 'node:assert/strict';
import { renderReproduced } from '#reports/reproduced/html';
import type { ReproducedExperiment } from '#reports/reproduced/types';
import { linesIn, pagesInBrowser } from '../../reports/support/browser.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

const experiment: ReproducedExperiment = {
  name: 'x',
  summary: `Is it so? ${hostile}`,
  source: 'A book',
  setup: 'The same',
  findings: [
    { what: 'mean', published: '1 ms', measured: '1 ms', holds: true, why: 'not shown' },
    { what: 'most', published: '5 ms', measured: '9 ms', holds: false, why: 'another disk' },
  ],
  figure: {
    kind: 'times',
    title: 'time without a leader',
    lines: [
      { name: 'short', values: [30, 10, 20] },
      { name: 'long', values: [400, 1000] },
    ],
  },
};

describe('reports: published measurements, in a browser', () => {
  const { complaints, open } = pagesInBrowser();

  it('shows published and measured results side by side, and explains differences', async () => {
    const page = await open(renderReproduced([experiment]));
    assert.match(await page.locator('h1').innerText(), /^1 of 2 published results/);
    const text = await page.locator('section').innerText();
    assert.match(text, /another disk/);
    assert.doesNotMatch(text, /not shown/);
    assert.ok(text.includes(hostile));
    assert.deepEqual(await linesIn(page), ['system-0', 'system-1']);
    const label = await page.getByRole('img').getAttribute('aria-label');
    assert.equal(
      label,
      'time without a leader. short: half within 20 ms; long: half within 400 ms',
    );
    assert.deepEqual(complaints, []);
  });

  it('draws rates over time', async () => {
    const figure = {
      kind: 'rates',
      title: 'Writes per second',
      fromMs: -1000,
      stepMs: 500,
      lines: [
        { name: 'one', values: [900, 900, 0, 900] },
        { name: 'other', values: [800, 800, 700, 800] },
      ],
    } as const;
    const page = await open(renderReproduced([{ ...experiment, figure }]));
    assert.deepEqual(await linesIn(page), ['system-0', 'system-1']);
    const label = await page.getByRole('img').getAttribute('aria-label');
    assert.equal(label, 'Writes per second. one: at least 0; other: at least 700');
    assert.deepEqual(complaints, []);
  });
});
