/** Follows the guide: both bugs of tinyraft are found, debugged and fixed, whichever seeds fail. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { Reader } from './reader.ts';
import { unpacked } from './unpacked.ts';

const chapters = ['connect', 'declare', 'hunt', 'debug', 'verify', 'ci'];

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
        markdown
          .replaceAll('$HOME/dissent', home)
          .replace(/^voter=n\d/m, `voter=${voter}`)
          // The budget is in real time, and beside the other tests this gets a fraction of a core.
          .replace(/^dissent shrink .*/gm, '$& --time-budget 15m'),
      );
    }

    assert.match(reader.printed, /calibrated: \d+ of.*chance of a miss about/s);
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
