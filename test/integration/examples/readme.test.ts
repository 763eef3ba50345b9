/** Follows the README as printed, and the pages that continue it with fewer tests. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { dissentInProcess } from '#test/support/command';
import { temporaryStore } from '../../safety/support.ts';
import { Reader } from './reader.ts';
import { installed } from './unpacked.ts';

/** Later flags override the page's. */
const smaller = { hunt: '--workers 1 --shrink-budget 0', replay: '--workers 1 --variations 2' };

const shortened = (markdown: string): string =>
  markdown
    .replace('runs: 100', 'runs: 8, workers: 1')
    .replace('--runs 100', '--runs 8')
    .replace(/^npx dissent (\w+).*/gm, (line, name) => `${line} ${smaller[name] ?? ''}`);

const bundled = `NODE_OPTIONS="$NODE_OPTIONS --require ${resolve('test/support/bundle/user-program.cjs')}"`;

async function follow(page: string, adapt = shortened): Promise<string> {
  const folder = installed();
  const reader = new Reader(folder, {}, { msPerRun: 500 });
  const setup = [
    `PATH=${join(folder, 'node_modules/.bin')}:$PATH`,
    `npm() { ${bundled} command npm "$@"; }`,
    // The date is a seed.
    'date() { echo 20270101; }',
  ];
  try {
    await reader.follow(page, (markdown) => ['```sh', ...setup, '```', adapt(markdown)].join('\n'));
    return reader.printed;
  } finally {
    reader.stop();
  }
}

describe('the README', () => {
  const folder = temporaryStore();
  after(() => folder.remove());
  const run = (line: string) => dissentInProcess(line.split(' '), { cwd: folder.path });

  it('runs from its first block to its last', async () => {
    // The gate itself runs `npm ci` and `npm test` in the checkout, and `sim-stepped/real` the
    // campaign on real processes.
    const printed = await follow('README.md', (text) =>
      text
        .replace(/^```sh\nnpm ci .*?^```$/ms, '')
        .replace(/^npx dissent chaos .*--world real.*/m, ':'),
    );
    assert.match(printed, /pass 1\n.*small-raft and paxos: linearizable.*✓ Linearizable/s);
    assert.match(printed, /✗ Invariant violated: up-to-date-vote.*Vote term=\d+ granted=true/s);
    const [, line] = /sent Vote to n\d at raft\.ts:(\d+)/.exec(readFileSync('README.md', 'utf8'));
    assert.match(printed, new RegExp(`sent Vote to n\\d at raft\\.ts:${line}\\b`));
  });

  // Simulated, because the real comparison takes two minutes.
  it('npm start compares both algorithms under partitions, crashes and clock skew', async () => {
    const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts;
    const line = start.replace('node bin/dissent.js ', '');
    const { exitCode, stdout } = await run(
      `${line} --world sim --rounds 2 --nodes 3 --rate 20 --json`,
    );
    assert.equal(exitCode, 0, String(stdout));
    const { systems, table } = JSON.parse(String(stdout));
    assert.deepEqual(systems, ['raft', 'paxos']);
    for (const kind of ['partition', 'kill', 'clock']) {
      assert.ok(
        table.some(({ fault }) => fault === kind),
        kind,
      );
    }
  });
});

describe('the manual', () => {
  it('has a safety suite that passes', async () => {
    assert.match(await follow('docs/safety-suite.md'), /pass 2\n/);
  });

  it('connects a Raft, fixes its bug, and runs its suite, campaign and comparison', async () => {
    const small = '--nodes 3 --rate 20 --time 3 --workers 1';
    const printed = await follow('docs/guide-raft.md', (markdown) =>
      shortened(markdown)
        .replace('--runs 200', `$& --nemesis power-loss ${small}`)
        .replace("'replay'", `'replay ${smaller.replay}'`)
        .replace('--runs 8', `--runs 2 --nemesis kill ${small}`)
        .replace('--minutes 10', '--minutes 0.05 --groups processes --workers 1')
        // The matrix compares this library on real processes.
        .replace(
          /real( --nodes 3 .*) --time 12 --rounds 3/,
          'sim$1 --rate 20 --time 6 --rounds 1 --seed 1',
        ),
    );
    assert.match(printed, /fault: power-loss.*1 passed.*pass 2\n.*linearizable in both runs/s);
  });

  it('writes a node, finds its bug and fixes it', async () => {
    assert.match(await follow('docs/guide-node.md'), /signature: checker .*1 failed.*1 passed/s);
  });
});
