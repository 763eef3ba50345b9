/**
 * Measures the HTML report of a long run: the time of `dissent analyze`, the file size, and the
 * browser's load time until the page is drawn, and the time to move its cursor.
 *
 *     npm run bench -- report [operations ...]
 *
 * Each run has two log lines per operation, up to 200 000, and fails on the last of them, so that
 * the page holds them all.
 *
 * Chromium is `CHROMIUM`, or /usr/bin/chromium.
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { writeRecordedRun } from './analyze/recorded-run.ts';

const wanted = process.argv.slice(2).map(Number);
const sizes = wanted.length > 0 ? wanted : [10_000, 100_000, 1_000_000];
const dissent = fileURLToPath(new URL('../bin/dissent.js', import.meta.url));

/** The number of page loads, whose median is reported. */
const openings = 5;

const logLinesMax = 200_000;

/** Lines in the style of etcd, spread over five nodes and the run's 200 operations per second. */
function writeLogs(folder: string, operations: number): void {
  const perNode = Math.min(2 * operations, logLinesMax) / 5;
  for (const node of ['n1', 'n2', 'n3', 'n4', 'n5']) {
    const lines = Array.from({ length: perNode }, (_, i) => {
      const ts = new Date((i / perNode) * operations * 5).toISOString();
      const id = (Math.imul(i, 2_654_435_761) >>> 0).toString(16);
      return `{"level":"info","ts":"${ts}","caller":"etcdserver/server.go:${i % 900}","msg":"applied entry","index":${i},"request":"${id}"}\n`;
    });
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    writeFileSync(join(folder, 'nodes', node, 'log'), lines.join(''));
  }
  appendFileSync(join(folder, 'nodes', 'n1', 'log'), 'panic: the end\n');
}

/** Throws unless the verdict is a violation. Seconds. */
function analyze(folder: string): number {
  const startMs = performance.now();
  const { status } = spawnSync(
    process.execPath,
    [dissent, 'analyze', folder, '--check-timeout', '600000'],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  );
  if (status !== 1) throw new Error(`dissent analyze ended with ${String(status)}`);
  return (performance.now() - startMs) / 1000;
}

interface Opened {
  /** From navigation until everything is drawn. */
  readonly seconds: number;
  /** The page thread's CPU time, which is independent of other load. */
  readonly cpuSeconds: number;
  /** The same for one step of the cursor, with its drawing. */
  readonly stepMs: number;
}

const steps = 10;
const nextFrame = 'new Promise((done) => requestAnimationFrame(() => setTimeout(done)))';

async function open(browser: Browser, file: string): Promise<Opened> {
  const page = await browser.newPage({ viewport: { width: 1400, height: 1000 } });
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const cpu = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN;
  };
  try {
    const startMs = performance.now();
    await page.goto(pathToFileURL(file).href, { waitUntil: 'commit' });
    await page.waitForSelector('html[data-ready]');
    // Wait until the frame that draws the charts has finished.
    await page.evaluate(nextFrame);
    const seconds = (performance.now() - startMs) / 1000;
    const cpuSeconds = await cpu();
    for (let i = 0; i < steps; i += 1) {
      await page.keyboard.press('ArrowLeft');
      await page.evaluate(nextFrame);
    }
    return { seconds, cpuSeconds, stepMs: (1000 * ((await cpu()) - cpuSeconds)) / steps };
  } finally {
    await page.close();
  }
}

const browser = await chromium.launch({
  executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
try {
  console.log('operations   analyze      page   opened in      CPU   cursor');
  for (const operations of sizes) {
    const folder = mkdtempSync(join(tmpdir(), 'dissent-bench-'));
    try {
      writeRecordedRun(folder, operations);
      writeLogs(folder, operations);
      const seconds = analyze(folder);
      const report = join(folder, 'report.html');
      const times: Opened[] = [];
      for (let i = 0; i < openings; i += 1) times.push(await open(browser, report));
      const median = (of: (one: Opened) => number, unit = 's'): string =>
        `${
          times
            .map(of)
            .toSorted((a, b) => a - b)
            [Math.floor(openings / 2)]?.toFixed(unit === 's' ? 2 : 0) ?? '?'
        } ${unit}`;
      const cells = [
        operations.toLocaleString('en').padStart(10),
        `${seconds.toFixed(1)} s`.padStart(8),
        `${(statSync(report).size / 1e6).toFixed(2)} MB`.padStart(8),
        median((one) => one.seconds).padStart(10),
        median((one) => one.cpuSeconds).padStart(7),
        median((one) => one.stepMs, 'ms').padStart(7),
      ];
      console.log(cells.join('  '));
    } finally {
      rmSync(folder, { recursive: true });
    }
  }
} finally {
  await browser.close();
}
