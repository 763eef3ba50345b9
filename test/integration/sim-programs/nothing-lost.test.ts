/** Results survive a harness error, an interruption, and the replay of a fixed bug. */

import assert from 'node:assert/strict';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { dissentInProcess } from '#test/support/command';
import { useWarmWorker } from '#test/support/warm-worker';

describe('nothing is lost', () => {
  useWarmWorker();
  const root = process.cwd();
  let cwd = '';
  beforeEach(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-lost-'));
    cpSync('test/run/fixtures/storm', cwd, { recursive: true });
    process.chdir(cwd);
  });
  afterEach(() => {
    process.chdir(root);
    rmSync(cwd, { recursive: true });
  });
  const inProcess = (words: string) => dissentInProcess(words.split(' '));
  const dissent = (words: string, env = {}) =>
    execa(process.execPath, [join(root, 'bin/dissent.js'), ...words.split(' ')], {
      cwd,
      env,
      reject: false,
      detached: true,
    });
  const hunt = (mode: string) =>
    `hunt storm.yaml --world sim --workers 1 --nodes 3 --nemesis none --workload register --time 2 --rate 50 --system-options {"mode":"${mode}"}`;

  for (const flags of ['sim --workers 1', 'real --workers 2 --nodes 1']) {
    it(`when the harness fails in one test of a hunt: ${flags}`, async () => {
      const workload = join(import.meta.dirname, 'fixtures', 'fatal-workload.ts');
      const { stdout, stderr, exitCode } = await dissent(
        `hunt raft --runs 4 --time 1 --nemesis none --json --workload ${workload} --world ${flags}`,
        { SEEN_HISTORIES: join(cwd, 'seen') },
      );
      const { runs, harnessErrors, undecidedSeeds } = JSON.parse(stdout);
      assert.deepEqual([exitCode, runs, harnessErrors], [255, 4, 1], stderr);
      const { seed } = undecidedSeeds.find(({ reason }) => /harness failed: .*code 9/.test(reason));
      assert.match(stderr, new RegExp(`^seed ${seed}: the harness failed: .*code 9`, 'm'));
    });
  }

  it('after an uncaught exception in one test of a real hunt', async () => {
    const workload = join(import.meta.dirname, 'fixtures', 'throwing-workload.ts');
    const { stdout, stderr, exitCode } = await dissent(
      `hunt raft --world real --workers 1 --nodes 1 --time 1 --nemesis none --runs 3 --json --workload ${workload}`,
    );
    assert.match(stderr, /^seed \d: the harness failed: .*stray/m);
    const { runs, harnessErrors } = JSON.parse(stdout);
    assert.deepEqual([exitCode, runs, harnessErrors], [255, 3, 1]);
  });

  it('when the simulated cluster of one test does not start', async () => {
    const { stdout, stderr, exitCode } = await dissent(`${hunt('flaky')} --runs 6 --json`);
    assert.match(stderr, /^seed \d: the harness failed: .*did not start.*lost a race/m);
    assert.deepEqual([exitCode, JSON.parse(stdout).runs], [255, 6]);
  });

  it('when a fixed bug is replayed, or its report is rendered again', async () => {
    const { stdout } = await inProcess(`${hunt('lossy')} --runs 20 --shrink-budget 0 --json`);
    const [{ repro, page }] = JSON.parse(stdout).failures;
    const stored = () => [globSync('store/**', { cwd }), readFileSync(resolve(cwd, page), 'utf8')];
    const before = JSON.stringify(stored());
    const program = join(cwd, 'node.mjs');
    writeFileSync(program, readFileSync(program, 'utf8').replace("mode !== 'lossy'", 'true'));
    const replayed = await inProcess(`replay ${repro} --variations 0 --out elsewhere`);
    assert.equal(replayed.exitCode, 0, replayed.stdout);
    assert.match(replayed.stdout, /^report: \S*elsewhere\S+repro\.html$/m);
    assert.equal((await inProcess(`report ${repro}`)).exitCode, 0);
    assert.ok(JSON.stringify(stored()) === before);
  });

  it('when a slow hunt shows its progress, and its process group is stopped @nightly', async () => {
    const running = dissent(`${hunt('expensive-start')} --time 3000 --runs 1`, {
      DISSENT_SIM_WORK_BUDGET: '1000',
    });
    running.stdout.once('data', () => process.kill(-Number(running.pid), 'SIGTERM'));
    const { stdout, stderr, exitCode } = await running;
    assert.deepEqual([exitCode, stderr], [130, '']);
    assert.match(stdout, /^seed 1 is still simulating .* CPU: n\d \d+ %/);
    assert.match(stdout, /^0 seeds in [\d.]+ (s|min)\b.*the hunt was interrupted/m);
  });
});
