/** Stopping a wrapper script also stops its children. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isAlive } from '#packages/process-clock/proc';
import { thisMachine } from '#src/cluster/machine';
import { NodeProcess, type NodeProcessOptions } from '#src/cluster/node-process';

describe('stopping a node', function () {
  this.timeout(30_000);
  const folder = mkdtempSync(join(tmpdir(), 'dissent-wrapper-'));
  after(() => rmSync(folder, { recursive: true }));

  it('kills a child that ignores SIGTERM', async () => {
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
