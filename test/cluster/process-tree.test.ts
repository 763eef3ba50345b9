/** Signals and clean-up reach descendants that left the process group of their node. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { eventually, isAlive, isStopped } from '#packages/process-clock/proc';
import { refuseUnsupported, startGuardian } from '#src/cluster/guardian';
import { thisMachine } from '#src/cluster/machine';
import { NodeProcess } from '#src/cluster/node-process';
import { skip } from '#test/support/skip';

/** A child in its own session, and one that is also re-parented and has no environment. */
const escaping = `
setsid sh -c 'echo $$; exec sleep 60' &
(env -i setsid sh -c 'echo $$; exec sleep 60' &)
exec sleep 60`;

const unguarded = { guard: async () => undefined, release: async () => undefined };

describe('the descendants of a node', function () {
  this.timeout(30_000);
  let folder: string;
  let node: NodeProcess | undefined;

  before(function () {
    const path = process.env['PATH'] ?? '';
    if (!executableIn(path, 'prlimit') || !executableIn(path, 'setsid')) {
      skip(this, 'needs prlimit and setsid (util-linux)');
    }
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-tree-'));
  });
  afterEach(async () => {
    await node?.stop(0);
    rmSync(folder, { recursive: true });
  });

  async function start() {
    const logFile = join(folder, 'log');
    const pids = () => readFileSync(logFile, 'utf8').trim().split('\n').map(Number);
    node = new NodeProcess({
      node: 'n1',
      command: async () => ({ file: 'sh', args: ['-c', escaping] }),
      logFile,
      machine: thisMachine(unguarded),
      nowNs: () => 0,
      probe: async () => assert.equal(pids().length, 2),
      onUnexpectedExit: () => undefined,
    });
    await node.start();
    return { node, pids: pids() };
  }

  it('are paused and resumed with it', async () => {
    const { node, pids } = await start();
    await node.pause();
    assert.ok(await eventually(() => pids.every((pid) => isStopped(pid)), 10_000));
    await node.resume();
    assert.deepEqual(pids.map(isStopped), [false, false]);
  });

  it('have exited when a kill resolves', async () => {
    const { node, pids } = await start();
    await node.kill();
    assert.deepEqual(pids.filter(isAlive), []);
  });

  it('have exited when it is stopped', async () => {
    const { node, pids } = await start();
    await node.stop();
    assert.deepEqual(pids.filter(isAlive), []);
  });

  it('do not outlive its crash', async () => {
    const { node, pids } = await start();
    assert.ok(node.pid);
    process.kill(node.pid, 'SIGKILL');
    assert.ok(await eventually(() => !pids.some(isAlive), 10_000));
  });

  it('are killed by the guardian when the harness is gone', async () => {
    await using guardian = await startGuardian();
    const logFile = join(folder, 'log');
    const pids = () => readFileSync(logFile, 'utf8').trim().split('\n').map(Number);
    await thisMachine(guardian).launch('n1', { file: 'sh', args: ['-c', escaping] }, logFile);
    assert.ok(await eventually(() => pids().length === 2, 10_000));
    await guardian[Symbol.asyncDispose]();
    assert.deepEqual(pids().filter(isAlive), []);
  });
});

describe('real clusters on Windows', () => {
  it('are refused, with a pointer to WSL', () => {
    assert.throws(() => refuseUnsupported('win32'), { name: 'BadInput', message: /WSL/ });
    refuseUnsupported('darwin');
  });
});
