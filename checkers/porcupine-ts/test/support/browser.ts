/** Headless Chromium for tests. */

import { existsSync } from 'node:fs';
import { type Browser, chromium, type Page } from 'playwright-core';
import { skip } from '../../../../test/support/skip.ts';

/** It has no windows, and so opens a page in a third of the CPU time. */
export function headlessShellPath(): string | undefined {
  const path = '/usr/bin/chromium-headless-shell';
  return process.env['CHROMIUM'] === undefined && existsSync(path) ? path : undefined;
}

/** Launches `CHROMIUM`, or Debian's binary. Skips the test if it is missing. */
export async function launch(test: Mocha.Context): Promise<Browser> {
  const executablePath = headlessShellPath() ?? process.env['CHROMIUM'] ?? '/usr/bin/chromium';
  if (!existsSync(executablePath)) {
    skip(test, `no Chromium at ${executablePath}; CHROMIUM=path names another`);
  }
  const args = [
    '--no-sandbox',
    '--disable-gpu',
    '--no-first-run',
    '--disable-background-networking',
  ];
  return chromium.launch({ executablePath, args });
}

/** Waits a few animation frames, so that pending changes are painted. */
export async function drawn(page: Page): Promise<void> {
  for (let frames = 0; frames < 3; frames += 1) {
    await page.evaluate('new Promise((done) => requestAnimationFrame(done))');
  }
}
