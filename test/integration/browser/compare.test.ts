import assert from 'node:assert/strict';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { faults } from '#nemesis/index';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { type Episode, wholeRun } from '#packages/core/metrics/episodes';
import { compareSummary } from '#reports/compare/console';
import { renderCompareHtml } from '#reports/compare/html';
import { headlines } from '#reports/compare/text';
import type { CompareReportData } from '#reports/compare/types';
import { roleInWords, titled } from '#reports/kit/fault-sentence';
import { drawn, pagesInBrowser } from '../../reports/support/browser.ts';
import { syntheticCompare } from '../../reports/support/synthetic-compare.ts';

const attack = '</script></template><img src=x onerror="window.hacked=1">\u001b[2J\u2028\u202e';

let cached: CompareReportData | undefined;

/** Cached, because it is slow to generate. */
function sample(): CompareReportData {
  cached ??= syntheticCompare();
  return cached;
}

/** One run per round, with its total downtime and its downtime after a leader kill. */
const runs = (lostMs: readonly number[], killedMs: readonly number[]): Episode[][] =>
  lostMs.map((lost, i) => [
    { fault: wholeRun, role: 'all', figures: { lostMs: lost }, atLeast: {} },
    { fault: 'kill', role: 'leader', figures: { lostMs: killedMs[i] ?? 0 }, atLeast: {} },
  ]);

function headlinesFor(raft: readonly Episode[][], paxos: readonly Episode[][]): readonly string[] {
  const table = compareEpisodes(
    raft.map((episodes, i) => ({ raft: episodes, paxos: paxos[i] ?? [] })),
  );
  return headlines({
    systems: ['raft', 'paxos'],
    rounds: raft.length,
    time: 20,
    table: titled(table),
  });
}

const about = (value: number): number[] => [0, 10, 20, 10, 0].map((more) => value + more);

