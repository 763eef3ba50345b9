/** Signals reach the process inside a container. A failing engine confirms no state. */

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inContainer } from '#src/cluster/container';
import { type RunningProcess, thisMachine } from '#src/cluster/machine';
import { skip } from '#test/support/skip';

const docker = join(import.meta.dirname, 'docker');

describe('a node in a container', function () {
  this.timeout(30_000);
  const folder = mkdtempSync(join(tmpdir(), 'dissent-container-'));
  const machine = thisMachine({ guard: async () => undefined, release: async () => undefined });
  const log = join(folder, 'log');
  const state = join(folder, 'state');
  let client: RunningProcess;
  let node: RunningProcess;

  before(async function () {
    if (process.platform !== 'linux') skip(this, 'needs Linux');
    await machine.makeFolder(state);
    process.env['DOCKER_STATE'] = state;
    const program = ['sh', '-c', 'echo it runs; exec sleep 60'];
    const args = ['run', '--rm', '--name', 'one', 'image', ...program];
    client = await machine.launch('n1', { file: docker, args }, log);
    node = inContainer(client, { engine: [docker], name: 'one' });
    while (!readFileSync(log, 'utf8').includes('it runs')) await delay(10);
  });
  after(() => {
    Reflect.deleteProperty(process.env, 'DOCKER_STATE');
    rmSync(folder, { recursive: true, force: true });
  });

  const stateInside = (): string | undefined => {
    const pid = readFileSync(join(state, 'one'), 'utf8').trim();
    return /\) (\S)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  };

  it('can be paused and resumed', async () => {
    node.signal('SIGSTOP');
    assert.ok(await node.isSeen('stopped', 5000));
    assert.equal(stateInside(), 'T');
    node.signal('SIGCONT');
    assert.ok(await node.isSeen('going', 5000));
    assert.notEqual(stateInside(), 'T');
  });

  it('is not reported as paused or stopped if the engine fails', async () => {
    const ended = new Promise<never>(() => undefined);
    const silent = inContainer({ ...client, ended }, { engine: ['false'], name: 'one' });
    silent.signal('SIGSTOP');
    assert.equal(await silent.isSeen('stopped', 50), false);
    assert.equal(await silent.isEmpty(50), false);
  });

  it('exits when the process inside exits', async () => {
    node.signal('SIGKILL');
    assert.deepEqual(await node.ended, { code: 137, signal: null });
    assert.deepEqual(readdirSync(state), []);
    assert.ok(await node.isEmpty(5000));
  });
});
