/** Nodes on remote hosts, over ssh. */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Results } from '#reports/run/results';
import { skip } from '#test/support/skip';
import { type Hosts, startHosts, whyNoHosts } from '../../safety/support/hosts.ts';
import { latest, temporaryStore } from '../../safety/support.ts';

const kv = 'examples/systems/kv.yaml';
const bypassing = 'test/safety/fixtures/around.ts';

const schedule = [
  { at: 500, for: 1000, fault: { kind: 'partition', shape: 'isolate' }, target: 'leader' },
  { at: 2500, for: 1000, fault: { kind: 'slow-link', latencyMs: 100 }, target: 'all' },
  { at: 3600, for: 50, fault: { kind: 'kill', graceMs: 10_000 }, target: 'n1' },
];

describe('hosts over ssh', () => {
  const store = temporaryStore();
  let hosts: Hosts;

  before(function () {
    const why = whyNoHosts();
    if (why !== undefined) {
      skip(this, why);
    }
    hosts = startHosts(3);
  });
  after(async () => {
    await hosts?.[Symbol.asyncDispose]();
    store.remove();
  });

  it('run one node each through a partition, a delay and a shutdown, and are cleaned up', async () => {
    const file = join(store.path, 'schedule.json');
    writeFileSync(file, JSON.stringify(schedule));
    const lightLoad = ['--time', '4', '--clients', '3', '--rate', '50', '--seed', '1'];
    const where = ['--hosts', hosts.names.join(), '--out', store.path, '--json'];
    const run = await hosts.dissent('test', 'raft', '--schedule', file, ...lightLoad, ...where);
    // A busy machine may complete too few requests for a verdict.
    assert.ok(run.exitCode === 0 || run.exitCode === 2, run.stderr);
    const results = JSON.parse(run.stdout) as Results;
    assert.deepEqual(
      results.faults.map(({ outcome }) => outcome.kind),
      ['installed', 'installed', 'installed'],
    );
    assert.match(results.faults[2]?.strikes?.[0]?.outcome ?? '', /^exited with code 0/);
    for (const [i, name] of hosts.names.entries()) {
      assert.deepEqual(hosts.processes(name), []);
      assert.deepEqual(hosts.files(name), []);
      const files = readdirSync(join(latest(store.path), 'nodes', `n${i + 1}`));
      assert.ok(files.includes('log') && files.includes('data'), files.join());
    }
  });

  /** Runs an adapter through a partition, and checks that the hosts are cleaned up. */
  async function runPartition(system: string): Promise<Results> {
    const file = join(store.path, 'cut.json');
    writeFileSync(file, JSON.stringify(schedule.slice(0, 1)));
    const lightLoad = ['--time', '2', '--clients', '3', '--rate', '30', '--seed', '1'];
    const where = ['--hosts', hosts.names.join(), '--out', store.path, '--json'];
    const run = await hosts.dissent('test', system, '--schedule', file, ...lightLoad, ...where);
    assert.ok(run.exitCode === 0 || run.exitCode === 2, run.stderr);
    for (const [i, name] of hosts.names.entries()) {
      assert.deepEqual([...hosts.processes(name), ...hosts.files(name)], []);
      const files = readdirSync(join(latest(store.path), 'nodes', `n${i + 1}`));
      assert.ok(files.includes('log') && files.includes('data'), files.join());
    }
    const results = JSON.parse(run.stdout) as Results;
    assert.deepEqual(
      results.faults.map(({ outcome }) => outcome.kind),
      ['installed'],
      results.reasons.join(),
    );
    return results;
  }
  const history = (): string => readFileSync(join(latest(store.path), 'history.jsonl'), 'utf8');

  it("receive an adapter's files and run it through a partition", async () => {
    await runPartition(kv);
    assert.doesNotMatch(history(), /all packets are dropped/);
  });

  it('partition by packet filtering when nodes bypass the proxies', async function () {
    try {
      hosts.run('h1', 'nft', 'list', 'tables');
    } catch {
      skip(this, 'needs nftables (Debian: apt-get install nftables)');
    }
    await runPartition(bypassing);
    assert.match(history(), /all packets are dropped/);
    for (const name of hosts.names) assert.equal(hosts.run(name, 'nft', 'list', 'tables'), '');
  });

  it('give an inconclusive run when nodes bypass the proxies and share a host', async () => {
    const where = ['--hosts', 'h1,h1', '--out', join(store.path, 'around')];
    const run = await hosts.dissent('test', bypassing, '--nemesis', 'partition', ...where);
    assert.equal(run.exitCode, 2, run.stderr);
    assert.match(
      run.stderr,
      /n\d is connected directly to port \d+ of n\d, which bypasses the proxies/,
    );
    assert.match(run.stderr, /Packets cannot be filtered: h1 has more than one node/);
  });

  it('are validated before the run, with a reason for each unusable host', async () => {
    const where = ['--hosts', 'h1,h2,127.0.0.1', '--out', join(store.path, 'none')];
    const run = await hosts.dissent('test', 'raft', ...where);
    assert.equal(run.exitCode, 255);
    assert.match(run.stderr, /^ {2}127\.0\.0\.1: .*refused/m);
    assert.doesNotMatch(run.stderr, /^ {2}h1: /m);
    const far = await hosts.dissent('test', 'raft', '--nemesis', 'damage', ...where);
    assert.equal(far.exitCode, 254);
    assert.match(far.stderr, /there is no damage on other hosts/);
    assert.ok(!existsSync(join(store.path, 'none', 'latest', 'history.jsonl')));
  });
});
