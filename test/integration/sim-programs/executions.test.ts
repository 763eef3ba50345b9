/** A failure is not simulated more often than its result needs. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';

/** Logs every job that a simulation worker is sent, from any thread. */
const counter = `
const processes = require('node:child_process');
const { fork } = processes;
processes.fork = (...args) => {
  const child = fork(...args);
  const send = child.send.bind(child);
  child.send = (request, done) => {
    if (request.job && !request.job.isTrial) require('node:fs').appendFileSync('jobs', '.');
    return send(request, done);
  };
  return child;
};`;

describe('the executions of a failing program', function () {
  this.timeout(600_000);
  let cwd = '';
  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'dissent-executions-'));
    writeFileSync(join(cwd, 'counter.cjs'), counter);
  });
  after(() => rmSync(cwd, { recursive: true }));

  async function executionsOf(...words: string[]): Promise<number> {
    writeFileSync(join(cwd, 'jobs'), '');
    const args = ['--require', './counter.cjs', resolve('bin/dissent.js'), ...words];
    const { exitCode, all } = await execa(process.execPath, args, {
      cwd,
      reject: false,
      all: true,
    });
    assert.equal(exitCode, 1, all);
    return readFileSync(join(cwd, 'jobs')).length;
  }

  it('are one more for the report of a hunt, and one for a replay', async () => {
    const flags =
      '--world sim --workers 1 --nodes 3 --nemesis none --workload register --time 2 --rate 50 --system-options {"mode":"lossy"} --runs 1 --shrink-budget 0 --out found';
    const adapter = resolve('test/run/fixtures/storm/storm.yaml');
    // Every hunt runs its first seed twice.
    assert.equal(await executionsOf('hunt', adapter, ...flags.split(' ')), 2 + 1);
    assert.equal(await executionsOf('replay', 'found/storm-1.repro.json'), 1);
    assert.equal(await executionsOf('replay', 'found/storm-1.repro.json', '--workers', '1'), 1);
  });
});
