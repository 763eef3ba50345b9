/** The time cursor of a failure's report, in a real browser. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderHtml } from '#reports/kit/html';
import { readReport } from '#src/run/analyze/render';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { dissentInProcess } from '#test/support/command';
import { useWarmWorker } from '#test/support/warm-worker';
import {
  assertFits,
  drawn,
  laptop,
  pagesInBrowser,
  printed,
} from '../../reports/support/browser.ts';

const markup = '</script><img src=x onerror=console.log(1)>';

/** A Raft that never syncs, and whose followers ask again for the entry that they rejected. */
async function stalledRun(home: string) {
  cpSync('test/fixtures/verdicts', home, { recursive: true });
  const source = readFileSync(join(home, 'raft.mjs'), 'utf8')
    .replace('hint: commit', 'hint: Math.min(prev, last())')
    .replace('flush: true', 'flush: false');
  writeFileSync(join(home, 'raft.mjs'), source);
  const request = {
    system: await loadSystemFile(join(home, 'raft.yaml')),
    systemOptions: { edits: 'no-op' },
    world: 'sim',
    time: 3,
    clients: 9,
    rate: 40,
    schedule: [
      { at: 500, for: 1500, fault: { kind: 'partition' }, target: 'leader' },
      { at: 1900, for: 900, fault: { kind: 'kill' }, target: 'leader' },
    ],
  };
  return runTest(buildSpec(request, 1), { store: join(home, 'store') });
}

function stateIn(wal: string) {
  let [term, log] = [0, []];
  for (const change of wal.split('\n').flatMap((line) => (line ? JSON.parse(line) : []))) {
    if (change.entries) log = [...log.slice(0, change.after), ...change.entries];
    else term = change.term;
  }
  return { term, log, writes: wal.trim().split(/\n+/).length };
}

/** The cells of each row, by its heading. An abridged cell has its whole text in its title. */
const rowsOf = async (page, table: string): Promise<Record<string, string[]>> =>
  Object.fromEntries(
    await page.evaluate(`[...document.querySelectorAll('${table} tbody tr')].map(({ cells }) =>
      [cells[0].textContent, [...cells].slice(1).map(({ title, firstChild: shown }) =>
        shown?.textContent.includes('…') ? title.split('\\n')[0] : shown?.textContent)])`),
  );

