/**
 * The maintenance operations of real servers, and a crash during one. Skipped where the server is
 * not installed.
 */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findServer } from '#src/adapter/server';
import { etcd, postgres, redis } from '#src/systems/all';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { latest, readJson, temporaryStore } from '../../safety/support.ts';

describe('maintenance of real servers', () => {
  const store = temporaryStore();
  after(() => store.remove());

  /** Runs each operation once, then repeats the last one across a kill. */
  async function maintained(test, system, nodes, ...more) {
    if (findServer(system.server) === undefined) skip(test, `needs ${system.install}`);
    const operations = Object.keys(system.maintenance);
    const entry = (at, ms, fault) => ({ at, for: ms, fault, target: 'n1' });
    const schedule = operations.map((operation, i) =>
      entry(1500 * (i + 1), 1, { kind: 'maintenance', operation }),
    );
    const at = 1500 * (operations.length + 1);
    schedule.push(
      entry(at, 3000, { kind: 'maintenance', operation: operations.at(-1), everyMs: 1 }),
      entry(at + 2000, 500, 'kill'),
    );
    const file = join(store.path, 'schedule.json');
    writeFileSync(file, JSON.stringify(schedule));
    const flags = ['--nodes', `${nodes}`, '--time', `${at / 1000 + 3.5}`, '--rate', '20'];
    flags.push('--schedule', file, '--out', store.path, ...more);
    const run = await dissentInProcess(['test', system.name, ...flags]);
    assert.equal(run.exitCode, 0, [run.stdout, run.stderr].join('\n'));
    const history = readFileSync(join(latest(store.path), 'history.jsonl'), 'utf8');
    for (const operation of operations) {
      assert.ok(history.includes(`"operation":"${operation}","evidence":{"n1":`), operation);
    }
    assert.match(history, /"unconfirmed":[1-9]/);
    return readJson(latest(store.path), 'results.json');
  }

  it('etcd compacts and defragments, and its replicas agree afterwards', async function () {
    const noMetrics = ['--system-options', '{"metrics":false}'];
    const { replicas } = (await maintained(this, etcd, 3, ...noMetrics)).checkers;
    assert.deepEqual(replicas.compared, ['n1', 'n2', 'n3']);
    assert.ok(replicas.responses > 0);
  });

  it('postgres checkpoints and vacuums', async function () {
    // Three clients could meet the commit race of docs/sql.md.
    await maintained(this, postgres, 1, '--clients', '2');
  });

  it('redis rewrites its files', async function () {
    await maintained(this, redis, 1);
  });
});
