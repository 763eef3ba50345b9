/** A program that calls `hunt` many times must not accumulate processes. */

import assert from 'node:assert/strict';
import { execa } from 'execa';
import { loadSystemFile } from '#src/run/spec/system-files';
import { hunt } from '#src/sim-api';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';

async function zombies() {
  const { stdout } = await execa('ps', ['-A', '-o', 'ppid=,stat=,pid='], { lines: true });
  return stdout.filter((line) => new RegExp(`^ *${process.pid} +Z`).test(line));
}

describe('the worker threads of a hunt', () => {
  it('reap their simulation processes', async () => {
    await using out = await temporaryFolder();
    const system = await loadSystemFile('examples/systems/kv.yaml');
    const earlier = await zombies();
    const small = { nodes: 1, time: 1, rate: 20, workload: 'register', nemesis: [] };
    const { runs, valid } = await hunt({ system, ...small, runs: 1, workers: 1, out: out.path });
    assert.deepEqual({ runs, valid }, { runs: 1, valid: true });
    // An abandoned process exits only once it has noticed the disconnection.
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const added = (await zombies()).filter((line) => !earlier.includes(line));
    assert.deepEqual(added, []);
  });
});
