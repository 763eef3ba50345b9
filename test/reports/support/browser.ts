/** Headless Chromium for tests, if installed. */

import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import {
  closePages,
  drawn,
  patienceMs,
  sharedBrowser,
} from '#packages/porcupine-ts/test/support/browser';

/** `CHROMIUM` or Debian's default path; undefined if it does not exist. */
export function chromiumPath(): string | undefined {
  const path = process.env['CHROMIUM'] ?? '/usr/bin/chromium';
  return existsSync(path) ? path : undefined;
}

export { drawn, launch } from '#packages/porcupine-ts/test/support/browser';

/** Counts the pixels of the `at`-th canvas that are close to a theme colour. */
export const pixelsOf = (page: Page, at: number, color: string): Promise<number> =>
  // A string, because DOM types are unavailable here.
  page.evaluate<number>(`(() => {
    const canvas = document.querySelectorAll('canvas')[${at}];
    const probe = document.createElement('canvas').getContext('2d');
    probe.fillStyle = getComputedStyle(document.documentElement).getPropertyValue('--${color}');
    probe.fillRect(0, 0, 1, 1);
    const want = probe.getImageData(0, 0, 1, 1).data;
    const copy = new OffscreenCanvas(canvas.width, canvas.height);
    const context = copy.getContext('2d', { willReadFrequently: true });
    context.drawImage(canvas, 0, 0);
    const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
    let found = 0;
    for (let i = 0; i < data.length; i += 4) {
      const near = [0, 1, 2].every((c) => Math.abs(data[i + c] - want[c]) < 40);
      if (near && data[i + 3] > 100) found += 1;
    }
    return found;
  })()`);

/** The systems that have a line beyond the legend in the `at`-th chart of a sheet. */
export const linesIn = (page: Page, at = 0): Promise<string[]> =>
  page.evaluate(`[...document.querySelectorAll('.curves svg')[${at}].querySelectorAll('g')]
    .filter((one) => one.getBBox().width > 40).map((one) => one.getAttribute('class'))`);

export const laptop = { width: 1366, height: 650 };

/**
 * Asserts that the page is no wider than a laptop or a phone, and leaves it at the phone's size.
 */
export async function assertFits(page: Page): Promise<void> {
  for (const size of [laptop, { width: 390, height: 800 }]) {
    await page.setViewportSize(size);
    await drawn(page);
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), size.width);
  }
}

/**
 * Prints the page on A4, and returns its number of pages and its text. Asserts that the paper is
 * light, and that no table is cut off.
 */
export async function printed(page: Page): Promise<{ pages: number; text: string }> {
  const size = page.viewportSize() ?? laptop;
  const pdf = (await page.pdf({ format: 'A4' })).toString('latin1');
  await page.setViewportSize({ width: 718, height: 1000 });
  await page.emulateMedia({ media: 'print' });
  const { text, ...look } = await page.evaluate<{ text: string }>(`(() => {
    dispatchEvent(new Event('beforeprint'));
    const isCut = (table) => table.getBoundingClientRect().right > innerWidth + 1;
    const seen = {
      text: document.body.innerText,
      surface: getComputedStyle(document.body).getPropertyValue('--surface').replace('#ffffff', '#fff'),
      cut: [...document.querySelectorAll('table')].filter(isCut).map((one) => one.caption?.textContent),
    };
    dispatchEvent(new Event('afterprint'));
    return seen;
  })()`);
  assert.deepEqual(look, { surface: '#fff', cut: [] });
  await page.emulateMedia({ media: null });
  await page.setViewportSize(size);
  return { pages: pdf.match(/\/Type \/Page\b/g)?.length ?? Infinity, text };
}

export interface Pages {
  /** Page errors, console messages and unexpected requests since the test began. */
  readonly complaints: string[];
  /** Writes the HTML to a file, opens it and waits until it is ready. */
  readonly open: (html: string, options?: BrowserContextOptions) => Promise<Page>;
}

/**
 * Call inside `describe` to open pages, which last as long as the suite. Skips the suite if
 * Chromium is missing.
 */
export function pagesInBrowser(): Pages {
  const complaints: string[] = [];
  let browser: Browser | undefined;
  let folder: string | undefined;

  before(async function () {
    folder = mkdtempSync(join(tmpdir(), 'dissent-page-'));
    browser = await sharedBrowser(this);
  });

  after(async () => {
    await closePages();
    if (folder !== undefined) rmSync(folder, { recursive: true });
  });

  beforeEach(() => {
    complaints.length = 0;
  });

  return {
    complaints,
    async open(html, options = {}) {
      if (browser === undefined || folder === undefined) throw new Error('no browser was started');
      const file = join(folder, 'page.html');
      const url = pathToFileURL(file).href;
      writeFileSync(file, html);
      const page = await browser.newPage({ viewport: { width: 1200, height: 900 }, ...options });
      page.setDefaultTimeout(patienceMs);
      page.on('console', (message) => complaints.push(`console: ${message.text()}`));
      page.on('pageerror', (error) => complaints.push(`error: ${error.message}`));
      page.on('request', (request) => {
        if (request.url() !== url) complaints.push(`request: ${request.url()}`);
      });
      await page.goto(url);
      await page.waitForSelector('html[data-ready], canvas.drawing');
      return page;
    },
  };
}
