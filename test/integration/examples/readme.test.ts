/** Follows the README, and the pages that continue it, with fewer tests. */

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
    .replace('runs: 100', 'runs: 4, workers: 1')
    .replace('--runs 100', '--runs 4')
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
    if (page === 'README.md') assert.doesNotMatch(reader.printed + reader.errors, /warning:/i);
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
    // campaign on real processes. The next test has all scenarios.
    const printed = await follow('README.md', (text) =>
      text
        .replace('runs: 100', 'runs: 8')
        .replace('--minutes 0.5', '--minutes 0.1')
        .replace(/^```sh\nnpm ci .*?^```$/ms, '')
        .replace(/^npx dissent chaos .*--world real.*/m, ':')
        .replace(
          '--nemesis standard',
          '--scenario constrained-election --time 10 --rate 40 --seed 1',
        ),
    );
    assert.match(
      printed,
      /pass 1\n.*constrained-election +down until healed +recovers.*✓ Linearizable/s,
    );
    assert.match(printed, /✗ Invariant violated: up-to-date-vote.*Vote term=\d+ granted=true/s);
    const [, line] = /sent Vote to n\d at raft\.ts:(\d+)/.exec(readFileSync('README.md', 'utf8'));
    assert.match(printed, new RegExp(`sent Vote to n\\d at raft\\.ts:${line}\\b`));
  });

  // Simulated, because the real scorecard takes over three minutes.
  it('npm start tests both algorithms in every scenario, and tells them apart', async () => {
    const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts;
    const line = start.replace('node bin/dissent.js ', '');
    const { exitCode, stdout, stderr } = await run(`${line} --world sim --rounds 1 --json`);
    assert.equal(exitCode, 0, String(stdout));
    assert.doesNotMatch(String(stderr), /warning:/i);
    const { scorecard, differences } = JSON.parse(String(stdout));
    assert.equal(scorecard.filter(({ outcome }) => outcome !== 'not-tested').length, 2 * 18);
    assert.deepEqual(differences, [
      { scenario: 'constrained-election', better: 'paxos', worse: 'raft', in: 'outcome' },
    ]);
  });
});

describe('the manual', () => {
  it('has a safety suite that passes', async () => {
    assert.match(await follow('docs/safety-suite.md'), /pass 2\n/);
  });

  it('writes a node, finds its bug and fixes it', async () => {
    assert.match(await follow('docs/guide-node.md'), /signature: checker .*1 failed.*1 passed/s);
  });
});