describe('reports: comparison headlines', () => {
  it('state the difference in downtime with its confidence interval, overall and then per fault', () => {
    const [answer, killed] = headlinesFor(
      runs(about(1000), about(300)),
      runs(about(2000), about(300).toReversed()),
    );
    assert.match(
      answer ?? '',
      /^paxos had 1 s more downtime than raft \(\d+ ms to 1(\.\d+)? s\): 2\.01 s against 1\.01 s per 20 s run\.$/,
    );
    assert.match(
      killed ?? '',
      /^Downtime when the leader is killed: not significant \(margin \d+ ms\)\.$/,
    );
  });

  it('state the margin when the difference is not significant', () => {
    const [answer] = headlinesFor(runs(about(1000), about(3)), runs(about(1010), about(3)));
    assert.match(answer ?? '', /^No significant difference in downtime: .* \(margin \d+ ms\)\.$/);
  });

  it('skip the significance test with too few rounds, and state how many it needs', () => {
    const [answer] = headlinesFor(runs([1000], [300]), runs([9000], [300]));
    assert.match(
      answer ?? '',
      /^Downtime: raft 1 s, paxos 9 s per 20 s run\. A significance test needs 3 rounds\.$/,
    );
  });

  it('describe every target role, and pass unknown ones through', () => {
    const words = {
      'pause n2,n3': 'n2 and n3 are paused',
      'clock all': 'the clocks of all nodes are skewed',
      'kill all in turn': 'all nodes are killed, one at a time',
      'partition leader': 'the network is partitioned around the leader',
      'partition minority with the leader cut off': 'a minority with the leader is isolated',
      'gone leader': 'gone on the leader',
    };
    for (const [of, expected] of Object.entries(words)) {
      const [fault = '', ...role] = of.split(' ');
      assert.equal(roleInWords({ fault, role: role.join(' ') }), expected);
    }
    assert.equal(roleInWords({ fault: wholeRun, role: 'all' }), 'the whole run');
  });

  it('describe every fault and its target as a clause', () => {
    for (const { kind, worlds } of faults.values()) {
      if (worlds?.length === 0) continue;
      for (const role of ['leader', 'followers', 'majority with the leader']) {
        const words = roleInWords({ fault: kind, role });
        assert.match(
          words,
          / (is|are|runs?|takes?|have|changes|loses?|fails?|goe?s?|served) | lies?$/,
          words,
        );
        assert.doesNotMatch(words, new RegExp(`^${kind}\\b`), words);
      }
    }
  });

  it('contain no control characters in terminal output', () => {
    const data = sample();
    const text = compareSummary({
      ...data,
      rounds: 3,
      report: attack,
      notValid: Array.from({ length: 6 }, (_, i) => `round ${i}, raft: ${attack}`),
      systems: [...data.systems, attack],
    });
    assert.doesNotMatch(text, /[^\P{Cc}\n]|\p{Cf}|NaN|undefined|Infinity/u);
    assert.match(text, /A follower is killed +raft #1 +\d/);
    assert.match(text, /· round 1, raft.*\n {2}· and 4 more\n/);
  });
});

/** A comparison with an injection payload in every untrusted string. */
function hostile(): CompareReportData {
  const data = sample();
  const systems = [attack, `2${attack}`];
  const renamed = <Value>(record: Readonly<Record<string, Value>>): Record<string, Value> =>
    Object.fromEntries(
      data.systems.flatMap((name, i) =>
        record[name] === undefined ? [] : [[systems[i] ?? '', record[name]]],
      ),
    );
  return {
    ...data,
    systems,
    workload: attack,
    claim: attack,
    network: attack,
    verdicts: { [attack]: [attack] },
    timeline: { ...data.timeline, systems: renamed(data.timeline.systems) },
    nodes: [attack],
    command: attack,
    startedAt: attack,
    nemesis: [attack],
    headlines: [attack, attack],
    warnings: [attack],
    firings: data.firings.map((one) => ({ ...one, fault: attack, role: attack, title: attack })),
    controls: { [attack]: attack },
    differences: Object.fromEntries(systems.map((name) => [name, { [`x${attack}`]: attack }])),
    table: data.table.map((row) => ({
      ...row,
      title: attack,
      fault: row.fault === wholeRun ? wholeRun : attack,
      role: attack,
      values: renamed(row.values),
      missing: renamed(row.missing),
      verdict:
        row.verdict.kind === 'larger-than-noise'
          ? { ...row.verdict, better: attack, worse: attack, sentence: attack }
          : { ...row.verdict, sentence: attack },
    })),
    rounds: data.rounds.map((round) => ({
      ...round,
      runs: round.runs.map((run, i) => ({
        ...run,
        system: systems[i] ?? '',
        valid: false,
        exitCode: 1,
        reasons: [attack],
        report: 'javascript:alert(1)/../../etc/passwd',
        faults: run.faults.map((fault) => ({ ...fault, kind: attack, target: attack })),
        leaderships: run.leaderships.map((one) => ({ ...one, node: attack })),
      })),
    })),
  };
}

describe('reports: comparison HTML', () => {
  it('is self-contained, and escapes untrusted strings', () => {
    for (const data of [sample(), hostile()]) {
      const html = renderCompareHtml(data);
      assert.match(html, /default-src 'none'; script-src 'sha256-[^']+'; style-src 'sha256-[^']+'/);
      assert.equal(html.match(/<script/g)?.length, 1);
      assert.equal(html.match(/<\/script>/g)?.length, 1);
      assert.doesNotMatch(html, /<img|onerror="|[^\P{Cc}\n\t]|\p{Cf}/u);
    }
    const outside = renderCompareHtml(sample()).replace(/<script>[\s\S]*<\/script>/, '');
    assert.doesNotMatch(outside, /\b(src|href)=|url\((?!"?#)|@import|https?:/);
  });
});

describe('reports: comparison report in a browser', () => {
  const { complaints, open: openPage } = pagesInBrowser();

  async function open(data: CompareReportData, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await openPage(renderCompareHtml(data), options);
    await page.locator('.chart canvas').nth(3).waitFor({ state: 'attached' });
    return page;
  }

  const openAll = (page: Page): Promise<unknown> =>
    page.evaluate("for (const one of document.querySelectorAll('details')) one.open = true");

  it('fits the headline, charts on shared axes and a row per fault on one screen', async () => {
    const data = sample();
    const page = await open(data, { viewport: { width: 1280, height: 900 } });
    const answer = await page.locator('.finding').first().innerText();
    assert.equal(answer.replaceAll('\u00a0', ' '), data.headlines[0]);
    assert.match(
      await page.locator('h1').innerText(),
      /^raft and paxos: linearizable in all 10 runs/,
    );
    assert.match(await page.locator('header').innerText(), /Toxiproxy server: embedded/);
    assert.match(
      await page.locator('#over-time').innerText(),
      /Throughput[\s\S]*p50 latency[\s\S]*p99 latency/,
    );
    assert.match(await page.locator('#cost').innerText(), /messages[\s\S]*bytes[\s\S]*fsyncs/);
    const main = page.locator('#main-figures');
    // The charts are below the table.
    const box = await page.locator('#over-time').boundingBox();
    assert.ok(box !== null && box.y + box.height <= 900, JSON.stringify(box));
    const rows = data.table.filter(({ isMain }) => isMain === true);
    assert.equal(await main.locator('tbody tr').count(), rows.length);
    assert.match(
      await main.innerText(),
      /The (leader is isolated|network is partitioned around the leader)[\s\S]*shorter with raft \(/,
    );
    assert.match(await main.innerText(), /\tavailability\t[\s\S]*\d %/);
    assert.equal(await page.locator('#figures').isVisible(), false);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('shows write downtime where it differs, without hiding a column', async () => {
    const data = sample();
    const values = Object.fromEntries(
      data.systems.map((name) => [name, { median: 0, min: 0, max: 0, n: 5, mean: 12_345 }]),
    );
    const table = data.table.map((row) =>
      row.metric === 'writeDowntimeMs' ? { ...row, values } : row,
    );
    const page = await open({ ...data, table }, { viewport: { width: 1280, height: 900 } });
    const main = page.locator('#main-figures .scroll');
    assert.match(await main.innerText(), /paxos: reads .*, writes 12\.3 s/);
    assert.equal(await main.evaluate((one) => one.scrollWidth - one.clientWidth), 0);
    await page.close();
  });

  it('links every run, and has a row and a plot per metric in collapsed sections', async () => {
    const data = sample();
    const page = await open(data);
    await openAll(page);
    const links = await page.locator('#runs a').all();
    assert.equal(links.length, 10);
    assert.equal(
      await links[0]?.getAttribute('href'),
      './runs/round-1-raft/2026-03-01/report.html',
    );
    assert.equal(await page.locator('#figures tbody tr').count(), data.table.length);
    const titles = await page.locator('#figures h3').allInnerTexts();
    assert.equal(titles[0], 'The whole run with and without faults');
    assert.match(titles[1] ?? '', / took effect 5 times in raft, 5 times in paxos$/);
    const clear = data.table.filter(({ verdict }) => verdict.kind === 'larger-than-noise').length;
    assert.ok(clear > 0);
    assert.equal(await page.locator('#figures tr.clear').count(), clear);
    assert.ok((await page.locator('#figures .spread').count()) >= data.table.length - 4);
    assert.doesNotMatch(await page.locator('main').innerText(), /NaN|undefined|Infinity|P50Ms/);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('shows the tooltip of a metric on focus, and hides it on Escape', async () => {
    const page = await open(sample());
    await openAll(page);
    const tooltip = page.locator('.tooltip');
    await page.locator('#figures .term').nth(2).focus();
    assert.match(
      await tooltip.innerText(),
      /longest outage[\s\S]*The longest interval in which requests were pending and none got a response/,
    );
    await page.keyboard.press('Escape');
    assert.equal(await tooltip.isVisible(), false);
    await page.locator('#figures .term').first().hover();
    assert.match(await tooltip.innerText(), /availability/);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('zooms all charts on a shared time axis, and renders rounds when they are expanded', async () => {
    const page = await open(sample());
    const charts = page.locator('.chart');
    assert.equal(await charts.count(), 4);
    await charts.first().focus();
    await page.keyboard.press('+');
    await page
      .locator('.range', { hasText: /^Showing 9 s/ })
      .first()
      .waitFor();
    await page.locator('summary', { hasText: 'Every round' }).press('Enter');
    await page.locator('details.round summary').nth(1).press('Enter');
    await page.locator('.chart canvas').nth(19).waitFor();
    // A new canvas is sized in a later frame. The test times out if that never happens.
    const wide = (): Promise<number> =>
      page.evaluate<number>(
        "[...document.querySelectorAll('.chart canvas')].filter((one) => one.width > 300).length",
      );
    while ((await wide()) < 20) await drawn(page);
    assert.equal(await wide(), 20);
    assert.deepEqual(complaints, []);
    await page.close();
  });

  it('does not claim identical faults for stored runs with different schedules', async () => {
    const page = await open({ ...sample(), isSameSchedule: false });
    await openAll(page);
    const text = await page.locator('main').innerText();
    assert.match(text, /stored runs with different fault schedules/);
    assert.doesNotMatch(text, /same faults for every system|seeds of each round/);
    assert.match(text, /The faults were not: see the report of each run/);
    await page.close();
  });

  it('leads with a warning when a run is invalid', async () => {
    const data = sample();
    const rounds = data.rounds.map((round) => ({
      ...round,
      runs: round.runs.map((run) =>
        run.system === 'paxos' && round.round === 2
          ? { ...run, valid: false, exitCode: 1, reasons: ['a stale read'] }
          : run,
      ),
    }));
    const page = await open({ ...data, rounds, valid: false });
    assert.match(
      await page.locator('.verdict.violation .alarm').innerText(),
      /1 of 10 runs are not/,
    );
    assert.match(await page.locator('#runs').innerText(), /violation report\s+a stale read/);
    await page.close();
  });

  it('follows the preferred colour scheme, and fits narrow and wide windows', async () => {
    for (const [colorScheme, width, color] of [
      ['light', 390, 'rgb(247, 247, 245)'],
      ['light', 900, 'rgb(247, 247, 245)'],
      ['dark', 1600, 'rgb(20, 23, 26)'],
    ] as const) {
      const page = await open(sample(), {
        colorScheme,
        viewport: { width, height: 900 },
      });
      assert.equal(
        await page.evaluate<string>('getComputedStyle(document.body).backgroundColor'),
        color,
      );
      const overflow = await page.evaluate<number>(
        // On a phone, the full metric tables have their own horizontal scrollbars.
        `Math.max(...[document.documentElement, ...document.querySelectorAll('${width < 800 ? '#main-figures ' : ''}.scroll')].map((e) => e.scrollWidth - e.clientWidth))`,
      );
      assert.ok(overflow <= 0, `${overflow} px too wide at ${width}`);
      await page.close();
    }
    assert.deepEqual(complaints, []);
  });

  it('shows hostile strings as text, runs none of them, and links nowhere else', async () => {
    const page = await open(hostile());
    await openAll(page);
    const found = await page.evaluate(`({
      images: document.querySelectorAll('img').length,
      scripts: document.querySelectorAll('script').length,
      hacked: 'hacked' in window,
      shown: document.body.innerText.includes('<img src=x onerror='),
      links: [...document.querySelectorAll('a')].every((a) => a.href.startsWith('file://') && a.href.includes('/dissent-page-')),
    })`);
    assert.deepEqual(found, { images: 0, scripts: 1, hacked: false, shown: true, links: true });
    assert.deepEqual(complaints, []);
    await page.close();
  });
});
