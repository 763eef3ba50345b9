import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isAlive } from '#packages/process-clock/proc';
import { thisMachine } from '#src/cluster/machine';
import { NodeProcess, type NodeProcessOptions } from '#src/cluster/node-process';

describe('the process of a node', function () {
  this.timeout(30_000);
  const folder = mkdtempSync(join(tmpdir(), 'dissent-wrapper-'));
  after(() => rmSync(folder, { recursive: true }));

  it('is launched once by concurrent starts, and again after a kill', async () => {
    let launches = 0;
    const node = new NodeProcess({
      node: 'n1',
      async command() {
        launches += 1;
        return { file: 'sleep', args: ['30'] };
      },
      logFile: join(folder, 'log'),
      machine: thisMachine({ guard: async () => undefined, release: async () => undefined }),
      probe: async () => undefined,
    });
    await Promise.all([node.start(), node.ensureUp()]);
    await node.kill();
    await node.start();
    await node.stop();
    assert.equal(launches, 2);
  });

  it('is stopped together with a child that ignores SIGTERM', async () => {
    const pidFile = join(folder, 'pid');
    const child = `trap '' TERM; echo $$ > "${pidFile}"; while :; do sleep 0.1; done`;
    const options = {
      node: 'n1',
      command: () =>
        Promise.resolve({
          file: 'sh',
          args: ['-c', `sh -c '${child.replaceAll("'", `'\\''`)}' & wait`],
        }),
      logFile: join(folder, 'log'),
      machine: thisMachine({ guard: () => Promise.resolve(), release: () => Promise.resolve() }),
      nowNs: () => 0,
      probe: () =>
        Promise.resolve().then(() => assert.match(readFileSync(pidFile, 'utf8'), /^\d+\n$/)),
      onUnexpectedExit: () => undefined,
    } as unknown as NodeProcessOptions;
    const node = new NodeProcess(options);
    await node.start();
    const pid = Number(readFileSync(pidFile, 'utf8'));
    assert.ok(isAlive(pid));
    await node.stop();
    // SIGKILL is asynchronous.
    for (let i = 0; i < 50 && isAlive(pid); i += 1) await delay(100);
    assert.ok(!isAlive(pid));
  });
});
