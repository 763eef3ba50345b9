import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { closePages, patienceMs, sharedBrowser } from '#packages/porcupine-ts/test/support/browser';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { StoreIndex } from '#src/store/store-index';
import { StoreServer } from '#src/store/store-server';
import { writeRun } from '#test/store/support';

const attack = '</script></template><img src=x onerror="window.hacked=1">';

describe('reports: store index in a browser', () => {
  const complaints: string[] = [];
  let store = '';
  let browser: Browser | undefined;
  let server: StoreServer | undefined;

  before(async function () {
    browser = await sharedBrowser(this);
    store = mkdtempSync(join(tmpdir(), 'dissent-page-'));
    for (const system of ['raft', 'paxos']) {
      const test = {
        system,
        world: 'sim',
        time: 2,
        nodes: 3,
        rate: 30,
        nemesis: ['kill'],
      } as const;
      await runTest(buildSpec(test, 1), { store });
    }
    const startedAt = '2026-12-01T01:00:00.000Z';
    writeRun(store, { path: 'x/<b>', startedAt, system: attack, workload: attack });
    writeRun(store, { path: 'x/bad', startedAt, system: attack, rule: attack, exitCode: 1 });
    server = await StoreServer.start(new StoreIndex(store), { store: attack, port: 0 });
  });
  after(async () => {
    await closePages();
    await server?.close();
    if (store !== '') rmSync(store, { recursive: true });
  });

  async function open(address: string, width: number): Promise<Page> {
    assert.ok(browser !== undefined && server !== undefined);
    const page = await browser.newPage({ viewport: { width, height: 900 } });
    page.setDefaultTimeout(patienceMs);
    page.on('console', (message) => complaints.push(`console: ${message.text()}`));
    page.on('pageerror', (error) => complaints.push(`error: ${error.message}`));
    await page.goto(`${server.url}${address}`);
    await page.waitForSelector('html[data-ready=true]');
    return page;
  }

  it('searches and filters runs, opens their reports, and compares two', async () => {
    const page = await open('#kind=run&search=paxos', 1400);
    const lines = page.locator('#entries tbody tr');
    assert.equal(await lines.count(), 1);
    await page.getByRole('searchbox').fill('register kill');
    await page.getByRole('combobox', { name: 'verdict' }).selectOption('valid');
    assert.match(page.url(), /#kind=run/);
    assert.equal(await lines.count(), 2);
    const boxes = page.getByRole('checkbox');
    await boxes.nth(0).check();
    await boxes.nth(1).check();
    await page.waitForURL(/verdict=valid/);
    await page.getByRole('link', { name: 'Compare the two runs' }).click({ noWaitAfter: true });
    await page.waitForURL(/\/compared\//);
    await page.waitForSelector('html[data-ready=true]');
    assert.match(await page.title(), /raft vs paxos|paxos vs raft/);
    await page.goBack();
    await page.waitForSelector('html[data-ready=true]');
    await lines.first().getByRole('link').click();
    await page.waitForURL(/\/store\/.*report\.html/);
    await page.waitForSelector('html[data-ready=true]');
    assert.match(await page.locator('h1').innerText(), /^Linearizable: no anomalies/);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('shows hostile names as text, and fits narrow windows', async () => {
    const page = await open('', 390);
    assert.ok((await page.locator('#entries').innerText()).includes(attack));
    assert.ok((await page.locator('#findings').textContent())?.includes(attack));
    assert.equal(await page.locator('img').count(), 0);
    assert.equal(await page.evaluate('window.hacked'), undefined);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth > innerWidth'), false);
    assert.deepEqual(complaints, []);
    await page.close();
  });
});