describe('the report of a failure', () => {
  useWarmWorker();
  const { open, complaints } = pagesInBrowser();
  const viewport = { width: 1400, height: 900 };
  let [home, folder, page] = ['', '', undefined];
  before(async () => {
    home = mkdtempSync(join(tmpdir(), 'dissent-failure-'));
    ({ folder } = await stalledRun(home));
    page = await open(readFileSync(join(folder, 'report.html'), 'utf8'), { viewport });
    await drawn(page);
  });
  after(() => home && rmSync(home, { recursive: true }));
  afterEach(() => assert.deepEqual(complaints, []));

  const cursorMs = async () => Number(await page.getByRole('slider').getAttribute('aria-valuenow'));

  it('explains a stall on its first screen, without figures that deny it', async () => {
    assert.match(
      await page.innerText('#evidence'),
      /n\d rejected n\d \d+ times since .*, last with “HTTP 200 term=\d+ success=false .* after “POST \/append/,
    );
    assert.match(await page.innerText('.rejection'), /at index \d+, term \d+, \d+ times in a row/);
    for (const part of ['h1', 'tr.conflict', '.seq > [aria-current]']) {
      const { y, height } = await page.locator(part).boundingBox();
      assert.ok(y >= 0 && y + height <= viewport.height, `${part} is at ${y}`);
    }
    assert.doesNotMatch(await page.innerText('main'), /guarantee|trace hash/i);
    assert.doesNotMatch(await page.textContent('.figures'), /available|longest outage/);
  });

  it('hides no fault behind another that overlaps it', async () => {
    const bars = page.locator('.scrub-fault');
    const [partition, kill] = [await bars.nth(0).boundingBox(), await bars.nth(1).boundingBox()];
    assert.ok(kill.x < partition.x + partition.width);
    assert.ok(kill.y >= partition.y + partition.height);
  });

  it('shows the terms, logs and unsynced writes that a dump has at the cursor', async () => {
    await page.evaluate('location.hash = "at=1850"');
    await drawn(page);
    const dump = join(home, 'dump');
    const words = ['replay', folder, '--dump', dump, '--at', '1850'];
    await dissentInProcess(words);
    const nodes = ['n1', 'n2', 'n3'].map((node) =>
      stateIn(readFileSync(join(dump, node, 'data/wal'), 'utf8')),
    );
    // In the page, because each of Playwright's clicks scrolls and waits for several frames.
    await page.waitForFunction(
      () => {
        const gap = document.querySelector('.skipped button');
        gap?.click();
        return gap === null;
      },
      undefined,
      { timeout: 0 },
    );
    const [status, logs] = [await rowsOf(page, '#status'), await rowsOf(page, '#logs')];
    const unsynced = await page.locator('#unsynced code').allTextContents();
    for (const [at, { term, log, writes }] of nodes.entries()) {
      assert.equal(status['term'][at], String(term));
      assert.match(unsynced[at], new RegExp(`^wal: ${writes} writes`));
      const shown = Object.values(logs)
        .flatMap((cells) => cells[at]?.replace(/✓|"/g, '') || [])
        .map((text) => text.split(' ').sort());
      const stored = log.map(({ term: own, command }) => {
        const fields = Object.entries(command ?? {}).map((field) => field.join('='));
        return [`t${String(own)}`, ...(command ? fields : ['null'])].sort();
      });
      assert.deepEqual(shown, stored.slice(0, shown.length));
      // A leader has not sent its last entries yet, least of all an isolated one.
      if (status['role'][at] !== 'leader') assert.equal(shown.length, stored.length);
    }
    const differing = nodes[0].log.findIndex(({ term }, i) =>
      nodes.some(({ log }) => log[i].term !== term),
    );
    assert.equal(await page.innerText('tr.conflict th'), String(differing + 1));
  });

  it('moves by pointer and by keys, and keeps its position in the link', async () => {
    await page.locator('.scrub-down').first().click({ force: true });
    assert.match(await page.innerText('#status'), /down for .*was leader/s);
    const clickedMs = await cursorMs();
    await page.keyboard.press('[');
    assert.ok((await cursorMs()) < clickedMs);
    assert.ok((await page.locator('.steps [aria-current]').count()) > 0);
    await page.locator('.step-liveness', { hasText: 'rejected' }).click();
    for (const part of ['#in-flight', '.seq > [aria-current]', '.event[aria-current]'])
      assert.match(await page.textContent(part), /success=false/);
    const citedMs = await cursorMs();
    await page.keyboard.press('ArrowLeft');
    assert.ok((await cursorMs()) < citedMs);
    await page.keyboard.press('ArrowRight');
    assert.equal(await cursorMs(), citedMs);
    await page.getByRole('tab', { name: 'Events' }).click();
    await page.getByRole('searchbox').press('ArrowLeft');
    await page.waitForURL(/tab=events/);
    const state = await page.innerText('#status');
    await page.reload();
    assert.equal(await cursorMs(), citedMs);
    assert.equal(await page.innerText('#status'), state);
    assert.ok(await page.locator('.event[aria-current]').isVisible());
  });

  it('shows the faults and messages that the end of a run cuts off', async () => {
    const data = await readReport(folder);
    const { endMs } = data.results.faults[0];
    const list = [
      { timeMs: endMs - 1, node: 'n1', kind: 'message', to: 'n2', text: 'last vote' },
      { timeMs: endMs, node: 'n1', kind: 'log', text: 'violation' },
    ] as const;
    const events = { ...data.events, list };
    const last = await open(renderHtml({ ...data, events }), { viewport });
    await last.evaluate(`location.hash = "at=${endMs}"`);
    await drawn(last);
    assert.match(await last.innerText('#in-flight'), /last vote/);
    assert.match(await last.innerText('#status'), /isolated|cut off|partition/);
  });

  it('opens the overview of a long run on its evidence', async () => {
    const long = await open(renderHtml({ ...(await readReport(folder)), durationMs: 9e5 }), {
      viewport,
    });
    const endMs = async () => Number(await long.getByRole('slider').getAttribute('aria-valuemax'));
    assert.ok((await endMs()) < 3e5);
    await long.evaluate('location.hash = "at=800000"');
    await drawn(long);
    assert.equal(await endMs(), 9e5);
    await long.click('.scrub-zoom');
    assert.ok((await endMs()) < 3e5);
  });

  it('has room for its messages on a low laptop, keeps a filter, and prints', async () => {
    const low = await open(readFileSync(join(folder, 'report.html'), 'utf8'), { viewport: laptop });
    await drawn(low);
    const { y, height } = await low.locator('.seq').boundingBox();
    assert.ok(Math.min(height, laptop.height - y) > 250, `${height} px at ${y}`);
    await low.getByRole('tab', { name: 'Events' }).click();
    const node = low.locator('.events').getByLabel('Node', { exact: true });
    await node.selectOption('n3');
    for (const key of '[[[[]]') await low.press('body', key);
    assert.equal(await node.inputValue(), 'n3');
    assert.match((await printed(low)).text, /Settings of the system/);
    await assertFits(low);
  });

  it('keeps every filter when a key or a tab moves the cursor', async () => {
    const own = await open(readFileSync(join(folder, 'report.html'), 'utf8'), { viewport });
    const tab = own.getByRole('tab', { name: 'Events' });
    const step = own.locator('.step-liveness', { hasText: 'rejected' });
    await step.click();
    await tab.click();
    const search = own.getByRole('searchbox');
    await search.fill('no such event');
    await own.getByRole('tab', { name: 'Metrics' }).click();
    await tab.click();
    assert.equal(await search.inputValue(), 'no such event');
    assert.match(await own.textContent('.stepper code'), /success=false/);
    await search.fill('');
    const kind = own.locator('.event-controls').getByLabel(/messages/);
    await kind.uncheck();
    for (const key of ['[', ']']) await tab.press(key);
    assert.match(await own.textContent('.stepper code'), /success=false/);
    assert.equal(await kind.isChecked(), false);
  });

  it('moves the cursor to a fault that it shows on the timeline', async () => {
    const own = await open(readFileSync(join(folder, 'report.html'), 'utf8'), { viewport });
    await own.getByRole('tab', { name: 'Metrics' }).click();
    await own.getByRole('button', { name: 'Show fault 1 in the charts' }).click();
    const atMs = Number(await own.getByRole('slider').getAttribute('aria-valuenow'));
    assert.equal(atMs, (await readReport(folder)).results.faults[0].startMs);
    assert.match(await own.innerText('#status'), /isolated|cut off|partition/);
  });

  it('keeps markup in every part of the state as text, and fits a phone', async () => {
    const data = await readReport(folder);
    const at = { timeMs: 0, node: 'n1' };
    const texts = { group: markup, term: markup, vote: markup, rejected: markup };
    const changes = [{ ...at, ...texts, entries: [{ index: 1, text: markup }] }];
    const list = [
      { ...at, kind: 'log', text: markup },
      { ...at, kind: 'message', to: 'n2', text: markup, endMs: 1e6 },
      { ...at, kind: 'disk', text: markup, change: { kind: 'write', path: markup, bytes: 1 } },
    ] as const;
    const frames = [{ name: markup, place: markup, origin: 'application' }];
    const groups = [{ kind: 'thread', count: 2, frames }];
    const threads = { timeMs: 0, nodes: [{ node: 'n1', groups, notes: [markup] }] };
    const events = { list, threads, isPartial: false, states: { changes, gaps: [markup] } };
    const phone = await open(renderHtml({ ...data, events }), {
      viewport: { width: 390, height: 800 },
    });
    const parts = '#status #logs #output #in-flight #unsynced .rejection .note select';
    for (const part of parts.split(' '))
      assert.ok((await phone.textContent(`#state ${part}`)).includes(markup), part);
    await phone.getByRole('tab', { name: 'Threads' }).click();
    assert.equal(await phone.innerText('#threads summary'), `2 threads at ${markup} (${markup})`);
    assert.equal(await phone.locator('img').count(), 0);
    assert.equal(await phone.evaluate('document.documentElement.scrollWidth'), 390);
  });
});
