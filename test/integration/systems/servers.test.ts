/**
 * ZooKeeper, MongoDB and NATS, each on its real server. Skipped where the server is not installed.
 */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findServer } from '#src/adapter/server';
import { mongodb, nats, zookeeper } from '#src/systems/all';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { latest, readJson, temporaryStore } from '../../safety/support.ts';
import { needsNamespaces } from '../network/support.ts';

describe('replicated servers', () => {
  const store = temporaryStore();
  after(() => store.remove());

  function needs(test, system) {
    if (findServer(system.server) === undefined) skip(test, `needs ${system.install}`);
    needsNamespaces(test);
  }

  async function passes(system, fault, target, ...more) {
    const schedule = join(store.path, 'schedule.json');
    writeFileSync(schedule, JSON.stringify([{ at: 1000, for: 3000, fault, target }]));
    const flags = ['--schedule', schedule, '--time', '5', '--rate', '20', '--out', store.path];
    const run = await dissentInProcess(['test', system, ...flags, ...more]);
    assert.equal(run.exitCode, 0, [run.stdout, run.stderr].join('\n'));
    const results = readJson(latest(store.path), 'results.json');
    assert.equal(results.valid, true);
    assert.equal(results.faults.length, 1);
    return results;
  }

  it('zookeeper is linearizable while its leader is partitioned', async function () {
    needs(this, zookeeper);
    const results = await passes('zookeeper', 'partition', 'leader');
    assert.match(results.systemVersion, /^3\.\d+/);
    assert.deepEqual(results.checkers.replicas.compared, ['n1', 'n2', 'n3']);
    const history = readFileSync(join(latest(store.path), 'history.jsonl'), 'utf8');
    assert.match(history, /[1-9]\d* znodes, sha256 /);
  });

  it('an adapter of at most 60 lines partitions ZooKeeper', async function () {
    const file = 'examples/systems/zookeeper.js';
    assert.ok(readFileSync(file, 'utf8').trimEnd().split('\n').length <= 60);
    needs(this, zookeeper);
    await passes(file, 'partition', 'leader');
  });

  it('mongodb keeps snapshot isolation while a secondary is partitioned', async function () {
    needs(this, mongodb);
    // On a busy host, the driver's handshake alone can exceed the default timeout of 2 s.
    const flags = ['--workload', 'list-append', '--op-timeout', '10000'];
    const results = await passes('mongodb', 'partition', 'follower', ...flags);
    assert.equal(results.checkers['list-append'].valid, true);
  });

  it('nats keeps every message across a leadership transfer', async function () {
    needs(this, nats);
    const results = await passes('nats', 'transfer', 'follower');
    assert.ok(results.checkers['lost-writes'].checked > 0);
  });
});
