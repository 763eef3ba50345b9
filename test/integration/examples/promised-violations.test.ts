/** Where a page of the manual promises that a command finds a violation, it does. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dissentInProcess } from '#test/support/command';
import { temporaryStore } from '../../safety/support.ts';

/** The arguments of the page's command, without `dissent` and the comment. */
function commandIn(page: string, flag: string): readonly string[] {
  const lines = readFileSync(page, 'utf8').split('\n');
  const found = lines.filter((line) => line.startsWith('dissent ') && line.includes(flag));
  assert.equal(found.length, 1, `${page} has one command with ${flag}`);
  return String(found[0])
    .replace(/\s+#.*/, '')
    .split(' ')
    .slice(1);
}

describe('violations that the manual promises', () => {
  const store = temporaryStore();
  after(() => store.remove());

  for (const { page, flag } of [
    { page: 'docs/algorithms.md', flag: '--unsafe-liars' },
    { page: 'docs/algorithms.md', flag: '--reads lease' },
  ]) {
    it(`${page}: ${flag}`, async () => {
      const run = await dissentInProcess([...commandIn(page, flag), '--out', store.path]);
      assert.equal(run.exitCode, 1, String(run.stdout));
      assert.match(String(run.stdout), /not linearizable/);
    });
  }
});
