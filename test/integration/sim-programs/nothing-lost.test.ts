/** Results survive a harness error, an interruption, and the replay of a fixed bug. */

import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dissentInProcess } from '#test/support/command';
import { dissent } from '../../safety/support.ts';
import { assertHuntSurvivesWorker } from './harness-error.ts';
import { copyStorm, findLostWrite, fixStorm, stormHunt } from './storm.ts';

describe('nothing is lost', () => {
  let cwd = '';
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-lost-'));
    copyStorm(cwd);
  });
  afterEach(() => rmSync(cwd, { recursive: true }));
  const inProcess = (words: string) => dissentInProcess(words.split(' '), { cwd });

  it('when the harness fails in one test of a hunt', () =>
    assertHuntSurvivesWorker('--world sim --workers 1', cwd));

  it('when the simulated cluster of one test does not start', async () => {
    const { stdout, stderr, exitCode } = await inProcess(`${stormHunt('flaky')} --runs 6 --json`);
    assert.match(stderr, /^seed \d: the harness failed: .*did not start.*lost a race/m);
    assert.deepEqual([exitCode, JSON.parse(stdout).runs], [255, 6]);
  });

  it('when a fixed bug is replayed, or its report is rendered again', async () => {
    const { repro, page } = await findLostWrite(cwd);
    const stored = () => [globSync('store/**', { cwd }), readFileSync(page, 'utf8')];
    const before = JSON.stringify(stored());
    fixStorm(cwd);
    const replayed = await inProcess(`replay ${repro} --variations 0 --out elsewhere`);
    assert.equal(replayed.exitCode, 0, replayed.stdout);
    assert.match(replayed.stdout, /^report: \S*elsewhere\S+repro\.html$/m);
    assert.equal((await inProcess(`report ${repro}`)).exitCode, 0);
    assert.ok(JSON.stringify(stored()) === before);
  });

  it('when a slow hunt shows its progress, and its process group is stopped @nightly', async () => {
    const words = `${stormHunt('expensive-start')} --nodes 3 --rate 50 --time 3000 --runs 1`;
    const env = { DISSENT_SIM_WORK_BUDGET: '1000' };
    const running = dissent(words.split(' '), { cwd, env, detached: true });
    running.stdout.once('data', () => process.kill(-Number(running.pid), 'SIGTERM'));
    const { stdout, stderr, exitCode } = await running;
    assert.deepEqual([exitCode, stderr], [130, '']);
    assert.match(stdout, /^(seed 1|the preparation) is still simulating .* CPU: .*n\d \d+ %/);
    assert.match(stdout, /^0 tests in [\d.]+ (s|min)\b.*the hunt was interrupted/m);
  });
});
