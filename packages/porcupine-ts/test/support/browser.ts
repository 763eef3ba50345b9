/** Headless Chromium for tests. */

import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from 'playwright-core';
import { skip } from '../../../../test/support/skip.ts';

/** It has no windows, and so opens a page in a third of the CPU time. */
const headlessShell = '/usr/bin/chromium-headless-shell';

/** Only ends a hang. On a busy machine, Playwright's 30 s would fail a sound page. */
export const patienceMs = 300_000;

export const launch = (executablePath: string): Promise<Browser> =>
  chromium.launch({
    executablePath,
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      '--hide-scrollbars',
    ],
  });

let shared: Browser | undefined;

/**
 * `CHROMIUM` or Debian's binary, which serves all files of a mocha worker and exits with it. Skips
 * the test if it is missing. A suite ends with `closePages`.
 */
export async function sharedBrowser(test: Mocha.Context): Promise<Browser> {
  const path =
    process.env['CHROMIUM'] ?? (existsSync(headlessShell) ? headlessShell : '/usr/bin/chromium');
  if (!existsSync(path)) skip(test, `no Chromium at ${path}; CHROMIUM=path names another`);
  if (!shared?.isConnected()) shared = await launch(path);
  return shared;
}

export async function closePages(): Promise<void> {
  for (const context of shared?.contexts() ?? []) await context.close();
}

/** Waits a few animation frames, so that pending changes are painted. */
export async function drawn(page: Page): Promise<void> {
  for (let frames = 0; frames < 3; frames += 1) {
    await page.evaluate('new Promise((done) => requestAnimationFrame(done))');
  }
}
