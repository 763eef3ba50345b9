/**
 * Event-triggered faults on real processes: a log line of etcd, and a protocol event of the
 * built-in Raft.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoMounts } from '#packages/faulty-folder/mount';
import { findServer } from '#src/adapter/server';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { skip } from '#test/support/skip';

describe('triggers on real processes', () => {
  let store: string;
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-triggers-'));
  });
  after(() => rmSync(store, { recursive: true }));

  /**
   * Isolates the leader, then kills the node that reports that it succeeded it. Returns the
   * trigger's text and a reader of that node's files.
   */
  async function killSuccessor(system, on) {
    const schedule = [
      // Not a kill: if an election is under way, both entries choose its winner.
      { at: 500, for: 5000, fault: { kind: 'partition' }, target: 'leader' },
      { at: 500, on, for: 500, fault: { kind: 'kill' }, target: 'trigger' },
    ];
    const spec = buildSpec({ system, nodes: 3, clients: 3, rate: 20, time: 8, schedule }, 1);
    const { folder, results } = await runTest(spec, { store });
    assert.equal(results.valid, true, results.reasons.join('\n'));
    const { value } = readFileSync(join(folder, 'history.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .find(({ type, f, value }) => type === 'info' && f === 'kill' && value.index === 1);
    assert.deepEqual(value.outcome, { kind: 'installed' });
    const { node, text } = value.trigger;
    assert.deepEqual(Object.keys(value.detail.killed), [node]);
    return { text, read: (file) => readFileSync(join(folder, 'nodes', node, file), 'utf8') };
  }

  it('kills the etcd member that logs that it became leader', async function () {
    if (findServer({ program: 'etcd' }) === undefined)
      skip(this, 'there is no etcd on PATH (Debian: apt-get install etcd-server)');
    const { text, read } = await killSuccessor('etcd', { log: 'became leader at term' });
    assert.match(text, /became leader at term \d+/);
    assert.ok(read('log').includes(text));
  });

  it('kills an etcd member when it renames a file', async function () {
    if (findServer({ program: 'etcd' }) === undefined) skip(this, 'there is no etcd on PATH');
    if (whyNoMounts() !== undefined) skip(this, `${whyNoMounts()}`);
    // Only defragmentation renames a file.
    const schedule = [
      { at: 0, on: { disk: 'rename' }, for: 100, fault: { kind: 'kill' }, target: 'trigger' },
      { at: 1000, for: 100, fault: { kind: 'maintenance', operation: 'defragment' }, target: 'n1' },
    ];
    const request = { system: 'etcd', nodes: 1, clients: 1, rate: 10, time: 4, schedule };
    const { results } = await runTest(buildSpec(request, 1), { store });
    const kill = results.faults.find(({ kind }) => kind === 'kill');
    assert.deepEqual([kill.outcome.kind, kill.startMs > 1000], ['installed', true]);
  });

  it('kills the Raft node that emits becomeLeader', async () => {
    const { read } = await killSuccessor('raft', { event: 'becomeLeader' });
    assert.match(read('trace.jsonl'), /"ev":"becomeLeader"/);
  });
});
