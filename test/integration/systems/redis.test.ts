/**
 * Real Redis: an isolated primary acknowledges writes, and loses them when it rejoins as a replica.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Results } from '#reports/run/results';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { latest, processesWith, temporaryStore } from '../../safety/support.ts';

const isInstalled = spawnSync('redis-server', ['--version']).status === 0;

/**
 * Two Sentinels may split their votes. They retry after twice the failover timeout and up to a
 * second more, so the outage must outlast a second election.
 */
const outageMs = 12_000;

/** Clients must find the primary before its outage, which takes seconds on a busy host. */
const connectMs = 4000;

describe('Redis with Sentinel', () => {
  const store = temporaryStore();
  after(() => store.remove());

  before(function () {
    if (isInstalled && process.platform === 'linux') return;
    skip(this, 'needs Linux and redis-server (Debian: apt-get install redis-server)');
  });

  const latestHistory = () =>
    readFileSync(join(latest(store.path), 'history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));

  /** Whether n1 acknowledged a write that began after its partition was installed. */
  function hasIsolatedWrite() {
    const history = latestHistory();
    const adds = history
      .slice(history.findLastIndex(({ f }) => f === 'partition'))
      .filter(({ f }) => f === 'add');
    const begun = new Set(adds.filter(({ type }) => type === 'invoke').map(({ value }) => value));
    return adds.some(({ type, node, value }) => type === 'ok' && node === 'n1' && begun.has(value));
  }

  async function failOver(fault, flags) {
    const file = join(store.path, 'outage.json');
    writeFileSync(
      file,
      JSON.stringify([{ at: connectMs, for: outageMs, fault, target: 'leader' }]),
    );
    const schedule = ['--schedule', file, '--time', `${(connectMs + outageMs) / 1000 + 3}`];
    const args = ['--nodes', '3', '--workload', 'set-full', ...schedule, ...flags];
    const run = await dissentInProcess(['test', 'redis', ...args, '--out', store.path, '--json']);
    const log = readFileSync(join(latest(store.path), 'nodes', 'n2', 'log'), 'utf8');
    assert.ok(log.includes('+switch-master'), `no failover:\n${String(run.stderr)}\n${log}`);
    return run;
  }

  it('waits for a Sentinel that starts after its server', async () => {
    const binary = join(store.path, 'slow-sentinel');
    const script = '#!/bin/sh\n[ "$2" = --sentinel ] && sleep 2\nexec redis-server "$@"\n';
    writeFileSync(binary, script, { mode: 0o755 });
    const options = ['--system-options', JSON.stringify({ binary }), '--out', store.path];
    const run = await dissentInProcess([
      'test',
      'redis',
      '--nodes',
      '1',
      '--time',
      '1',
      ...options,
    ]);
    assert.equal(run.exitCode, 0, String(run.stderr));
  });

  it('can have a Sentinel killed while the servers keep running', async () => {
    const file = join(store.path, 'sentinel.json');
    writeFileSync(file, '[{"at": 300, "for": 1200, "fault": "kill", "target": "sentinel:one"}]');
    const size = ['--nodes', '5', '--sentinels', '3', '--rate', '30', '--time', '2'];
    const run = await dissentInProcess([
      'test',
      'redis',
      ...size,
      '--schedule',
      file,
      '--out',
      store.path,
      '--json',
    ]);
    assert.equal(run.exitCode, 0, String(run.stderr));
    const { faults, systemVersion } = JSON.parse(String(run.stdout)) as Results;
    assert.match(systemVersion ?? '', /^\d+\.\d+/);
    const [killed] = faults[0].resolved;
    const starts = (node) =>
      readFileSync(join(latest(store.path), 'nodes', node, 'log'), 'utf8').match(
        /Running mode=\w+/g,
      );
    for (const node of ['n1', 'n2']) assert.deepEqual(starts(node), ['Running mode=standalone']);
    assert.deepEqual(starts(killed), ['Running mode=sentinel', 'Running mode=sentinel']);
  });

  it('sends no writes to a primary that restarts after a failover', async () => {
    const run = await failOver('kill', ['--rate', '30']);
    // Replication is asynchronous, so the kill itself may lose a write.
    assert.ok(run.exitCode === 0 || run.exitCode === 1, String(run.stderr));
    const history = latestHistory();
    const healed = history.findIndex(({ f }) => f === 'heal-kill');
    const served = history
      .slice(healed)
      .filter(({ type, process }) => type === 'ok' && process !== 'nemesis');
    assert.ok(healed > 0 && served.length > 0);
    assert.equal(
      served.find(({ node }) => node === 'n1'),
      undefined,
    );
  });

  it('loses acknowledged writes when its primary is isolated and a replica is promoted', async () => {
    const lightLoad = ['--clients', '6', '--rate', '20', '--op-timeout', '5000', '--seed', '1'];
    const isolate = () => failOver({ kind: 'partition', shape: 'isolate' }, lightLoad);
    let run = await isolate();
    // A busy host may stall the clients until the failover, and then there is no write to lose.
    for (let left = 2; left > 0 && !hasIsolatedWrite(); left -= 1) run = await isolate();
    assert.ok(hasIsolatedWrite(), String(run.stderr));
    assert.equal(run.exitCode, 1, String(run.stderr));
    const results = JSON.parse(String(run.stdout)) as Results;
    assert.deepEqual(
      results.faults.map(({ outcome }) => outcome.kind),
      ['installed'],
    );
    assert.ok((results.leader.changes ?? 0) >= 1);
    const { anomalies = [] } = results.checkers['set-full'] ?? {};
    const lost = anomalies.find(({ name }) => name === 'lost');
    assert.ok(
      lost?.operations.some(({ f, type }) => f === 'add' && type === 'ok'),
      results.reasons.join(),
    );
    assert.deepEqual(processesWith(store.path), []);
  });
});
