/** `dissent shrink`, from an unshrunk repro to the replay of its fix. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { execa } from 'execa';
import { dissentInProcess } from '#test/support/command';
import { useWarmWorker } from '#test/support/warm-worker';

describe('dissent shrink', () => {
  useWarmWorker();
  const root = process.cwd();
  let top = '';
  const file = 'project/repros/lost.repro.json';
  const read = (path = file) => readFileSync(join(top, path), 'utf8');
  const stored = () => JSON.parse(read());
  const start = (words: string) =>
    execa(process.execPath, [join(root, 'bin/dissent.js'), ...words.split(' ')], {
      reject: false,
      all: true,
    });
  const inProcess = (words: string) => dissentInProcess(words.split(' '));
  async function expect(
    words: string,
    code: number,
    pattern: RegExp,
    run = inProcess,
  ): Promise<void> {
    const { exitCode, all } = await run(words);
    assert.equal(exitCode, code, all);
    assert.match(all, pattern);
  }

  before(async () => {
    top = mkdtempSync(join(tmpdir(), 'dissent-shrink-'));
    const project = join(top, 'project');
    cpSync('test/run/fixtures/storm', project, { recursive: true });
    process.chdir(project);
    const { stdout } = await inProcess(
      'hunt storm.yaml --world sim --workers 1 --nodes 3 --nemesis none --workload register --time 2 --rate 50 --system-options {"mode":"lossy"} --runs 20 --shrink-budget 0 --json',
    );
    process.chdir(top);
    cpSync(resolve(project, JSON.parse(stdout).failures[0].repro), join(top, file));
  });
  after(() => {
    process.chdir(root);
    rmSync(top, { recursive: true });
  });

  it('keeps the smallest test so far when it is interrupted', async () => {
    const { operations } = stored();
    const running = start(`shrink ${file} --workers 1`);
    let isOver = false;
    while (!isOver && stored().operations === operations)
      isOver = await Promise.race([running.then(() => true), delay(20, false)]);
    running.kill('SIGINT');
    const { exitCode, all } = await running;
    assert.equal(exitCode, 130, all);
    assert.ok(stored().operations < operations);
    await expect(`replay ${file}`, 1, /Same outcome, same events/);
  });

  it('continues, calibrates, and keeps the paths and the origin of the repro', async () => {
    const before = stored();
    await expect(`shrink ${file} --workers 2`, 0, /calibrated: 8 of \d+ variations failed/, start);
    const { operations, spec, origin } = stored();
    assert.ok(operations < before.operations);
    assert.equal(spec.systemFile, 'storm.yaml');
    assert.deepEqual({ ...origin, tried: 0 }, { ...before.origin, tried: 0 });
  });

  it('lets a fix pass after enough variations, and not before', async () => {
    const program = 'project/node.mjs';
    writeFileSync(join(top, program), read(program).replace("mode !== 'lossy'", 'true'));
    await expect(
      `replay ${file}`,
      0,
      /passed: .* and \d\d? variations; chance of a miss about 1 %/,
    );
    await expect('replay project/repros --variations 1', 2, /a pass needs \d+ passing variations/);
  });

  it('leaves a fixed repro and a damaged one unchanged', async () => {
    const text = read();
    await expect(
      `shrink ${file} --workers 1`,
      2,
      /did not occur in \d+ runs, so the repro is unchanged/,
    );
    assert.equal(read(), text);
    writeFileSync(join(top, file), text.slice(0, 500));
    await expect(`shrink ${file}`, 254, /lost.repro.json.*JSON/s);
    assert.equal(read(), text.slice(0, 500));
  });
});
