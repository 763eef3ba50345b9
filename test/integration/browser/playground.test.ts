/**
 * The playground, opened from disk: it runs the real algorithms in the page and responds to user
 * input.
 */

import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { recordRepro } from '#src/batch/hunt/builtin/record-repro';
import { buildSpec } from '#src/run/spec/build-spec';
import { renderPlayground } from '#study/playground/html';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';

const html = (): string => renderPlayground({ title: 'Playground', endMs: 0, atMs: 0, cuts: [] });

describe('reports: the playground @nightly', () => {
  const { complaints, open } = pagesInBrowser();

  /** Loads the page with this URL fragment and waits until it is ready. */
  async function at(page: Page, hash: string): Promise<void> {
    await page.goto(`about:blank`);
    await page.goto(`${address}#${hash}`);
    await page.waitForSelector('html[data-ready="true"]');
  }
  let address = '';

  const leaders = (page: Page) => page.locator('.node.leader.up .name').allTextContents();

  it('elects a leader, replaces it when it is isolated, and restores that state from the URL', async () => {
    const page = await open(html());
    address = page.url().replace(/#.*/, '');
    await at(page, 'nodes=3&seed=1&at=1500');
    await page.waitForSelector('.node.leader.up');
    const [first = ''] = await leaders(page);
    for (const link of await page.locator('.link').all()) {
      const title = (await link.locator('title').textContent()) ?? '';
      if (title.includes(first)) await link.dispatchEvent('click');
    }
    await drawn(page);
    assert.equal(await page.locator('.link.cut').count(), 2);
    await page.waitForURL(/do=/);
    const acts = /do=([^&]+)/.exec(page.url())?.[1] ?? '';
    assert.match(acts, /^1500\.cut\.n\dn\d_1500\.cut\.n\dn\d$/);
    await at(page, `nodes=3&seed=1&at=5000&do=${acts}`);
    await page.locator('.node.leader.up .name').filter({ hasNotText: first }).waitFor();
    assert.deepEqual(complaints, []);
  });

  it('reads back a written value with every algorithm', async () => {
    const page = await open(html());
    address = page.url().replace(/#.*/, '');
    const names = await page.locator('label:has-text("algorithm") option').allInnerTexts();
    assert.ok(names.length >= 4, names.join());
    for (const name of names) {
      await at(page, `algorithm=${name}&nodes=3&at=2700&do=1500.write.n1_2500.read.n2`);
      await page.getByText('returns: x is 1').last().waitFor();
    }
    assert.deepEqual(complaints, []);
  });

  it('falls back to defaults for a malformed URL fragment', async () => {
    const page = await open(html());
    address = page.url().replace(/#.*/, '');
    await at(page, 'algorithm=<b>&nodes=99&seed=x&at=-5&do=1.cut.n1n1_x_9.kill.n77');
    assert.equal(await page.locator('.node').count(), 5);
    assert.deepEqual(complaints, []);
  });

  it('shows a run that a hunt found', async () => {
    const schedule = [
      { at: 500, for: 600, fault: { kind: 'partition' as const }, target: 'leader' as const },
    ];
    const spec = buildSpec(
      { system: 'raft', world: 'sim', nodes: 3, time: 1.5, rate: 20, schedule },
      3,
    );
    const failure = {
      by: 'checker',
      name: 'linearizable',
      explanation: '<i>a stale read</i>',
    } as const;
    const origin = { seed: 3, faults: 1, operations: 30, tried: 0 };
    const data = await recordRepro({
      kind: 'dissent-repro',
      spec,
      failure,
      operations: 30,
      origin,
      traceHash: '',
    });
    assert.equal(data.cuts.length, 2);
    const page = await open(renderPlayground(data));
    const title = 'This run no longer fails. It was kept for: <i>a stale read</i>';
    assert.equal(await page.locator('h1').innerText(), title);
    assert.equal(await page.locator('.deeds button').count(), 0);
    assert.ok(data.recording?.moments.some(({ words }) => words.includes('is isolated')));
    assert.deepEqual(complaints, []);
  });
});
