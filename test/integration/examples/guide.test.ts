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
    /^dissent (hunt|shrink|chaos|replay$).*/gm,
    (line, name) => `${line} --workers 1 ${flags[name]}`,
  );

/** No budget in real time ends a step, so the machine's load cannot change a repro. */
const hunt = '--shrink-budget 0 --rate 5 --clients 3';

describe('the guide', () => {
  it('prints the documented output for every command', async function () {
    this.timeout(3_000_000);
    const { folder, reader, follow } = await openGuide(this);
    const last = (pattern: RegExp) => [...reader.printed.matchAll(pattern)].at(-1)?.[1];

    await follow('Connect it');
    // The hunt finds the bug from any seed, but soonest from this one.
    await follow('Find a bug', withFlags({ hunt: `${hunt} --seed 40` }));
    await follow('Find its cause', (page) =>
      page.replace(/^voter=n\d/m, `voter=${last(/^ +(n\d) voted for both/gm)}`),
    );
    // Calibrating the rare first bug takes hundreds of runs, so only the second is calibrated.
    const uncalibrated = { shrink: '--time-budget 0.001', replay: '--variations 1' };
    await follow('Verify the fix', withFlags(uncalibrated));
    await follow('Hunt with all faults', withFlags({ hunt, shrink: '--time-budget 45m' }));
    // Half of the calibrated number suffices for a pass, and also limits the fresh search.
    const variations = Math.ceil(Number(last(/the replay of a fix \D+(\d+)/g)) / 2);
    await follow('Run a suite on every commit', (page) =>
      page
        .replace('"replay"', `"replay --workers=1 --variations=${variations}"`)
        .replace('--runs 100', '--runs 2 --workers 1 --nodes 3 --nemesis kill --rate 20 --time 3'),
    );
    const chaos = '--minutes 0.05 --groups processes --seed 1';
    await follow('Run a campaign every night', withFlags({ chaos }));
    await follow('Get a scorecard', (page) =>
      // A downtime's unit depends on the seed.
      page
        .replace('--nemesis standard', '--scenario leader-killed,quorum-loss --rate 20 --seed 1')
        .replace(/recovers: [\d.]+ m?s/g, 'recovers: …'),
    );

    assert.match(reader.printed, /calibrated: \d+ of.*chance of a miss about/s);
    const repro = readFileSync(join(folder, 'tinyraft/repros/lost-entry.repro.json'), 'utf8');
    assert.match(JSON.stringify(JSON.parse(repro).spec.schedule), /power-loss/);
  });

  it("has a workflow with the Action's inputs", () => {
    const [, workflow] = /```yaml\n(.*?)```/s.exec(readFileSync('docs/github-action.md', 'utf8'));
    const { inputs } = parse(readFileSync('action.yml', 'utf8'));
    const names = Object.keys(parse(workflow).jobs.dissent.steps.at(-1).with);
    assert.deepEqual(
      names.filter((name) => !(name in inputs)),
      [],
    );
  });
});
