/** Follows the guide: both bugs of tinyraft are found, debugged and fixed, whichever seeds fail. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { openGuide } from './guide.ts';

/**
 * Later flags override the page's. A second worker would run tests that turn out to be needless.
 */
const withFlags = (flags: Record<string, string>) => (markdown: string) =>
  markdown.replace(
    /^dissent (hunt|shrink|replay$).*/gm,
    (line, name) => `${line} --workers 1 ${flags[name]}`,
  );

/** No budget in real time ends a step, so the machine's load cannot change a repro. */
const hunt = '--shrink-budget 0 --rate 5 --clients 3';

describe('the guide', () => {
  it('prints the documented output for every command', async function () {
    this.timeout(3_000_000);
    const { folder, reader, follow } = await openGuide(this);
    const last = (pattern: RegExp) => [...reader.printed.matchAll(pattern)].at(-1)?.[1];
    const verify = (part: number, flags: Record<string, string>) =>
      follow('verify', (page) =>
        withFlags(flags)(page.split(/^## Hunt with all faults|^`Storage::append`/m)[part]),
      );

    // real/guide.test.ts has the smoke test.
    await follow('connect', (page) => page.split('## Validate it')[0]);
    await follow('declare');
    await follow('hunt', withFlags({ hunt }));
    await follow('debug', (page) =>
      page.replace(/^voter=n\d/m, `voter=${last(/^ +(n\d) voted for both/gm)}`),
    );
    // Calibrating the rare first bug takes hundreds of runs, so only the second is calibrated.
    await verify(0, { shrink: '--time-budget 0.001', replay: '--variations 1' });
    await verify(1, { hunt, shrink: '--time-budget 45m' });
    const variations = `--variations=${last(/the replay of a fix \D+(\d+)/g)}`;
    await verify(2, { hunt: `${hunt} --runs 3`, replay: variations });
    await follow('ci', (page) =>
      page.replace('["replay"]', `["replay", "--workers=1", "${variations}"]`),
    );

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
    await follow('protocol');
  });
});
