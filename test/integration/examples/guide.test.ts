/** Follows the guide: both bugs of tinyraft are found, debugged and fixed, whichever seeds fail. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { Reader } from './reader.ts';
import { unpacked } from './unpacked.ts';

const chapters = ['connect', 'declare', 'hunt', 'debug', 'verify', 'ci'];

/**
 * Shrinking, calibration and the variations of a fix take thousands of runs here.
 * `sim-programs/shrink.test.ts` checks them on a smaller program.
 */
const shortened = (markdown: string): string =>
  markdown
    .replace(/^dissent hunt.*/gm, '$& --workers 1 --shrink-budget 0')
    .replace(/--runs \d+ --coverage/, '--runs 3 --coverage')
    .replace(/^dissent shrink .*/gm, '$& --workers 1 --time-budget 1ms')
    .replace(/^dissent replay$/gm, '$& --workers 1 --variations 1')
    .replace('["replay"]', '["replay", "--workers=1", "--variations=0"]');

describe('the guide', () => {
  let reader: Reader | undefined;
  after(() => reader?.stop());

  it('prints the documented output for every command', async function () {
    this.timeout(3_000_000);
    const { folder, home } = unpacked(this, ['cargo', 'gdb']);
    reader = new Reader(folder, { ...process.env, CARGO_TARGET_DIR: undefined });
    for (const chapter of chapters) {
      const voter = [...reader.printed.matchAll(/^ +(n\d) voted for both/gm)].at(-1)?.[1];
      await reader.follow(`docs/guide-${chapter}.md`, (markdown) =>
        shortened(markdown)
          .replaceAll('$HOME/dissent', home)
          .replace(/^voter=n\d/m, `voter=${voter}`),
      );
    }

    const read = (file: string) => parse(readFileSync(join(folder, 'tinyraft', file), 'utf8'));
    assert.deepEqual(read('dissent.yaml'), {
      ...read('finished.yaml'),
      known: 'known-failures.txt',
    });
    assert.match(JSON.stringify(read('repros/lost-entry.repro.json').spec.schedule), /power-loss/);
    const { inputs } = parse(readFileSync('action.yml', 'utf8'));
    const step = read('.github/workflows/dissent.yml').jobs.dissent.steps.at(-1);
    for (const name of Object.keys(step.with)) assert.ok(name in inputs, name);
    // Last, because it changes the finished adapter.
    await reader.follow('docs/guide-protocol.md');
  });
});
