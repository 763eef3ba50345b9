/** A failure is not simulated more often than its result needs. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { executableIn } from '#packages/core/executable';
import { skip } from '#test/support/skip';
import { compile } from '../sim-native/support.ts';

/** Logs every simulation worker, and every job that it is sent, from any thread. */
const counter = `
const processes = require('node:child_process');
const { fork } = processes;
processes.fork = (...args) => {
  const child = fork(...args);
  require('node:fs').appendFileSync('workers', '.');
  const send = child.send.bind(child);
  child.send = (request, done) => {
    if (request.job && !request.job.isTrial) require('node:fs').appendFileSync('jobs', '.');
    return send(request, done);
  };
  return child;
};`;

describe('the executions of a program', () => {
  let cwd = '';
  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-executions-'));
    writeFileSync(join(cwd, 'counter.cjs'), counter);
  });
  after(() => rmSync(cwd, { recursive: true }));

  async function executionsOf(words: string[], expected = 1, output = /./): Promise<number> {
    for (const log of ['jobs', 'workers']) writeFileSync(join(cwd, log), '');
    const args = ['--require', './counter.cjs', resolve('bin/dissent.js'), ...words];
    const { exitCode, all } = await execa(process.execPath, args, {
      cwd,
      reject: false,
      all: true,
    });
    assert.equal(exitCode, expected, all);
    assert.match(all, output);
    return readFileSync(join(cwd, 'jobs')).length;
  }

  it('are one more for the report of a hunt, and one for a replay', async () => {
    const flags =
      '--world sim --workers 1 --nodes 1 --nemesis none --workload register --time 1 --rate 30 --system-options {"mode":"lossy"} --runs 1 --shrink-budget 0 --out found';
    const adapter = resolve('test/run/fixtures/storm/storm.yaml');
    // The run for the report also verifies the failure.
    assert.equal(await executionsOf(['hunt', adapter, ...flags.split(' ')]), 1 + 1);
    assert.equal(await executionsOf(['replay', 'found/storm-1.repro.json']), 1);
    assert.equal(await executionsOf(['replay', 'found/storm-1.repro.json', '--workers', '1']), 1);
  });

  const small =
    '--world sim --workers 1 --nodes 1 --nemesis none --workload register --time 1 --rate 30 --runs 2'.split(
      ' ',
    );

  const server = ['hunt', resolve('test/run/fixtures/storm/storm.yaml'), ...small];

  it('share one process in a short hunt of a Node server, which repeats its first test', async () => {
    assert.equal(await executionsOf(server, 0), 2 + 1);
    assert.equal(readFileSync(join(cwd, 'workers')).length, 1);
  });

  it('share one process among the hunts of a suite, until the program is edited', async () => {
    cpSync('test/run/fixtures/storm', join(cwd, 'edited'), { recursive: true });
    writeFileSync(join(cwd, 'workers'), '');
    const suite = `
      import { readFileSync, writeFileSync } from 'node:fs';
      import { loadSystemFile } from '${resolve('src/index.ts')}';
      import { hunt } from '${resolve('src/sim-api.ts')}';
      const system = await loadSystemFile('edited/storm.yaml');
      const small = { nodes: 1, nemesis: [], workload: 'register', time: 1, rate: 30, runs: 1 };
      for (const seed of [1, 2, 3]) {
        const source = readFileSync('edited/node.mjs', 'utf8');
        if (seed === 3) writeFileSync('edited/node.mjs', source.replaceAll("'lossy'", "'quiet'"));
        const { valid } = await hunt({ system, ...small, seed, workers: 1, shrinkBudgetMs: 0 });
        if (valid) console.log(readFileSync('workers').length);
      }`;
    writeFileSync(join(cwd, 'suite.mjs'), suite);
    const args = ['--require', './counter.cjs', 'suite.mjs'];
    const { stdout } = await execa(process.execPath, args, { cwd });
    assert.equal(stdout, '1\n1', 'two hunts pass in one process, and the edit fails the third');
  });

  it('share one process if it is native, unless that would hide nondeterminism', async function () {
    if (process.platform !== 'linux' || !executableIn(process.env['PATH'] ?? '', 'gcc'))
      skip(this, 'needs gcc on Linux');
    cpSync('test/integration/sim-native/systems', join(cwd, 'c'), { recursive: true });
    await compile('systems/store.c', join(cwd, 'c'), '-DFIXED');
    assert.equal(await executionsOf(['hunt', './c/store.yaml', ...small], 0), 2 + 1);
    assert.equal(readFileSync(join(cwd, 'workers')).length, 1);
    const workload = join(import.meta.dirname, 'fixtures/unseeded-workload.ts');
    await executionsOf(
      ['hunt', './c/store.yaml', ...small, '--workload', workload],
      2,
      /two simulations of seed \d differ/,
    );
  });
});
