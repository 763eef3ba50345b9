/** However the harness terminates, it leaks no process and loses no recorded history. */

import assert from 'node:assert/strict';
import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Results } from '#reports/run/results';
import { dissentInProcess } from '#test/support/command';
import { until } from '../../../safety/support/counting-cluster.ts';
import { known } from '../../../safety/support/processes.ts';
import {
  dissent,
  latest,
  processesWith,
  readJson,
  temporaryStore,
} from '../../../safety/support.ts';

/** Resolves once `count` operations of the latest run have succeeded. */
const waitForOperations = (store: string, count: number): Promise<true> =>
  until(`${count} operations in ${store}`, async () => {
    const file = join(latest(store), 'history.jsonl');
    return existsSync(file) && readFileSync(file, 'utf8').split('"type":"ok"').length > count;
  });

const assertNoProcesses = (store: string): Promise<void> =>
  until('the end of all processes', async () => processesWith(store).length === 0).then(
    () => undefined,
    () => assert.deepEqual(processesWith(store), []),
  );

describe('the lifecycle of a run', () => {
  const stores: ReturnType<typeof temporaryStore>[] = [];
  const newStore = (): string => {
    const store = temporaryStore();
    stores.push(store);
    return store.path;
  };
  after(() => {
    for (const store of stores) store.remove();
  });
  // A paused node cannot detect that its parent has exited.
  const pausedThroughout = (store: string): string[] => [
    'test',
    'raft',
    '--nemesis',
    'pause',
    '--nodes',
    '3',
    '--rate',
    '60',
    '--time',
    '30',
    '--seed',
    '3',
    '--out',
    store,
  ];

  it('leaks no process when the harness is killed, and the partial run can be analyzed', async () => {
    const store = newStore();
    const run = dissent(pausedThroughout(store));
    await waitForOperations(store, 150);
    await delay(2500);
    assert.ok(processesWith(store).length >= 4, 'nodes are running');
    run.kill('SIGKILL');
    await run;
    await assertNoProcesses(store);
    const { exitCode, stdout, stderr } = await dissentInProcess([
      'analyze',
      latest(store),
      '--json',
    ]);
    assert.equal(exitCode, 2, String(stderr));
    const results = JSON.parse(String(stdout)) as Results;
    assert.equal(results.valid, 'unknown');
    assert.match(results.reasons.join(' '), /the run was interrupted/);
    assert.ok(results.counts.ok > 100);
    assert.equal(results.checkers['linearizable']?.valid, true);
  });

  it("leaks no node's temporary folder when the harness is killed", async () => {
    const [store, TMPDIR] = [newStore(), newStore()];
    mkdirSync(join(TMPDIR, 'dissent-n9-other'));
    const folders = () => globSync('dissent-n*', { cwd: TMPDIR });
    const args = ['test', 'examples/systems/kv.yaml', '--nodes', '1', '--time', '300'];
    const run = dissent([...args, '--out', store], { env: { TMPDIR } });
    try {
      await waitForOperations(store, 1);
      assert.equal(folders().length, 2);
    } finally {
      run.kill('SIGKILL');
      await run;
    }
    await until("the removal of the node's folder", async () => folders().length < 2);
    assert.deepEqual(folders(), ['dissent-n9-other']);
  });

  it('stops all processes on Ctrl-C and writes partial results', async () => {
    const store = newStore();
    const run = dissent(pausedThroughout(store), { detached: true });
    await waitForOperations(store, 150);
    // Signal the whole process group, as a terminal does.
    process.kill(-known(run.pid), 'SIGINT');
    const { exitCode } = await run;
    assert.equal(exitCode, 130);
    await assertNoProcesses(store);
    const results = readJson(latest(store), 'results.json') as Results;
    assert.equal(results.valid, 'unknown');
    assert.ok(existsSync(join(latest(store), 'report.html')));
  });

  it('stops all processes when it is interrupted during cluster start-up', async () => {
    const store = newStore();
    const run = dissent(['test', 'raft', '--time', '30', '--out', store]);
    await until('some processes', async () => processesWith(store).length >= 3);
    run.kill('SIGINT');
    const { exitCode } = await run;
    assert.equal(exitCode, 130);
    await assertNoProcesses(store);
  });

  it('reports a harness failure when the ports are in use', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => server.once('listening', resolve));
    const address = server.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    const out = newStore();
    const args = ['test', 'raft', '--ports', `${port}-${port}`, '--time', '1', '--out', out];
    const { exitCode, stderr } = await dissentInProcess(args);
    server.close();
    assert.equal(exitCode, 255, String(stderr));
    assert.match(String(stderr), new RegExp(`${port}`));
    assert.deepEqual(processesWith(out), []);
  });
});
